package io.swarmd.agent.docker.request;

import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.DockerObjectAccessor;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Isolation;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Ulimit;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.Privileges;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.model.defaults.SafeDefaults;
import java.util.ArrayList;
import java.util.List;

/** Converts the host settings of a container: limits, privileges, names and logs (dispatch sheet, 5.2). */
final class HostSettings {

  private HostSettings() {}

  /** @throws IllegalArgumentException naming an option that the Engine does not support */
  static HostConfig of(Task task) {
    ContainerSpec spec = task.getSpec().getContainer();
    HostConfig host = HostConfig.newHostConfig();
    rights(host, spec);
    names(host, spec);
    limits(host, spec, task.getSpec().getResources());
    if (SafeDefaults.configuresLogging(task)) {
      host.withLogConfig(logConfig(task.getLogDriver()));
    }
    return host;
  }

  private static void rights(HostConfig host, ContainerSpec spec) {
    if (spec.getReadOnly()) {
      host.withReadonlyRootfs(true);
    }
    if (spec.getGroupsCount() > 0) {
      host.withGroupAdd(spec.getGroupsList());
    }
    if (spec.getSysctlsCount() > 0) {
      host.withSysctls(spec.getSysctlsMap());
    }
    if (spec.getCapabilityAddCount() > 0) {
      setCapabilities(host, "CapAdd", spec.getCapabilityAddList());
    }
    if (spec.getCapabilityDropCount() > 0) {
      setCapabilities(host, "CapDrop", spec.getCapabilityDropList());
    }
    List<String> security = SecurityOptions.of(spec.getPrivileges());
    if (!security.isEmpty()) {
      host.withSecurityOpts(security);
    }
    switch (spec.getIsolation()) {
      case ISOLATION_PROCESS -> host.withIsolation(Isolation.PROCESS);
      case ISOLATION_HYPERV -> host.withIsolation(Isolation.HYPERV);
      case ISOLATION_DEFAULT, UNRECOGNIZED -> { } // the Engine's default
    }
  }

  /** Passes the names on as the spec has them; the library would drop their {@code CAP_}. */
  private static void setCapabilities(HostConfig host, String field, List<String> names) {
    names.forEach(HostSettings::checkCapability);
    DockerObjectAccessor.overrideRawValue(host, field, List.copyOf(names));
  }

  private static void checkCapability(String name) {
    String bare = name.toUpperCase().startsWith("CAP_") ? name.substring("CAP_".length()) : name;
    try {
      Capability.valueOf(bare.toUpperCase());
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException("invalid capability: \"" + name + "\"", unknown);
    }
  }

  private static void names(HostConfig host, ContainerSpec spec) {
    List<String> hosts = extraHosts(spec.getHostsList());
    if (!hosts.isEmpty()) {
      host.withExtraHosts(hosts.toArray(String[]::new));
    }
    ContainerSpec.DNSConfig dns = spec.getDnsConfig();
    if (dns.getNameserversCount() > 0) {
      host.withDns(dns.getNameserversList());
    }
    if (dns.getSearchCount() > 0) {
      host.withDnsSearch(dns.getSearchList());
    }
    if (dns.getOptionsCount() > 0) {
      host.withDnsOptions(dns.getOptionsList());
    }
  }

  /** Converts {@code IP name alias...} to {@code name:IP}. Entries without a name are skipped. */
  private static List<String> extraHosts(List<String> entries) {
    List<String> hosts = new ArrayList<>();
    for (String entry : entries) {
      String[] fields = entry.strip().split("\\s+");
      if (fields.length >= 2) {
        hosts.add(fields[1] + ":" + fields[0]);
      }
    }
    return hosts;
  }

  private static void limits(HostConfig host, ContainerSpec spec, ResourceRequirements resources) {
    Resources limits = resources.getLimits();
    if (limits.getMemoryBytes() > 0) {
      host.withMemory(limits.getMemoryBytes());
    }
    if (limits.getNanoCpus() > 0) {
      host.withNanoCPUs(limits.getNanoCpus());
    }
    swap(host, limits.getMemoryBytes(), resources);
    if (spec.getPidsLimit() > 0) {
      host.withPidsLimit(spec.getPidsLimit());
    }
    if (spec.getOomScoreAdj() != 0) {
      host.withOomScoreAdj(Math.toIntExact(spec.getOomScoreAdj()));
    }
    if (spec.hasInit()) {
      host.withInit(spec.getInit().getValue());
    }
    if (spec.getUlimitsCount() > 0) {
      host.withUlimits(spec.getUlimitsList().stream()
          .map(limit -> new Ulimit(limit.getName(), limit.getSoft(), limit.getHard())).toList());
    }
  }

  /**
   * Sets the limit for memory and swap together, as the Engine expects it. Without a memory limit, only "no limit" can be
   * expressed.
   */
  private static void swap(HostConfig host, long memory, ResourceRequirements resources) {
    if (resources.hasSwapBytes()) {
      long swap = resources.getSwapBytes().getValue();
      if (swap == -1) {
        host.withMemorySwap(-1L);
      } else if (memory > 0) {
        host.withMemorySwap(memory + swap);
      }
    }
    if (resources.hasMemorySwappiness()) {
      host.withMemorySwappiness(resources.getMemorySwappiness().getValue());
    }
  }

  /** Sets the log driver. Plugins have names that the library's enumeration does not contain. */
  private static LogConfig logConfig(Driver driver) {
    LogConfig config = new LogConfig();
    DockerObjectAccessor.overrideRawValue(config, "Type", driver.getName());
    return config.setConfig(driver.getOptionsMap());
  }

  /** Converts the privileges of a spec to the Engine's {@code SecurityOpt} (dispatch sheet, 5.2). */
  private static final class SecurityOptions {

    private SecurityOptions() {}

    /** @throws IllegalArgumentException for a credential spec that only an Engine in swarm mode can resolve */
    static List<String> of(Privileges privileges) {
      List<String> options = new ArrayList<>();
      addCredentials(options, privileges.getCredentialSpec());
      addSelinux(options, privileges.getSelinuxContext());
      Privileges.SeccompOpts seccomp = privileges.getSeccomp();
      switch (seccomp.getMode()) {
        case UNCONFINED -> options.add("seccomp=unconfined");
        case CUSTOM -> options.add("seccomp=" + seccomp.getProfile().toStringUtf8());
        case DEFAULT, UNRECOGNIZED -> { } // the Engine's default profile
      }
      if (privileges.getApparmor().getMode() == Privileges.AppArmorOpts.AppArmorMode.DISABLED) {
        options.add("apparmor=unconfined");
      }
      if (privileges.getNoNewPrivileges()) {
        options.add("no-new-privileges=true");
      }
      return options;
    }

    private static void addCredentials(List<String> options, Privileges.CredentialSpec spec) {
      switch (spec.getSourceCase()) {
        case FILE -> options.add("credentialspec=file://" + spec.getFile());
        case REGISTRY -> options.add("credentialspec=registry://" + spec.getRegistry());
        case CONFIG -> throw new IllegalArgumentException(
            "a credential spec from a config needs an Engine that joined the swarm itself: give it as a file");
        case SOURCE_NOT_SET -> { } // none
      }
    }

    private static void addSelinux(List<String> options, Privileges.SELinuxContext context) {
      if (context.getDisable()) {
        options.add("label=disable");
      }
      add(options, "user", context.getUser());
      add(options, "role", context.getRole());
      add(options, "level", context.getLevel());
      add(options, "type", context.getType());
    }

    private static void add(List<String> options, String part, String value) {
      if (!value.isEmpty()) {
        options.add("label=" + part + ":" + value);
      }
    }
  }
}

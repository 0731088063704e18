package io.swarmd.swarmctl.service;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.GenericResource;
import io.swarmd.api.Mount;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.plugin.PluginSpec;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.text.Addresses;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Pairs;
import io.swarmd.swarmctl.text.Times;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The details of a service (control sheet, 18.2). */
final class ServiceDetails {

  private ServiceDetails() {}

  static void print(Invocation in, Service service, String replicas) {
    Names names = new Names(in);
    Columns details = Columns.properties().property("ID", service.getId())
        .property("Name", service.getSpec().getAnnotations().getName());
    if (service.getSpec().getAnnotations().getLabelsCount() > 0) {
      details.section("Labels");
      Pairs.sorted(service.getSpec().getAnnotations().getLabelsMap())
          .forEach((key, value) -> details.property("  " + key, value));
    }
    if (!service.getSpec().hasGlobal()) {
      details.property("Replicas", replicas);
    }
    ScalingText.reason(service).ifPresent(reason -> {
      details.section("Scaling");
      Scaling.of(service.getSpec()).ifPresent(scaling -> details.property(" Rule", ScalingText.rule(scaling)));
      details.property(" Reason", reason).optional(" Last Change", ScalingTable.lastChange(in, service));
    });
    if (service.hasJobStatus()) {
      details.property("Iteration", Long.toUnsignedString(service.getJobStatus().getJobIteration().getIndex()));
      if (service.getJobStatus().hasLastExecution()) {
        details.property("Last Execution", Times.relative(service.getJobStatus().getLastExecution(), in.now()));
      }
    }
    if (service.hasUpdateStatus()) {
      updateStatus(in, details, service.getUpdateStatus());
    }
    Addresses.print(details, "Virtual IPs", service.getEndpoint().getVirtualIpsList().stream()
        .filter(virtual -> !virtual.getAddr().isEmpty()).collect(Collectors.groupingBy(
            virtual -> names.network(virtual.getNetworkId()), LinkedHashMap::new,
                Collectors.mapping(VirtualIP::getAddr, Collectors.toList()))));
    template(details, service, names);
    details.print(in.out());
  }

  private static void updateStatus(Invocation in, Columns details, UpdateStatus status) {
    details.section("Update Status").property(" State", status.getState());
    if (status.hasStartedAt()) {
      details.property(" Started", Times.relative(status.getStartedAt(), in.now()));
    }
    if (status.getState() == UpdateStatus.UpdateState.COMPLETED && status.hasCompletedAt()) {
      details.property(" Completed", Times.relative(status.getCompletedAt(), in.now()));
    }
    details.property(" Message", status.getMessage());
  }

  private static void template(Columns details, Service service, Names names) {
    TaskSpec task = service.getSpec().getTask();
    ContainerSpec container = task.getContainer();
    details.section("Template");
    PluginRuntime.read(task).ifPresentOrElse(plugin -> plugin(details, plugin),
        () -> details.section(" Container").property("  Image", container.getImage()));
    details.optional("  Command", container.getCommandList().stream().map(part -> '"' + part + '"')
        .collect(Collectors.joining(" ")));
    details.optional("  Args", container.getArgsCount() == 0 ? "" : container.getArgsList().toString());
    details.optional("  Env", container.getEnvCount() == 0 ? "" : container.getEnvList().toString());
    details.optional("  Constraints", String.join(", ", task.getPlacement().getConstraintsList()));
    if (task.hasResources()) {
      details.section("  Resources");
      resources(details, "    Reservations:", task.getResources().hasReservations(),
          task.getResources().getReservations());
      resources(details, "    Limits:", task.getResources().hasLimits(), task.getResources().getLimits());
    }
    if (task.getNetworksCount() > 0) {
      details.line("  Networks: " + task.getNetworksList().stream()
          .map(network -> names.network(network.getTarget())).collect(Collectors.joining(" ")));
    }
    ports(details, service.getEndpoint().getPortsList());
    mounts(details, container.getMountsList());
    references(details, container);
    if (task.hasLogDriver()) {
      logDriver(details, task.getLogDriver());
    }
  }

  private static void plugin(Columns details, PluginSpec plugin) {
    details.section(" Plugin").property("  Remote", plugin.getRemote()).optional("  Name", plugin.getName())
        .property("  Enabled", !plugin.getDisabled())
        .optional("  Env", plugin.getEnvCount() == 0 ? "" : plugin.getEnvList().toString());
  }

  private static void resources(Columns details, String title, boolean present, Resources resources) {
    if (!present) {
      return;
    }
    details.section(title);
    if (resources.getNanoCpus() != 0) {
      details.property("      CPU", Amounts.cpus(resources.getNanoCpus()));
    }
    if (resources.getMemoryBytes() != 0) {
      details.property("      Memory", Amounts.bytes(resources.getMemoryBytes()));
    }
    if (resources.getGenericCount() > 0) {
      details.section("      Generic Resources");
      resources.getGenericList().forEach(resource -> generic(details, resource));
    }
  }

  private static void generic(Columns details, GenericResource resource) {
    if (resource.hasNamedResourceSpec()) {
      details.property("        " + resource.getNamedResourceSpec().getKind(),
          resource.getNamedResourceSpec().getValue());
    } else {
      details.property("        " + resource.getDiscreteResourceSpec().getKind(),
          resource.getDiscreteResourceSpec().getValue());
    }
  }

  private static void ports(Columns details, List<PortConfig> ports) {
    if (!ports.isEmpty()) {
      details.line("Ports:");
    }
    for (PortConfig port : ports) {
      details.line("    - Name", "= " + port.getName()).line("      Protocol", "= " + port.getProtocol())
          .line("      Port", "= " + Integer.toUnsignedString(port.getTargetPort()))
          .line("      SwarmPort", "= " + Integer.toUnsignedString(port.getPublishedPort()));
    }
  }

  private static void mounts(Columns details, List<Mount> mounts) {
    if (!mounts.isEmpty()) {
      details.line("  Mounts:");
    }
    for (Mount mount : mounts) {
      details.line("    - target = " + mount.getTarget()).line("      source = " + mount.getSource())
          .line("      readonly = " + mount.getReadonly())
          .line("      type = " + mount.getType().name().toLowerCase(Locale.ROOT));
    }
  }

  private static void references(Columns details, ContainerSpec container) {
    if (container.getSecretsCount() > 0) {
      details.line("  Secrets:");
      container.getSecretsList().forEach(secret -> details.line("    [FILE] " + secret.getSecretName() + "@"
          + secret.getSecretId() + ":" + secret.getFile().getName()));
    }
    if (container.getConfigsCount() > 0) {
      details.line("  Configs:");
      container.getConfigsList().forEach(config -> details.line("    [FILE] " + config.getConfigName() + "@"
          + config.getConfigId() + ":" + config.getFile().getName()));
    }
  }

  private static void logDriver(Columns details, Driver driver) {
    details.property("  LogDriver", driver.getName());
    Pairs.sorted(driver.getOptionsMap()).forEach((key, value) -> details.property("    " + key, value));
  }
}

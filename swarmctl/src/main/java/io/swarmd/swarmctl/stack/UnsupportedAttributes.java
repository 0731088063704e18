package io.swarmd.swarmctl.stack;

import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Network;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Rejects service and network attributes that a cluster does not support, because ignoring them would change the service. */
final class UnsupportedAttributes {

  private static final Set<String> SUPPORTED = Set.of("image", "command", "entrypoint", "environment", "env_file", "user",
      "working_dir", "hostname", "tty", "stdin_open", "init", "read_only", "isolation", "stop_signal", "stop_grace_period",
      "sysctls", "ulimits", "cap_add", "cap_drop", "dns", "dns_search", "dns_opt", "extra_hosts", "oom_score_adj", "healthcheck",
      "labels", "label_file", "logging", "secrets", "configs", "deploy", "cpus", "mem_limit", "mem_reservation", "pids_limit",
      "scale", "group_add", "platform", "memswap_limit", "mem_swappiness", "security_opt", "restart", "tmpfs", "depends_on",
      "network_mode", "container_name", "links", "expose", "ports", "volumes", "networks", "pull_policy", "pull_refresh_after",
      "profiles", "develop", "attach", "build", "volumes_from");
  private static final String NOT_YET = "does not work on a cluster yet: remove it";
  /** The alternatives to suggest for some attributes. */
  private static final Map<String, String> ADVICE = Map.of(
      "external_links", "does not work on a cluster: put both services into one external network",
      "mac_address", "does not work on a cluster: each container gets an address of its own; remove it",
      "use_api_socket", "does not work on a cluster: mount the socket of the node instead",
      "credential_spec", "is not supported yet: use docker stack deploy for Windows services");

  private UnsupportedAttributes() {}

  static List<Problem> of(Project project) {
    List<Problem> problems = new ArrayList<>();
    project.services().values().forEach(service -> check(project, service, problems));
    project.networks().forEach((key, network) -> check(project, key, network, problems));
    return problems;
  }

  private static void check(Project project, Service service, List<Problem> problems) {
    String name = service.name();
    Fields written = (Fields) ((Fields) project.source().get("services")).get(name);
    service.attributes().stream().filter(attribute -> !SUPPORTED.contains(attribute) && !attribute.startsWith("x-"))
        .filter(attribute -> !SettingLabels.ATTRIBUTES.contains(attribute))
        .filter(attribute -> isSet(Value.plain(written.get(attribute))))
        .forEach(attribute -> problems.add(
            project.problem(ADVICE.getOrDefault(attribute, NOT_YET), "services", name, attribute)));
    if (service.image().isEmpty() && service.build().isEmpty()) {
      problems.add(project.problem("has no image: specify one", "services", name));
    }
    if (service.build().isEmpty() && service.pullPolicy().filter("build"::equals).isPresent()) {
      problems.add(project.problem("is build, but the service has no build context: add build: DIRECTORY", "services", name,
          "pull_policy"));
    }
    service.networking().networks().forEach((key, place) -> {
      if (place.macAddress().or(place::interfaceName).isPresent() || !place.linkLocalIps().isEmpty()) {
        problems.add(project.problem("has mac_address, interface_name or link_local_ips, which " + NOT_YET,
            "services", name, "networks", key));
      }
    });
  }

  private static boolean isSet(Object value) {
    return switch (value) {
      case null -> false;
      case Boolean flag -> flag;
      case Collection<?> list -> !list.isEmpty();
      case Map<?, ?> map -> !map.isEmpty();
      default -> true;
    };
  }

  private static void check(Project project, String key, Network network, List<Problem> problems) {
    project.networks().forEach((otherKey, other) -> {
      if (network.name().contains(".") && !other.name().equals(network.name())
          && StackSpecs.name(other).equals(StackSpecs.name(network))) {
        problems.add(project.problem("gets the same name on a cluster as " + otherKey + ": rename one of them", "networks", key));
      }
    });
    if (!network.enableIpv4().orElse(true)) {
      problems.add(project.problem("must not be false: networks of a cluster always have IPv4", "networks", key, "enable_ipv4"));
    }
  }
}

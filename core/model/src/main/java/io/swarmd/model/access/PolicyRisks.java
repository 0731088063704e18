package io.swarmd.model.access;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Team;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Warns of likely mistakes in a valid policy (docs/reference/teams/policy.md, 1.5). Pure. */
public final class PolicyRisks {

  /** Writing to one of these, or to a directory above it, makes a task root of its machine. */
  private static final List<String> MACHINE_PATHS = List.of("/bin", "/boot", "/dev", "/etc", "/home", "/lib", "/proc", "/root",
      "/run/containerd", "/run/podman", "/sbin", "/sys", "/usr/bin", "/usr/lib", "/usr/local/bin", "/usr/sbin", "/var/lib/docker",
      "/var/lib/swarmd", "/var/run", "/var/spool/cron");
  private static final Set<String> MACHINE_CAPABILITIES =
      Set.of("ALL", "SYS_ADMIN", "SYS_MODULE", "SYS_RAWIO", "SYS_BOOT", "DAC_READ_SEARCH", "BPF", "MAC_ADMIN", "MAC_OVERRIDE");

  private PolicyRisks() {}

  public static List<String> of(Policy policy) {
    AccessPolicy message = policy.message();
    List<String> warnings = new ArrayList<>();
    if (message.getAdminsCount() == 0) {
      warnings.add("there is no admin: only root on a manager can change the policy, or objects that belong to no team");
    }
    if (message.getAdminsList().contains("*")) {
      warnings.add("admins has \"*\": every authenticated user may do everything");
    }
    if (message.getOperatorsList().contains("*")) {
      warnings.add("operators has \"*\": every authenticated user may drain and label nodes");
    }
    if (!message.getOidc().getClientSecret().isEmpty()) {
      warnings.add("oidc.client_secret is given to everybody who tries to log in: allow that client nothing but logins of users");
    }
    for (Team team : message.getTeamsList()) {
      for (String stack : team.getStacksList()) {
        policy.ownerOfName(stack).filter(other -> !other.getName().equals(team.getName())).ifPresent(other ->
            warnings.add("stack " + stack + " of team " + team.getName() + " shares a prefix with a stack of team "
                + other.getName()
                + ", which then cannot use names that begin with " + stack + "_"));
      }
      List<String> risky = machineAllowances(team);
      if (!risky.isEmpty()) {
        warnings.add("team " + team.getName() + " may use " + String.join(", ", risky)
            + ": its members can become root of the nodes that run its tasks");
      }
    }
    return warnings;
  }

  private static List<String> machineAllowances(Team team) {
    return Stream.of(
        team.getAllow().getMountsList().stream().filter(PolicyRisks::isSystemPath),
        team.getAllow().getCapabilitiesList().stream()
            .filter(name -> MACHINE_CAPABILITIES.contains(name.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", ""))),
        team.getAllow().getDevicesList().stream().filter(device -> device.matches("/dev/(k?mem|[shv]d|xvd|nvme|dm-|mapper/).*")),
        team.getAllow().getNetworksList().stream().filter("host"::equals).map(_ -> "the network host"))
        .flatMap(names -> names).toList();
  }

  private static boolean isSystemPath(String path) {
    String directory = path.endsWith("/") ? path : path + "/";
    return MACHINE_PATHS.stream().anyMatch(known -> (known + "/").startsWith(directory));
  }
}

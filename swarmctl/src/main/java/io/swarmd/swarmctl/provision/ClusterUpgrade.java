package io.swarmd.swarmctl.provision;

import io.swarmd.api.Node;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.swarmctl.cluster.ClusterCommands.ClusterBackup;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.text.Columns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code cluster upgrade}. Tasks keep running, so it needs no evacuation. */
public final class ClusterUpgrade {

  private static final Flag BACKUP =
      Flag.text("--backup", "file for the first attempt's backup; by default swarm-DATE-TIME.backup");

  private final Invocation in;
  private final Maintenance maintenance;
  private final RestartGrace grace;
  private final Map<String, ServerPackage> packageByNode = new HashMap<>();
  /** The workers that are left for a later run, with the reasons. */
  private final Map<Node, String> skipped = new LinkedHashMap<>();

  private ClusterUpgrade(Invocation in, Maintenance maintenance) {
    this.in = in;
    this.maintenance = maintenance;
    this.grace = new RestartGrace(in);
  }

  public static Command command() {
    return Command.of("upgrade", "Back up the swarm, and upgrade its nodes over ssh; repeat it to continue", "[node ID]...",
        _ -> { }, List.of(BACKUP, ProvisionCommands.DRY_RUN, Maintenance.IGNORE_SERVICE, ProvisionCommands.PACKAGE,
            ClusterBackup.KEY, Maintenance.TIMEOUT, ProvisionCommands.YES), in -> {
          List<ServerPackage> packages = ProvisionCommands.packages(in);
          try (Maintenance maintenance = new Maintenance(in, RestartNote.Kind.UPGRADE)) {
            new ClusterUpgrade(in, maintenance).run(packages);
          }
        });
  }

  /** Empty if the machine is up to date. Pure. */
  static Optional<ServerPackage> packageFor(MachineFacts machine, String running, List<ServerPackage> packages) {
    Planner.require(machine.hasDebianPackage() && machine.hasSystemd(),
        "does not run swarmd's .deb: upgrade it by hand (docs/operate/upgrade.md), and name only the other nodes");
    ServerPackage file = packages.stream().filter(each -> each.architecture().equals(machine.architecture())).findFirst()
        .orElseThrow(() -> new CommandException(
            "needs swarmd_VERSION_" + machine.architecture() + ".deb: name it or its directory with --package"));
    String current = machine.version().isEmpty() ? running : machine.version();
    Planner.require(ServerPackage.VERSIONS.compare(file.version(), current) >= 0,
        "has " + current + ", which is newer than " + file.path() + ": name another with --package");
    if (ServerPackage.VERSIONS.compare(file.version(), machine.version()) == 0) {
      return Optional.empty();
    }
    Planner.requireFreeMib(machine, Planner.INSTALL_MIB);
    return Optional.of(file);
  }

  private void run(List<ServerPackage> packages) {
    List<Node> nodes = inspect(maintenance.nodes(), packages);
    plan(nodes, packages);
    print(nodes);
    Optional<String> earlierBackup = earlierBackup(nodes);
    earlierBackup.ifPresent(file -> in.out().println("Backup: none, as this continues an upgrade; keep " + file));
    String backup = earlierBackup.orElseGet(this::newBackupFile);
    if (!packageByNode.isEmpty()) {
      if (earlierBackup.isEmpty()) {
        requireUnused(backup);
        in.out().println("Backup: " + backup);
      }
      if (!maintenance.isApproved(warnings(nodes, earlierBackup.isEmpty()), "This restarts swarmd on one node at a time.")) {
        return;
      }
      if (earlierBackup.isEmpty()) {
        ClusterBackup.write(in, Path.of(backup));
        nodes.forEach(node -> note(node, backup, maintenance.notedServices(node)));
      }
    } else if (in.on(ProvisionCommands.DRY_RUN.name())) {
      return;
    }
    in.out().flush();
    try (grace) {
      upgradeAll(nodes, backup);
    }
    conclude();
  }

  /** Refuses a larger step of the managers, and logs in to the nodes. Returns those that are not skipped. */
  private List<Node> inspect(List<Node> nodes, List<ServerPackage> packages) {
    Optional<Release> target = packages.stream().map(ServerPackage::release).max(Comparator.naturalOrder());
    target.flatMap(maintenance.rules()::largerStep).ifPresent(advice -> {
      throw new CommandException(advice + "\n" + Problems.UNCHANGED);
    });
    maintenance.inspect(nodes.stream().filter(Node::hasManagerStatus).toList(), _ -> false);
    for (Node node : nodes) {
      if (!node.hasManagerStatus()) {
        inspectWorker(node, target).ifPresent(reason -> skipped.put(node, reason));
      }
    }
    return nodes.stream().filter(node -> !skipped.containsKey(node)).toList();
  }

  /** Returns why it is skipped. One that is down because its upgrade was interrupted is not. */
  private Optional<String> inspectWorker(Node worker, Optional<Release> target) {
    Optional<String> obstacle = target.flatMap(release -> RestartRules.largerStep(worker, release))
        .or(() -> maintenance.tryToInspect(worker));
    if (obstacle.isPresent() || SwarmFacts.isReady(worker) || isHalfInstalled(worker) || hasNotedServices(worker)) {
      return obstacle;
    }
    return Optional.of("it is down: see 'journalctl -u swarmd' there");
  }

  private void conclude() {
    if (skipped.isEmpty()) {
      in.out().println(in.arguments().isEmpty() ? "All nodes are up to date." : "The named nodes are up to date.");
      return;
    }
    List<String> names = skipped.keySet().stream().map(NodeName::of).toList();
    String rest = "Skipped: " + String.join(", ", names) + ". Later, run: swarmctl cluster upgrade " + String.join(" ", names);
    if (!in.arguments().isEmpty()) {
      throw new CommandException("not all named nodes were upgraded\n" + rest);
    }
    in.out().println("The other nodes are up to date. " + rest);
  }

  /** An interrupted command has not seen its last node work, or has left it half installed. That node comes before the rest. */
  private void upgradeAll(List<Node> nodes, String backup) {
    List<Node> installed = nodes.stream().filter(node -> !isPending(node)).toList();
    Map<Boolean, List<Node>> byInterruption = nodes.stream().filter(this::isPending)
        .collect(Collectors.partitioningBy(node -> isHalfInstalled(node) || hasNotedServices(node)));
    maintenance.oneAtATime(installed, this::awaitNewVersion);
    maintenance.oneAtATime(byInterruption.get(true), node -> upgrade(node, backup));
    maintenance.oneAtATime(installed.stream().filter(this::hasNotedServices).toList(),
        node -> finish(node, backup, maintenance.notedServices(node)));
    maintenance.oneAtATime(byInterruption.get(false), node -> upgrade(node, backup));
    maintenance.removeNotes(nodes);
  }

  /** The backup of an unfinished upgrade to the same version. If that changed no node, it counts only while it is recent. */
  private Optional<String> earlierBackup(List<Node> nodes) {
    boolean hasChangedNode = nodes.stream().anyMatch(node -> !isPending(node) || isHalfInstalled(node));
    for (Node node : nodes) {
      MachineFacts machine = maintenance.facts(node);
      String subject = machine.note(RestartNote.Kind.UPGRADE).map(RestartNote::subject).orElse("");
      String prefix = targetVersion(node) + " ";
      if (subject.startsWith(prefix) && (hasChangedNode || machine.hasRecentNote(RestartNote.Kind.UPGRADE))) {
        return Optional.of(subject.substring(prefix.length()));
      }
    }
    return Optional.empty();
  }

  private String newBackupFile() {
    return in.given(BACKUP.name()) ? in.text(BACKUP.name())
        : DateTimeFormatter.ofPattern("'swarm-'yyyyMMdd-HHmmss'.backup'").withZone(ZoneOffset.UTC).format(in.now());
  }

  private static void requireUnused(String backup) {
    if (Files.exists(Path.of(backup))) {
      throw new CommandException(BACKUP.name() + ": " + backup + " already exists, and a downgrade may need it: keep it, and "
          + "choose another name\n" + Problems.UNCHANGED);
    }
  }

  private void note(Node node, String backup, Map<String, Long> services) {
    maintenance.note(node, new RestartNote(targetVersion(node) + " " + backup, services));
  }

  private String targetVersion(Node node) {
    return isPending(node) ? packageByNode.get(node.getId()).version() : maintenance.facts(node).version();
  }

  private boolean hasNotedServices(Node node) {
    return !maintenance.notedServices(node).isEmpty();
  }

  private boolean isHalfInstalled(Node node) {
    return maintenance.facts(node).version().isEmpty();
  }

  private boolean isPending(Node node) {
    return packageByNode.containsKey(node.getId());
  }

  private void plan(List<Node> nodes, List<ServerPackage> packages) {
    Problems problems = new Problems();
    for (Node node : nodes) {
      MachineFacts machine = maintenance.facts(node);
      problems.attempt(machine.name(), () -> packageFor(machine, Release.versionOf(node.getDescription()), packages)
          .ifPresent(file -> packageByNode.put(node.getId(), file)));
    }
    problems.failIfAny(Problems.UNCHANGED);
  }

  private void print(List<Node> nodes) {
    Columns table = Columns.table(2, "Node", "Machine", "Role", "Version", "Changes");
    nodes.forEach(node -> table.line(NodeName.of(node), maintenance.facts(node).name(),
        node.getManagerStatus().getLeader() ? "leader" : node.hasManagerStatus() ? "manager" : "worker",
        Release.versionOf(node.getDescription()),
        isPending(node) ? "install " + packageByNode.get(node.getId()).path().getFileName() : "none"));
    table.text(in.terminalWidth()).stream().flatMap(String::lines).forEach(in.out()::println);
    in.out().flush();
    skipped.forEach((worker, reason) -> in.warn(List.of("skipping " + Release.nameWithVersion(worker) + ": " + reason)));
  }

  private List<String> warnings(List<Node> nodes, boolean writesBackup) {
    List<String> warnings = new ArrayList<>();
    maintenance.rules().pause(packageByNode.keySet()).ifPresent(warnings::add);
    for (Node node : nodes.stream().filter(this::isPending).toList()) {
      String name = NodeName.of(node);
      maintenance.rules().quorumRisk(node.getId()).ifPresent(risk -> warnings.add(name + " cannot restart yet, as " + risk));
      if (!maintenance.facts(node).hasLiveRestore()) {
        warnings.add("the tasks of " + name + " will stop, as its swarmd.conf lacks --live-restore");
      }
    }
    if (writesBackup && !nodes.stream().allMatch(this::isPending)) {
      warnings.add("some nodes are upgraded already: for a downgrade, keep the backup from before the first");
    }
    return warnings;
  }

  private void upgrade(Node node, String backup) {
    ServerPackage file = packageByNode.get(node.getId());
    maintenance.shell(node).copy(file);
    maintenance.shell(node).call("update_lists");
    grace.extend();
    maintenance.avoid(node);
    Map<String, Long> before = maintenance.services(maintenance.notedServices(node));
    maintenance.requireSafeToStop(node);
    note(node, backup, before);
    maintenance.report(node, "installing " + file.version());
    maintenance.shell(node).call("install_packages");
    awaitNewVersion(node);
    finish(node, backup, before);
  }

  private void finish(Node node, String backup, Map<String, Long> servicesBefore) {
    maintenance.awaitServices(node, servicesBefore);
    note(node, backup, Map.of());
    maintenance.report(node, "ready");
  }

  private void awaitNewVersion(Node node) {
    maintenance.report(node, "waiting for the node");
    List<String> installed = List.of(maintenance.shell(node).call("program_version").text("version").split(" "));
    maintenance.awaitReady(node, description -> installed.contains(description.getVersion()));
  }
}

package io.swarmd.swarmctl.provision;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.node.NodeEvacuation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** {@code node reboot}. */
public final class NodeReboot {

  private final Invocation in;
  private final Maintenance maintenance;
  private final Set<String> shownWarnings = new HashSet<>();

  private NodeReboot(Invocation in, Maintenance maintenance) {
    this.in = in;
    this.maintenance = maintenance;
  }

  public static Command command() {
    return Command.of("reboot", "Evacuate and reboot nodes over ssh, one at a time", "<node ID>...",
        ArgumentRule.some("missing node ID"),
        List.of(ProvisionCommands.DRY_RUN, Maintenance.IGNORE_SERVICE, Maintenance.TIMEOUT, ProvisionCommands.YES), in -> {
          try (Maintenance maintenance = new Maintenance(in, RestartNote.Kind.REBOOT)) {
            new NodeReboot(in, maintenance).run();
          }
        });
  }

  private void run() {
    List<Node> nodes = maintenance.nodes();
    nodes.forEach(node -> Planner.require(Release.of(node.getDescription()).isPresent(),
        NodeName.of(node) + " does not run swarmd: drain it, reboot it by hand, and activate it"));
    maintenance.inspect(nodes, NodeReboot::isEvacuated);
    List<Node> done = nodes.stream().filter(node -> maintenance.facts(node).wasRebooted()).toList();
    List<Node> begun = nodes.stream().filter(node -> !done.contains(node) && isEvacuated(node)).toList();
    List<Node> rest = nodes.stream().filter(node -> !done.contains(node) && !begun.contains(node)).toList();

    done.forEach(node -> in.out().println(NodeName.of(node) + " was rebooted by an unfinished command, and is only checked."));
    // The managers may refuse the next node only because the last one is not back yet.
    Stream.concat(begun.stream(), rest.stream()).forEach(node -> printPlan(node, rest.size() == nodes.size()));
    if (!maintenance.isApproved(List.of(), "This reboots one machine at a time.")) {
      return;
    }
    maintenance.oneAtATime(done, node -> activate(node, _ -> true, maintenance.notedServices(node)));
    maintenance.oneAtATime(begun, this::reboot);
    maintenance.oneAtATime(rest, this::reboot);
    maintenance.removeNotes(nodes);
    in.out().println(nodes.size() == 1 ? "The node was rebooted." : "The nodes were rebooted.");
  }

  private static boolean isEvacuated(Node node) {
    return Evacuations.of(node).filter(evacuation -> evacuation.getCause() == Evacuation.Cause.REBOOT).isPresent();
  }

  private NodeEvacuation evacuation(Node node) {
    return new NodeEvacuation(in, node, Evacuation.Cause.REBOOT);
  }

  private void printPlan(Node node, boolean failsIfRefused) {
    MachineFacts machine = maintenance.facts(node);
    Planner.require(machine.hasSystemd(), machine.name() + ": does not run systemd");
    ChangePlan plan = evacuation(node).plan();
    Planner.require(!failsIfRefused || plan.getRefusal().isEmpty(), plan.getRefusal() + "\n" + Problems.UNCHANGED);
    in.out().println("Reboot " + NodeName.of(node) + " (" + machine.name() + "):");
    NodeEvacuation.print(in, plan);
    shownWarnings.addAll(plan.getWarningsList());
  }

  private void reboot(Node node) {
    MachineFacts machine = maintenance.facts(node);
    maintenance.awaitPackageManager(node);
    maintenance.avoid(node);
    Map<String, Long> before = maintenance.services(Map.of());
    evacuate(node);
    maintenance.note(node, new RestartNote(machine.boot(), before));
    maintenance.report(node, "rebooting");
    requestReboot(node).ifPresent(refusal -> {
      evacuation(node).end();
      throw new CommandException("cannot reboot: " + refusal);
    });
    maintenance.awaitMachine(machine.target(),
        now -> now.boot().equals(machine.boot()) ? Optional.of("the machine has not shut down") : Optional.empty());
    Timestamp started = node.getDescription().getStartedAt();
    activate(node, description -> !description.hasStartedAt() || !description.getStartedAt().equals(started), before);
  }

  private void evacuate(Node node) {
    NodeEvacuation evacuation = evacuation(node);
    // Tasks of the earlier nodes may have moved here.
    ChangePlan plan = evacuation.plan();
    Planner.require(plan.getRefusal().isEmpty(), plan.getRefusal());
    in.warn(plan.getWarningsList().stream().filter(shownWarnings::add).toList());
    maintenance.report(node, "moving its tasks");
    evacuation.start(maintenance.timeout());
    try {
      evacuation.await();
      maintenance.requireSafeToStop(node);
    } catch (CommandException failure) {
      evacuation.end();
      throw new CommandException(failure.getMessage() + "\nIt was not rebooted.");
    }
  }

  /** Returns systemd's refusal. */
  private Optional<String> requestReboot(Node node) {
    try {
      return maintenance.shell(node).call("reboot_machine").all("refusal").stream().findFirst();
    } catch (CommandException disconnected) {
      return Optional.empty();
    }
  }

  private void activate(Node node, Predicate<NodeDescription> isCurrent, Map<String, Long> servicesBefore) {
    maintenance.report(node, "waiting for the node");
    maintenance.awaitReady(node, isCurrent);
    evacuation(node).end();
    maintenance.awaitServices(node, servicesBefore);
    maintenance.report(node, "ready");
  }
}

package io.swarmd.swarmctl.data;

import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.Node;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.api.v1.PlanDrainRequest;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.command.SwarmdCall;
import io.swarmd.swarmctl.command.UsageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Names the local volumes that a drain affects, and moves them if it is asked to (docs/reference/control/swarmctl.md, 18.1). */
public final class DrainedVolumes {

  public static final Flag MOVE =
      Flag.toggle("--move-data", "stop the tasks that use the node's volumes and directories, and copy these to another node");
  public static final Flag TO = Flag.text("--to", "destination node for --move-data");

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  /** A volume is without a task, or its task has an outdated error, for a moment while that is replaced. */
  private static final int POLLS_UNTIL_STUCK = 10;

  private final Invocation in;
  private final Node node;
  private final MoveHomesRequest.Builder request;
  private final List<String> alwaysMoved = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  /** Data that cannot be copied, and the volumes that their services mount too. */
  private final List<String> staying = new ArrayList<>();
  /** The last line printed for each volume that moves. */
  private final Map<String, String> lastPrinted = new TreeMap<>();

  private DrainedVolumes(Invocation in, Node node) {
    this.in = in;
    this.node = node;
    this.request = MoveHomesRequest.newBuilder().setNodeId(node.getId());
  }

  /** Call this before the drain. It fails if tasks would have to wait for the node, or if data cannot move. */
  public static DrainedVolumes check(Invocation in, Node node) {
    if (in.given(TO.name()) && !in.on(MOVE.name())) {
      throw new UsageException(TO.name() + " needs " + MOVE.name());
    }
    DrainedVolumes drain = new DrainedVolumes(in, node);
    PlanDrainRequest request = PlanDrainRequest.newBuilder().setNodeId(node.getId()).setMoveData(in.on(MOVE.name())).build();
    SwarmdCall.unlessDocker(() -> in.localVolumes().planDrain(request)).ifPresent(drain::accept);
    return drain;
  }

  private void accept(PlanDrainResponse plan) {
    if (!plan.getRefusal().isEmpty()) {
      throw new CommandException(plan.getRefusal());
    }
    warnings.addAll(plan.getWarningsList());
    notes.addAll(plan.getNotesList());
    alwaysMoved.addAll(plan.getAlwaysMovedList());
    Map<String, String> needed = new TreeMap<>(plan.getToMoveMap());
    if (!needed.isEmpty()) {
      request.setTargetNodeId(in.given(TO.name()) ? HomeCommands.node(in, in.text(TO.name())).getId() : "");
      in.volumeHomes().moveHomes(request.setDryRun(true).build()).getNodesMap().keySet()
          .forEach(each -> lastPrinted.put(each, ""));
      needed.keySet().removeAll(lastPrinted.keySet());
      staying.addAll(needed.values());
    }
  }

  /** Leaves out of its own output what the user has seen in the plan. */
  public void omit(ChangePlan shown) {
    warnings.removeAll(shown.getWarningsList());
    notes.removeAll(shown.getChangesList());
  }

  /** The part of the drain's request for this node's data; empty if none moves. */
  public Optional<MoveHomesRequest> move() {
    return lastPrinted.isEmpty() ? Optional.empty() : Optional.of(request.setDryRun(false).build());
  }

  /** @param targets the name of the node that each volume goes to, also for other drained nodes */
  public void printStart(Map<String, String> targets) {
    in.warn(warnings);
    notes.forEach(in.out()::println);
    staying.forEach(what -> in.out().println(VisibleText.message(what + " stays on " + NodeName.of(node))));
    lastPrinted.keySet().retainAll(targets.keySet());
    List.copyOf(lastPrinted.keySet()).forEach(volume -> report(volume, "goes to " + targets.get(volume)));
    alwaysMoved.forEach(volume -> lastPrinted.put(volume, ""));
  }

  /** Returns when the volumes have moved, and fails if some cannot. */
  public void follow() {
    awaitMoves();
    if (!staying.isEmpty()) {
      throw new CommandException("the node is drained, but some data cannot be copied: its services wait for "
          + NodeName.of(node) + ". Run the command again to see why");
    }
  }

  private void awaitMoves() {
    for (int stuck = 0; !lastPrinted.isEmpty();) {
      in.sleep(POLL_INTERVAL);
      List<LocalVolume> left = new ArrayList<>();
      List<LocalVolume> stored = Retry.call(in, () -> LocalVolumes.stored(in));
      stored.stream().filter(volume -> lastPrinted.containsKey(volume.getName())).forEach(volume -> {
        if (!volume.getNodeId().equals(node.getId())) {
          report(volume.getName(), volume.getNodeId().isEmpty() ? "was forgotten" : "is on " + volume.getNodeName() + " now");
          return;
        }
        left.add(volume);
        if (volume.getMoving()) {
          report(volume.getName(), volume.getState());
        }
      });
      if (left.isEmpty()) {
        return;
      }
      requireDrained(in, node.getId());
      stuck = left.stream().anyMatch(LocalVolume::getMoving) ? 0 : stuck + 1;
      if (stuck >= POLLS_UNTIL_STUCK) {
        throw new CommandException("the node is drained, but still has " + left.stream().map(volume ->
            VolumeNames.describe(volume.getName()) + " (" + volume.getState() + ")").collect(Collectors.joining(", "))
            + ": keep it running so that the data can be moved later");
      }
    }
  }

  /** Fails if the node was activated or paused while a command waits for its data to move. */
  private static void requireDrained(Invocation in, String nodeId) {
    GetNodeRequest request = GetNodeRequest.newBuilder().setNodeId(nodeId).build();
    if (!NodeFitness.drained(Retry.call(in, () -> in.control().getNode(request)).getNode())) {
      throw new CommandException("the node is no longer drained");
    }
  }

  private void report(String name, String text) {
    if (!text.equals(lastPrinted.put(name, text))) {
      in.out().println(VisibleText.message(VolumeNames.describe(name) + " " + text));
      in.out().flush();
    }
  }
}

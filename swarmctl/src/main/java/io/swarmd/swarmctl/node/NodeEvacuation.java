package io.swarmd.swarmctl.node;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.EvacuationProgress;
import io.swarmd.api.v1.EvacuationRequest;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Asks the managers to evacuate a node, and prints their plan and progress. */
public final class NodeEvacuation {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final Invocation in;
  private final String name;
  private final EvacuationRequest request;

  public NodeEvacuation(Invocation in, Node node, Evacuation.Cause cause) {
    this.in = in;
    this.name = NodeName.of(node);
    this.request = EvacuationRequest.newBuilder().setNodeId(node.getId()).setCause(cause).build();
  }

  public ChangePlan plan() {
    return Retry.call(in, () -> in.evacuations().planEvacuation(request));
  }

  public static void print(Invocation in, ChangePlan plan) {
    plan.getChangesList().forEach(change -> in.out().println(VisibleText.message(change)));
    in.out().flush();
    in.warn(plan.getWarningsList());
  }

  /** May be repeated. */
  public void start(Duration timeout) {
    EvacuationRequest timed = request.toBuilder().setTimeout(WireTime.span(timeout)).build();
    Retry.call(in, () -> in.evacuations().startEvacuation(timed));
  }

  /** Returns when the node can be stopped. Fails if the evacuation times out or is cancelled. */
  public void await() {
    Set<String> printed = new HashSet<>();
    EvacuationProgress progress = poll();
    while (progress.getState() == EvacuationProgress.State.MOVING) {
      progress.getWaitsForList().stream().filter(printed::add).forEach(line -> in.out().println(VisibleText.message(line)));
      in.out().flush();
      in.sleep(POLL_INTERVAL);
      progress = poll();
    }
    in.warn(progress.getWarningsList());
    if (progress.getState() == EvacuationProgress.State.NONE) {
      throw new CommandException("the evacuation of " + name + " was cancelled: it was activated or restarted");
    }
    if (progress.getState() != EvacuationProgress.State.DONE) {
      throw new CommandException("the evacuation of " + name + " timed out"
          + (progress.getWaitsForCount() == 0 ? "" : ": " + String.join("; ", progress.getWaitsForList())));
    }
  }

  private EvacuationProgress poll() {
    return Retry.call(in, () -> in.evacuations().getEvacuation(request));
  }

  /** Lets the node take tasks again, unless it is drained or paused. */
  public void end() {
    Retry.call(in, () -> in.evacuations().endEvacuation(request));
  }
}

package io.swarmd.controlapi.status;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.ExecutorFailure;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.status.DamagedFileRules;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.NodeAlerts;
import io.swarmd.model.status.OutdatedCodeRules;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The status of a node. Pure. */
public final class NodeStatuses {

  /** A node that has just joined, or looks for a new leader, is not ready for a moment. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

  private NodeStatuses() {}

  public static ObjectStatus of(Node node, StatusClock clock) {
    return of(node, _ -> Optional.empty(), clock);
  }

  /** @param services finds the name of a service by its id, if the reader may see it */
  public static ObjectStatus of(Node node, Function<String, Optional<String>> services, StatusClock clock) {
    if (NodeFitness.down(node)) {
      return down(node);
    }
    if (node.getStatus().getState() != NodeStatus.State.READY) {
      return disconnected(node, clock);
    }
    Optional<ObjectStatus> problem = new PressureStatuses(node, services).status().or(() -> DamagedFileRules.of(node))
        .or(() -> evacuated(node)).or(() -> OutdatedCodeRules.of(node));
    return problem.orElseGet(() -> NodeAlerts.named(node, switch (node.getSpec().getAvailability()) {
      case DRAIN -> StateName.DRAINED.with(Level.IDLE, "accepts no tasks");
      case PAUSE -> StateName.PAUSED.with(Level.IDLE, "accepts no new tasks");
      case ACTIVE, UNRECOGNIZED -> StateName.READY.with(Level.OK, "");
    }).build());
  }

  private static Optional<ObjectStatus> evacuated(Node node) {
    StateName state = NodeFitness.drained(node) ? StateName.DRAINED : StateName.PAUSED;
    String reason = Stream.concat(Evacuations.describe(node).map("it "::concat).stream(),
        Stream.of("its tasks are moving to other nodes").filter(_ -> Evacuations.isMoving(node)))
        .collect(Collectors.joining("; "));
    return reason.isEmpty() ? Optional.empty() : Optional.of(NodeAlerts.named(node, state.with(Level.PROGRESS, reason)).build());
  }

  private static ObjectStatus down(Node node) {
    Optional<String> failure = ExecutorFailure.of(node.getDescription());
    ObjectStatus.Builder status =
        StateName.DOWN.with(Level.CRITICAL, failure.or(() -> Evacuations.describe(node).map("it "::concat))
            .orElse("the managers receive no heartbeats from it"))
        .setCause(StatusRules.causedByNode(node.getId()))
        .setNextStep(failure.isPresent() ? NextStep.CHECK_ENGINE.text(NodeName.of(node)) : checkMachine(node));
    if (node.getStatus().hasDownSince()) {
      status.setSince(node.getStatus().getDownSince());
    }
    return NodeAlerts.withAlert(node, status, "is down" + failure.map(text -> ": " + text).orElse(""));
  }

  private static ObjectStatus disconnected(Node node, StatusClock clock) {
    ObjectStatus.Builder status = StateName.DISCONNECTED.with(Level.UNKNOWN, "it has not connected to the leader yet")
        .setSince(node.getMeta().getUpdatedAt());
    if (!clock.hasReached(WireTime.instant(status.getSince()).plus(GRACE_PERIOD))) {
      return NodeAlerts.named(node, status).build();
    }
    return NodeAlerts.withAlert(node, status.setLevel(Level.WARNING).setNextStep(checkMachine(node)),
        "is " + node.getStatus().getState().name().toLowerCase(Locale.ROOT));
  }

  private static String checkMachine(Node node) {
    return NextStep.CHECK_MACHINE.text(NodeName.of(node));
  }
}

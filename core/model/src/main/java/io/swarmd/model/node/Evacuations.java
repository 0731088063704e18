package io.swarmd.model.node;

import io.swarmd.api.Node;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Reads and writes the evacuation of a node (docs/reference/orchestration/evacuations.md). Pure. */
public final class Evacuations {

  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  private Evacuations() {}

  public static boolean isValidTimeout(Duration timeout) {
    return !timeout.isNegative() && timeout.compareTo(MAX_TIMEOUT) <= 0;
  }

  /** Empty as soon as the node is activated after a drain, or has started again after another cause. */
  public static Optional<Evacuation> of(Node node) {
    if (!node.getStatus().hasEvacuation()) {
      return Optional.empty();
    }
    return Optional.of(node.getStatus().getEvacuation()).filter(stored -> stored.getCause() == Evacuation.Cause.DRAIN
        ? NodeFitness.drained(node) : stored.getNodeStartedAt().equals(node.getDescription().getStartedAt()));
  }

  /** Whether managers are moving its tasks. */
  public static boolean isMoving(Node node) {
    return of(node).filter(evacuation -> evacuation.getPhase() == Evacuation.Phase.MOVING).isPresent() && !NodeFitness.down(node);
  }

  /** Whether it is about to reboot, shut down or leave, or has done so. */
  public static boolean isStopping(Node node) {
    return of(node).filter(evacuation -> evacuation.getCause() != Evacuation.Cause.DRAIN).isPresent();
  }

  /** Such as "is rebooting"; empty unless it {@link #isStopping}. */
  public static Optional<String> describe(Node node) {
    return of(node).filter(_ -> isStopping(node)).map(evacuation -> switch (evacuation.getCause()) {
      case REBOOT -> evacuation.getStopping() || NodeFitness.down(node) ? "is rebooting" : "is about to reboot";
      case LEAVE -> "is leaving the swarm";
      case SHUTDOWN, DRAIN, UNRECOGNIZED -> NodeFitness.down(node) ? "was shut down" : "is shutting down";
    });
  }

  /** A reboot stays a reboot when the machine announces its shutdown, and a drain does not replace either. */
  public static Node start(Node node, Evacuation.Cause cause, Duration timeout, Instant now) {
    Evacuation.Builder next = of(node).orElseGet(Evacuation::getDefaultInstance).toBuilder();
    if (cause != Evacuation.Cause.DRAIN && (cause != Evacuation.Cause.SHUTDOWN || next.getCause() != Evacuation.Cause.REBOOT)) {
      next.setCause(cause);
    }
    next.setStopping(next.getStopping() || cause == Evacuation.Cause.SHUTDOWN || cause == Evacuation.Cause.LEAVE);
    return with(node, next.setPhase(Evacuation.Phase.MOVING).setSince(WireTime.timestamp(now)).setTimeout(WireTime.span(timeout))
        .setNodeStartedAt(node.getDescription().getStartedAt()));
  }

  /** With a timeout of zero, the evacuation is done at once. */
  public static Node startOrSkip(Node node, Evacuation.Cause cause, Duration timeout, Instant now) {
    Node started = start(node, cause, timeout, now);
    return timeout.isZero() ? enter(started, Evacuation.Phase.DONE, now) : started;
  }

  public static Node enter(Node node, Evacuation.Phase phase, Instant now) {
    return with(node, node.getStatus().getEvacuation().toBuilder().setPhase(phase).setSince(WireTime.timestamp(now)));
  }

  public static Node end(Node node) {
    return !node.getStatus().hasEvacuation() ? node
        : node.toBuilder().setStatus(node.getStatus().toBuilder().clearEvacuation()).build();
  }

  private static Node with(Node node, Evacuation.Builder evacuation) {
    return node.toBuilder().setStatus(node.getStatus().toBuilder().setEvacuation(evacuation)).build();
  }
}

package io.swarmd.model.status;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.Durations;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The problems of nodes that only the leader's sessions reveal. Pure. */
public final class SessionStatuses {

  /** Twice the time after which a node gives up on a heartbeat, so latency cannot explain it. */
  private static final Duration MAX_SKEW = Duration.ofSeconds(10);

  private SessionStatuses() {}

  /** @param clones the addresses of the rejected processes */
  public static ObjectStatus ofClones(Node node, Collection<String> clones) {
    String at = String.join(", ", clones);
    String text = "runs at " + node.getStatus().getAddr() + ", and a clone at " + at + " is rejected";
    return NodeAlerts.withOwnAlert(node, StateName.CLONED.with(Level.WARNING, "it " + text)
        .setNextStep(NextStep.STOP_CLONE.text(at)), "clone", text);
  }

  /**
   * Names the nodes whose clocks differ from the leader's, or from the majority's if the leader's is the one that differs.
   *
   * @param offsets how far each node is ahead of the leader, which is among them
   */
  public static Stream<ObjectStatus> ofClocks(Map<String, Duration> offsets, String leaderId,
      Function<String, Optional<Node>> nodes) {
    List<Duration> sorted = offsets.values().stream().sorted().toList();
    Duration median = sorted.get(sorted.size() / 2);
    boolean leaderIsWrong =
        isSkew(median) && sorted.stream().filter(offset -> !isSkew(offset.minus(median))).count() > sorted.size() / 2;
    Duration right = leaderIsWrong ? median : Duration.ZERO;
    String reference = leaderIsWrong ? "most nodes" : "the leader " + NodeName.of(nodes.apply(leaderId), leaderId);
    return offsets.entrySet().stream().filter(clock -> isSkew(clock.getValue().minus(right))).flatMap(clock ->
        nodes.apply(clock.getKey()).map(node -> skewed(node, clock.getValue().minus(right), reference)).stream());
  }

  private static boolean isSkew(Duration offset) {
    return offset.abs().compareTo(MAX_SKEW) > 0;
  }

  private static ObjectStatus skewed(Node node, Duration offset, String reference) {
    Duration size = Duration.ofSeconds(offset.abs().plusMillis(500).toSeconds());
    String amount = size.toDays() >= 2 ? size.plusHours(12).toDays() + " days" : Durations.format(size);
    ObjectStatus.Builder status = StateName.CLOCK_SKEW
        .with(Level.WARNING, "its clock is " + amount + (offset.isNegative() ? " behind " : " ahead of ") + reference)
        .setNextStep(NextStep.SYNCHRONIZE_CLOCKS.text());
    // Each new text is a new alert, so it leaves out the offset, which drifts.
    return NodeAlerts.withOwnAlert(node, status, "clock", "has a clock that is " + (offset.isNegative() ? "behind" : "ahead"));
  }
}

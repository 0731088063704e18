package io.swarmd.model.node;

import io.swarmd.api.NodeDescription;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** What a node reports about its own manager's store. Its agent sends it as engine labels, which works without that manager. */
public record ManagerCondition(Kind kind, String reason) {
  public static final String KIND_LABEL = "swarmd.manager.condition";
  public static final String REASON_LABEL = "swarmd.manager.reason";

  /** The names are label values. */
  public enum Kind {
    /** The disk is full, fails or hangs. */
    DISK_FAILURE,
    /** A thread of the store has failed or is stuck. */
    FAILED,
    /** The store waits for a repair. */
    DAMAGED,
    REPAIRING,
    REPAIRED,
    /** Another manager has forced a new cluster. */
    SUPERSEDED
  }

  public Map<String, String> labels() {
    return Map.of(KIND_LABEL, kind.name(), REASON_LABEL, reason);
  }

  /** Empty also for a kind of a later release. */
  public static Optional<ManagerCondition> of(NodeDescription node) {
    Map<String, String> labels = node.getEngine().getLabelsMap();
    return Arrays.stream(Kind.values()).filter(kind -> kind.name().equals(labels.get(KIND_LABEL))).findFirst()
        .map(kind -> new ManagerCondition(kind, labels.getOrDefault(REASON_LABEL, "")));
  }
}

package io.swarmd.model.node;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.ServiceUsage;
import io.swarmd.model.resource.Amounts;
import java.util.Optional;

/** Reads the conditions that a node reports (docs/operate/node-pressure.md). Pure. */
public final class NodeConditions {

  /** Many disks stay above 85% for months, and replicas must still be spread over their nodes. */
  private static final int AVOIDED_DISK_PERCENT = 95;
  private static final long MIN_LARGE_LOG_BYTES = 32L << 20;

  private NodeConditions() {}

  public static Optional<NodeCondition> find(Node node, NodeCondition.Code code) {
    for (NodeCondition condition : node.getDescription().getConditionsList()) {
      if (condition.getCode() == code) {
        return Optional.of(condition);
      }
    }
    return Optional.empty();
  }

  public static Optional<NodeCondition> memory(Node node) {
    return find(node, NodeCondition.Code.OUT_OF_MEMORY).or(() -> find(node, NodeCondition.Code.LOW_MEMORY));
  }

  public static boolean failsStarts(Node node) {
    return find(node, NodeCondition.Code.STARTS_FAILING).isPresent();
  }

  /** Whether the node gets new tasks only if no other fits. */
  public static boolean isAvoided(Node node) {
    return node.getDescription().getConditionsCount() > 0 && (failsStarts(node) || memory(node).isPresent()
        || DiskLabels.usedPercent(node.getDescription()) >= AVOIDED_DISK_PERCENT);
  }

  /** How far a service is above its reservation. */
  public static long excess(ServiceUsage usage) {
    return usage.getBytes() - usage.getReservedBytes();
  }

  /** The largest consumer, unless it is within its reservation. Programs outside tasks have no service id. */
  public static Optional<ServiceUsage> culprit(NodeCondition condition) {
    return condition.getConsumersList().stream().findFirst().filter(usage -> excess(usage) > 0);
  }

  public static boolean isMostlyLogs(ServiceUsage usage) {
    return usage.getLogBytes() > Math.max(MIN_LARGE_LOG_BYTES, usage.getBytes() / 2);
  }

  /** Continues a sentence that names the service. */
  public static String describe(NodeCondition condition, ServiceUsage usage) {
    String uses = "uses " + Amounts.bytes(usage.getBytes());
    if (condition.getCode() == NodeCondition.Code.DISK_PRESSURE) {
      return uses + (isMostlyLogs(usage) ? ", mostly logs" : "");
    }
    return uses + (usage.getReservedBytes() == 0 ? ", unreserved" : ", " + Amounts.bytes(usage.getReservedBytes()) + " reserved");
  }
}

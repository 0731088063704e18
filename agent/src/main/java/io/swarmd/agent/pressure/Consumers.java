package io.swarmd.agent.pressure;

import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.ServiceUsage;
import io.swarmd.model.node.NodeConditions;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Ranks the services on a node by what they use. Pure. */
final class Consumers {

  private static final int MAX_REPORTED = 3;
  private static final long MIB = 1 << 20;
  private static final double SIGNIFICANT_FACTOR = 1.5;

  private Consumers() {}

  /** @param tasks one entry for each task */
  static NodeCondition largest(NodeCondition.Code code, Stream<ServiceUsage> tasks) {
    return NodeCondition.newBuilder().setCode(code).addAllConsumers(tasks
        .collect(Collectors.toMap(ServiceUsage::getServiceId, usage -> usage, Consumers::sum, TreeMap::new)).values().stream()
        .filter(usage -> usage.getBytes() >= MIB).map(usage -> usage.toBuilder().setBytes(usage.getBytes() / MIB * MIB).build())
        .sorted(Comparator.comparingLong(NodeConditions::excess).reversed()).limit(MAX_REPORTED).toList()).build();
  }

  private static ServiceUsage sum(ServiceUsage one, ServiceUsage other) {
    return one.toBuilder().setBytes(one.getBytes() + other.getBytes()).setLogBytes(one.getLogBytes() + other.getLogBytes())
        .setReservedBytes(one.getReservedBytes() + other.getReservedBytes()).build();
  }

  /** Keeps the last report while it is about right, because each new one costs a session and a Raft write. */
  static NodeCondition stable(Optional<NodeCondition> reported, NodeCondition measured) {
    return reported.filter(last -> last.getCode() == measured.getCode() && last.getConsumersCount() > 0
        && measured.getConsumersList().stream().anyMatch(now -> now.getServiceId().equals(last.getConsumers(0).getServiceId())
            && isNear(now.getBytes(), last.getConsumers(0).getBytes())
            && isNear(NodeConditions.excess(now), NodeConditions.excess(measured.getConsumers(0))))).orElse(measured);
  }

  private static boolean isNear(long one, long other) {
    return Math.max(one, other) <= SIGNIFICANT_FACTOR * Math.max(0, Math.min(one, other));
  }
}

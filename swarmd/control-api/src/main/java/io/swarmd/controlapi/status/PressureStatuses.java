package io.swarmd.controlapi.status;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.ServiceUsage;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.NodeAlerts;
import io.swarmd.model.status.StateName;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems of a node's runtime, memory and disks, with the services that cause them. Pure.
 *
 * @param services finds the name of a service by its id, if the reader may see it
 */
record PressureStatuses(Node node, Function<String, Optional<String>> services) {

  /** The most urgent problem gives the state. */
  Optional<ObjectStatus> status() {
    return Stream.of(fullDisk(), failingStarts(), memory(), fillingDisk()).flatMap(Optional::stream).reduce(StatusList::worse);
  }

  private Optional<ObjectStatus> failingStarts() {
    return NodeConditions.find(node, NodeCondition.Code.STARTS_FAILING)
        .map(found -> "cannot start containers: " + found.getError())
        .map(text -> NodeAlerts.withOwnAlert(node, StateName.STARTS_FAILING.with(Level.WARNING, text)
            .setNextStep(NextStep.CHECK_ENGINE.text(NodeName.of(node))), "starts", text));
  }

  private Optional<ObjectStatus> memory() {
    return NodeConditions.memory(node).map(condition -> {
      boolean ranOut = condition.getCode() == NodeCondition.Code.OUT_OF_MEMORY;
      String text = ranOut ? "ran out of memory" : "is low on memory";
      String next = NodeConditions.culprit(condition).map(ServiceUsage::getServiceId).flatMap(services)
          .map(NextStep.LIMIT_MEMORY::text).orElseGet(() -> NextStep.FREE_MEMORY.text(NodeName.of(node)));
      return NodeAlerts.withOwnAlert(node, (ranOut ? StateName.OUT_OF_MEMORY : StateName.LOW_MEMORY)
          .with(Level.WARNING, text + consumers(condition)).setNextStep(next), "memory", text + culprit(condition));
    });
  }

  private Optional<ObjectStatus> fullDisk() {
    return DiskLabels.full(node.getDescription()).map(why -> disk(StateName.DISK_FULL, "", "accepts no new tasks: " + why));
  }

  private Optional<ObjectStatus> fillingDisk() {
    int percent = DiskLabels.usedPercent(node.getDescription());
    if (percent == 0 || DiskLabels.full(node.getDescription()).isPresent()) {
      return Optional.empty();
    }
    String of = DiskLabels.usedPercent(node.getDescription(), DiskLabels.STATE_USED) == percent ? "state directory" : "Engine";
    return Optional.of(
        disk(StateName.LOW_DISK_SPACE, "is low on disk space: ", "the disk of its " + of + " is " + percent + "% full"));
  }

  private ObjectStatus disk(StateName state, String alertPrefix, String text) {
    NodeCondition found = NodeConditions.find(node, NodeCondition.Code.DISK_PRESSURE).orElse(NodeCondition.getDefaultInstance());
    String next = found.getConsumersList().stream().filter(NodeConditions::isMostlyLogs).map(ServiceUsage::getServiceId)
        .findFirst().flatMap(services).map(NextStep.ROTATE_LOG::text)
        .orElseGet(() -> NextStep.FREE_DISK_SPACE.text(NodeName.of(node)));
    return NodeAlerts.withAlert(node, state.with(Level.WARNING, text + consumers(found)).setNextStep(next),
        alertPrefix + text + culprit(found));
  }

  private String consumers(NodeCondition condition) {
    return condition.getConsumersList().stream().filter(usage -> NodeConditions.excess(usage) > 0)
        .map(usage -> "; " + name(usage) + " " + NodeConditions.describe(condition, usage)).collect(Collectors.joining());
  }

  /** Without amounts, because each new text is a new alert. */
  private String culprit(NodeCondition condition) {
    return NodeConditions.culprit(condition).map(usage -> "; largest consumer: " + name(usage)).orElse("");
  }

  private String name(ServiceUsage usage) {
    return usage.getServiceId().isEmpty() ? "software outside the swarm"
        : services.apply(usage.getServiceId()).orElse("another service");
  }
}

package io.swarmd.history.event;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.ServiceUsage;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.model.history.EventType;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.stream.Stream;

/** Records in a service's history what its node reports about it. Pure. */
final class ConditionEvents {

  private ConditionEvents() {}

  static Stream<StoredEvent.Builder> updated(Node before, Node after, StoreView view) {
    return after.getDescription().getConditionsList().stream().flatMap(condition -> {
      List<String> known = NodeConditions.find(before, condition.getCode()).stream().flatMap(ConditionEvents::subjects)
          .map(ServiceUsage::getServiceId).toList();
      return subjects(condition).filter(usage -> !known.contains(usage.getServiceId()))
          .flatMap(usage -> view.get(Table.SERVICE, usage.getServiceId()).stream()
              .map(service -> EventSubject.service(service.getSpec().getAnnotations()).on(after.getId()))
              .map(subject -> event(subject, condition, usage, NodeName.of(after))));
    });
  }

  private static Stream<ServiceUsage> subjects(NodeCondition condition) {
    return switch (condition.getCode()) {
      case PROCESSES_KILLED -> condition.getConsumersList().stream();
      case LOW_MEMORY, OUT_OF_MEMORY, DISK_PRESSURE -> NodeConditions.culprit(condition).stream();
      case STARTS_FAILING, UNKNOWN, UNRECOGNIZED -> Stream.empty();
    };
  }

  private static StoredEvent.Builder event(EventSubject service, NodeCondition condition, ServiceUsage usage, String node) {
    if (condition.getCode() == NodeCondition.Code.PROCESSES_KILLED) {
      return service.event(EventType.CRASH, Level.WARNING, "a process on " + node + " was killed at its task's memory limit");
    }
    String resource = condition.getCode() == NodeCondition.Code.DISK_PRESSURE ? "disk space" : "memory";
    return service.event(EventType.NODE, Level.WARNING,
        NodeConditions.describe(condition, usage) + ", while " + node + " is short of " + resource);
  }
}

package io.swarmd.alerts;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LossEffect.Code;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.scheduler.waiting.DrainPreview;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What the failure of each node would do to the tasks of one state. It caches the scheduler's runs. Not thread-safe. */
final class NodeFailures {

  /** Each run of the scheduler reads all tasks and nodes. */
  private static final int MAX_OBJECTS_READ = 200_000;
  private static final int OBJECTS_READ_PER_SECOND = 5_000;
  private static final int MIN_NODES = 3;
  private static final int MAX_NODES = 20;

  private final StoreView view;
  private final Instant createdAt;
  private final int size;
  private final Map<String, Set<String>> nodesByService = new HashMap<>();
  private final Map<String, Map<String, Task>> replacements = new HashMap<>();

  NodeFailures(StoreView view, Instant now) {
    this.view = view;
    this.createdAt = now;
    this.size = 1 + view.all(Table.TASK).size() + view.all(Table.NODE).size();
  }

  StoreView view() {
    return view;
  }

  /** How many nodes one forecast may examine. */
  int nodeLimit() {
    return Math.clamp(MAX_OBJECTS_READ / size, MIN_NODES, MAX_NODES);
  }

  /** A large swarm changes all the time, so its forecast may lag. */
  boolean isUsableFor(StoreView latest, Instant now) {
    return latest.version() == view.version()
        || Duration.between(createdAt, now).abs().toSeconds() < (long) size * nodeLimit() / OBJECTS_READ_PER_SECOND;
  }

  static boolean isRunningReplica(Task task) {
    return TaskVerdict.asReported(task).runs() && !task.hasJobIteration();
  }

  /** The nodes on which a service runs. */
  Set<String> nodesOf(Service service) {
    return nodesByService.computeIfAbsent(service.getId(), id -> view.find(Index.TASK_BY_SERVICE, id).stream()
        .filter(NodeFailures::isRunningReplica).map(Task::getNodeId)
        .filter(node -> !view.get(Table.NODE, node).map(NodeFitness::down).orElse(true)).collect(Collectors.toSet()));
  }

  /** Nodes stop at-most-one tasks when no leader answers their heartbeats. */
  boolean stopsWithoutLeader(Service service) {
    return NodeLoss.of(service.getSpec().getAnnotations()) == NodeLoss.AT_MOST_ONE && !nodesOf(service).isEmpty();
  }

  /** What becomes of a task on the node, if there is a leader and the image is available. */
  Code outcome(Task task, Node node) {
    Task next = replacements.computeIfAbsent(node.getId(), _ -> DrainPreview.afterFailure(view, node)).get(task.getId());
    if (next == null) {
      return Code.NOT_RESTARTED;
    }
    if (!next.getNodeId().isEmpty()) {
      return Code.INTERRUPTED;
    }
    TaskReason reason = TaskReason.of(next);
    if (reason.blocker().hasNode() || reason.blocker().hasVolume()) {
      return Code.NO_DATA;
    }
    return reason.is(ReasonCode.NO_RESOURCES) || reason.is(ReasonCode.DISK_FULL) ? Code.NO_ROOM : Code.NO_SUITABLE_NODE;
  }
}

package io.swarmd.scheduler.waiting;

import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.MovedTask;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.scheduler.Scheduler;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.home.MountedVolumes;
import io.swarmd.store.route.LastProxy;
import io.swarmd.store.state.StoreState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Predicts where a node's tasks would go after a drain, by running the scheduler on a copy of the store. */
public final class DrainPreview {

  private static final List<Table<?>> RELEVANT_TABLES =
      List.of(Table.NODE, Table.SERVICE, Table.TASK, Table.NETWORK, Table.VOLUME, Table.EXTENSION, Table.RESOURCE);

  private DrainPreview() {}

  /** Empty for an unknown node. */
  public static PreviewDrainResponse of(StoreView view, String nodeId) {
    Optional<Node> node = view.get(Table.NODE, nodeId);
    PreviewDrainResponse.Builder preview = PreviewDrainResponse.newBuilder();
    if (node.isEmpty()) {
      return preview.build();
    }
    preview.addAllDataWarnings(MountedVolumes.drainPlan(node.get(), view).drainWarnings());
    boolean keepsProxy = LastProxy.isOn(nodeId, view);
    if (keepsProxy) {
      preview.addWarnings(LastProxy.drainWarning(node.get(), view));
    }
    Map<String, Task> replaced = new LinkedHashMap<>();
    for (Task task : view.find(Index.TASK_BY_NODE, nodeId)) {
      if (!TaskStates.terminal(task) && TaskStates.wanted(task)) {
        if (isReplaced(task, view)) {
          replaced.put(task.getId(), waiting(task));
        } else if (!keepsProxy || !RouteProxy.is(task)) {
          preview.addEndingTaskIds(task.getId());
        }
      }
    }
    if (!replaced.isEmpty()) {
      decide(with(view, Stream.concat(Stream.of(drained(node.get())), replaced.values().stream())), replaced.values(), preview);
    }
    return preview.build();
  }

  private static void decide(StoreState swarm, Collection<Task> replaced, PreviewDrainResponse.Builder preview) {
    Map<String, Task> placed = new LinkedHashMap<>();
    // A new scheduler knows of no recent failures, so any time will do.
    for (Unit unit : new Scheduler().start(swarm, Instant.EPOCH)) {
      for (Unit.Write write : unit.writes()) {
        if (write instanceof Unit.Update<?> update && update.object() instanceof Task task && !task.getNodeId().isEmpty()) {
          placed.put(task.getId(), task);
        }
      }
    }
    WaitingReasons reasons = new WaitingReasons(swarm.with(placed.values().toArray(Message[]::new)));
    for (Task task : replaced) {
      Task decided = placed.get(task.getId());
      if (decided != null) {
        preview.addMoved(MovedTask.newBuilder().setTaskId(task.getId()).setNodeId(decided.getNodeId()));
      } else {
        preview.addWaiting(reasons.of(task)
            .orElseGet(() -> WaitingTask.newBuilder().setTaskId(task.getId()).build()));
      }
    }
  }

  /** The rule of the orchestrator (docs/reference/orchestration/nodes-order-and-schedules.md, section 17 and 5 rule 12). */
  private static boolean isReplaced(Task task, StoreView view) {
    return view.get(Table.SERVICE, task.getServiceId()).filter(service -> !ServiceMode.of(service).everyNode()).isPresent()
        && RestartRule.of(task.getSpec()).condition() != RestartCondition.NONE;
  }

  /** The task that will replace this one: with the same networks and ports, and without a node. */
  private static Task waiting(Task task) {
    Task.Builder waiting = task.toBuilder().clearNodeId().clearCopyFromNodeId().clearCopyMounts()
        .clearAssignedGenericResources();
    waiting.getStatusBuilder().setState(TaskState.PENDING).clearErr();
    return waiting.build();
  }

  private static Node drained(Node node) {
    return node.toBuilder().setSpec(node.getSpec().toBuilder().setAvailability(Availability.DRAIN)).build();
  }

  private static StoreState with(StoreView view, Stream<Message> changed) {
    List<Message> objects = new ArrayList<>();
    RELEVANT_TABLES.forEach(table -> objects.addAll(view.all(table)));
    return StoreState.load(view.version(), objects).with(changed.toArray(Message[]::new));
  }
}

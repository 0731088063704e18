package io.swarmd.scheduler.waiting;

import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.MovedTask;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.loss.AtMostOne;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.scheduler.Scheduler;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.data.HomeChoice;
import io.swarmd.store.data.LinkedHomes;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.data.SharedDatabases;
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
      Stream<Message> afterDrain =
          Stream.of(Stream.of(drained(node.get())), detached(node.get(), view), moved(node.get(), view)).flatMap(some -> some);
      decide(with(view, Stream.concat(afterDrain, replaced.values().stream())), replaced.values(), preview);
    }
    return preview.build();
  }

  /**
   * The replacements of a node's tasks if it failed, by the ids of these. One that has to wait has no node, but an error. Tasks
   * that would not be replaced are absent.
   */
  public static Map<String, Task> afterFailure(StoreView view, Node node) {
    Map<String, Task> replaced = new LinkedHashMap<>();
    view.find(Index.TASK_BY_NODE, node.getId()).stream()
        .filter(task -> !TaskStates.terminal(task) && TaskStates.wanted(task) && isReplaced(task, view))
        .filter(task -> !waitsForLostNode(task, node, view)).forEach(task -> replaced.put(task.getId(), waiting(task)));
    if (!replaced.isEmpty()) {
      Node down = node.toBuilder().setStatus(node.getStatus().toBuilder().setState(NodeStatus.State.DOWN)).build();
      schedule(with(view, Stream.concat(Stream.of(down), replaced.values().stream()))).forEach(replaced::replace);
    }
    return replaced;
  }

  private static boolean waitsForLostNode(Task task, Node node, StoreView view) {
    return switch (SharedDatabases.policy(task, view.get(Table.SERVICE, task.getServiceId()).orElseThrow(), view)) {
      case REPLACE -> false;
      case WAIT -> true;
      case AT_MOST_ONE -> !AtMostOne.isStoppedBy(node, task);
    };
  }

  /** Returns the tasks that the scheduler changes, by id. */
  private static Map<String, Task> schedule(StoreState swarm) {
    Map<String, Task> decided = new LinkedHashMap<>();
    // A new scheduler knows of no recent failures, so any time will do.
    for (Unit unit : new Scheduler().start(swarm, Instant.EPOCH)) {
      for (Unit.Write write : unit.writes()) {
        if (write instanceof Unit.Update<?> update && update.object() instanceof Task task) {
          decided.put(task.getId(), task);
        }
      }
    }
    return decided;
  }

  private static void decide(StoreState swarm, Collection<Task> replaced, PreviewDrainResponse.Builder preview) {
    Map<String, Task> placed = schedule(swarm);
    placed.values().removeIf(task -> task.getNodeId().isEmpty());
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

  /** The rule of the orchestrator (docs/reference/orchestration/nodes-order-and-schedules.md, section 17 and 5 rule 4). */
  private static boolean isReplaced(Task task, StoreView view) {
    return view.get(Table.SERVICE, task.getServiceId()).filter(service -> !ServiceMode.of(service).everyNode()).isPresent()
        && RestartRule.of(task.getSpec()).condition() != RestartCondition.NONE;
  }

  /** The task that will replace this one: with the same networks and ports, and without a node. */
  private static Task waiting(Task task) {
    Task.Builder waiting = task.toBuilder().clearNodeId().clearAssignedGenericResources().clearVolumes();
    waiting.getStatusBuilder().setState(TaskState.PENDING).clearErr();
    return waiting.build();
  }

  /** The cluster volumes once the node has released them. One that is down cannot. */
  private static Stream<Volume> detached(Node node, StoreView view) {
    return view.all(Table.VOLUME).stream().filter(_ -> !NodeFitness.down(node)).map(volume -> volume.toBuilder()
        .clearPublishStatus().addAllPublishStatus(
            volume.getPublishStatusList().stream().filter(status -> !status.getNodeId().equals(node.getId())).toList()).build());
  }

  /** The homes that the leader would move without a request. */
  private static Stream<Resource> moved(Node node, StoreView view) {
    HomeChoice choice = new HomeChoice(view);
    return LinkedHomes.on(node.getId(), view).stream().filter(linked -> linked.moveByThemselves() && Sticky.copies(node))
        .flatMap(linked -> linked.ownTarget(choice).stream().flatMap(target -> linked.homes().stream()
            .map(home -> home.movedTo(target).resource(view.get(Table.RESOURCE, home.id())))));
  }

  private static Node drained(Node node) {
    return node.toBuilder().setSpec(node.getSpec().toBuilder().setAvailability(Availability.DRAIN)).build();
  }

  private static StoreState with(StoreView view, Stream<Message> changed) {
    if (view instanceof StoreState state) {
      return state.with(changed.toArray(Message[]::new));
    }
    List<Message> objects = new ArrayList<>();
    RELEVANT_TABLES.forEach(table -> objects.addAll(view.all(table)));
    return StoreState.load(view.version(), objects).with(changed.toArray(Message[]::new));
  }
}

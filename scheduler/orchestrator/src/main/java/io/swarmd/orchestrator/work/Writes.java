package io.swarmd.orchestrator.work;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Creates the writes of units, each with the versions and conditions it depends on. */
public final class Writes {

  private Writes() {}

  public static Unit.Write create(Task task) {
    return new Unit.Create<>(Table.TASK, task);
  }

  public static Unit.Write delete(Task task) {
    return new Unit.Delete<>(Table.TASK, task.getId(), Table.TASK.version(task));
  }

  /** Causes a conflict if the task has changed. */
  public static Unit.Write unchanged(Task task) {
    return new Unit.Expect<>(Table.TASK, task.getId(), Table.TASK.version(task));
  }

  /** Raises the desired state of the tasks that have a lower one. */
  public static List<Unit.Write> desire(Collection<Task> tasks, TaskState desired) {
    return tasks.stream().filter(task -> TaskStates.desired(task) < desired.getNumber())
        .<Unit.Write>map(task -> new Unit.Update<>(Table.TASK, TaskStates.desire(task, desired))).toList();
  }

  /** Takes tasks out of their slot. One that may still run on a silent node is only marked as lost; the others are shut down. */
  public static List<Unit.Write> vacate(Collection<Task> tasks, StoreView view) {
    List<Unit.Write> writes = new ArrayList<>();
    for (Task task : tasks) {
      boolean runs = task.getStatus().getState() == TaskState.RUNNING && task.getDesiredState() == TaskState.RUNNING;
      Predicate<StoreView> silent = head -> head.get(Table.NODE, task.getNodeId()).filter(NodeFitness::mayReturn).isPresent();
      if (runs && silent.test(view)) {
        writes.add(new Unit.Require("node " + task.getNodeId() + " is still down", silent));
        writes.add(new Unit.Update<>(Table.TASK, TaskStates.withLoss(task, TaskLoss.LOST)));
      } else {
        writes.addAll(desire(List.of(task), TaskState.SHUTDOWN));
      }
    }
    return writes;
  }

  /** Stops tasks that were to replace an older one. The older task stays, and its result is final for the slot. */
  public static List<Unit.Write> giveWay(Collection<Task> tasks) {
    return tasks.stream().filter(task -> !task.getGaveWay()).<Unit.Write>map(task -> new Unit.Update<>(Table.TASK,
        TaskStates.desire(task, TaskState.SHUTDOWN).toBuilder().setGaveWay(true).build())).toList();
  }

  /** Starts prepared tasks, unless they have been stopped by now. */
  public static List<Unit.Write> start(Collection<Task> tasks) {
    return tasks.stream().flatMap(task -> desire(List.of(task), TaskStates.goal(task)).stream()).toList();
  }

  /**
   * Causes a conflict if the service asks for different tasks by now. Its version is not compared, because the allocator writes
   * addresses into the service while its tasks are created.
   */
  public static Unit.Write asksTheSame(Service service) {
    return new Unit.Require("service " + service.getId() + " asks for the same", head ->
        head.get(Table.SERVICE, service.getId()).filter(now -> asksTheSame(service, now)).isPresent());
  }

  /** Starts tasks that waited for other services, and for nothing else. */
  public static List<Unit.Write> letGo(Collection<Task> tasks) {
    return tasks.stream().filter(Task::getWaitsForOthers).<Unit.Write>map(task -> new Unit.Update<>(Table.TASK,
        TaskStates.desire(task.toBuilder().setWaitsForOthers(false).build(), TaskStates.goal(task)))).toList();
  }

  /**
   * Whether both ask for the same tasks, with the same spec version and, for jobs, the same iteration, and both wait for other
   * services or neither does.
   */
  public static boolean asksTheSame(Service before, Service after) {
    Service one = EffectiveService.of(before);
    Service other = EffectiveService.of(after);
    return one.getWaitsForOthers() == other.getWaitsForOthers() && one.getSpecVersion().equals(other.getSpecVersion())
        && one.getSpec().equals(other.getSpec())
        && one.getJobStatus().getJobIteration().equals(other.getJobStatus().getJobIteration())
        && one.getRollout().equals(other.getRollout()) && TimeLimit.isExceeded(one) == TimeLimit.isExceeded(other);
  }

  /** Keeps the version of the service that a change of its spec ends. They belong into the unit of the change. */
  public static List<Unit.Write> history(Service before, Service after, StoreView view, Instant now) {
    return ServiceHistory.changed(before, after, view.get(Table.RESOURCE, before.getId()), now)
        .map(next -> Records.putting(view, Table.RESOURCE, next)).orElse(List.of());
  }

  /** Causes a conflict if the tasks that should run in the slot are not exactly these. */
  public static Unit.Write heldBy(Slot slot, Collection<Task> tasks) {
    String key = Index.slotKey(slot);
    Set<String> ids = tasks.stream().map(Task::getId).collect(Collectors.toUnmodifiableSet());
    return new Unit.Require("slot " + key + " is held by the tasks it was", head ->
        head.find(Index.TASK_BY_SLOT, key).stream().filter(TaskStates::wanted).map(Task::getId)
            .collect(Collectors.toSet()).equals(ids));
  }

  /** Causes a conflict if the slot has a task that should run. */
  public static Unit.Write free(Slot slot) {
    String key = Index.slotKey(slot);
    return new Unit.Require("slot " + key + " is free", head ->
        head.find(Index.TASK_BY_SLOT, key).stream().noneMatch(TaskStates::wanted));
  }
}

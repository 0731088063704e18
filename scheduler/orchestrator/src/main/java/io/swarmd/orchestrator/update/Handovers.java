package io.swarmd.orchestrator.update;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.orchestrator.restart.DelayedStart;
import io.swarmd.orchestrator.restart.DelayedStarts;
import io.swarmd.orchestrator.work.Landing;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TimedQueue;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.data.Homes;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a task whose start is due may start, or the task that it replaces has to stop first
 * (docs/reference/orchestration/services.md, 10.5). It goes by the tasks of the slot, so the rules also hold in a paused update
 * and under a new leader.
 */
public final class Handovers {

  /** The scheduler gives no reason while a task waits only for another one, which may be the old task. */
  private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(10);

  private record Waiting(String taskId, Instant placeBy) {}

  private final Worklist work;
  private final DelayedStarts starts;
  private final Map<Slot, Waiting> waiting = new HashMap<>();
  private final TimedQueue<Slot> timeouts = new TimedQueue<>();

  public Handovers(Worklist work, DelayedStarts starts) {
    this.work = work;
    this.starts = starts;
  }

  /** Whether a stop-first update prepares the new task while one of the old ones keeps running. */
  static boolean canPrepare(Task next, Collection<Task> old, StoreView view) {
    return old.stream().anyMatch(task -> TaskVerdict.asReported(task).runs() && !isExclusive(task)) && !isExclusive(next);
  }

  /** With two such tasks in a slot, the new one would get no node, or not the best one. */
  private static boolean isExclusive(Task task) {
    return task.getSpec().getPlacement().getMaxReplicas() > 0 || NodeLoss.of(task) == NodeLoss.AT_MOST_ONE
        || !RequestedVolume.of(task.getSpec()).isEmpty() || FixedAddresses.areSet(task.getServiceAnnotations());
  }

  /**
   * If the result is false, the slot is reconciled again when that may have changed. Proposes at most one unit.
   *
   * @param tasks all tasks of the slot
   */
  public boolean mayStart(Service service, Task next, Collection<Task> tasks, StoreView view, Instant now) {
    if (next.getDesiredState() != TaskState.READY) {
      return true;
    }
    boolean stopsFirst = UpdateRule.of(service).order() != UpdateOrder.START_FIRST;
    Optional<Task> old = tasks.stream().filter(task -> TaskVerdict.asReported(task).runs())
        .filter(task -> !task.getId().equals(next.getId())).findFirst();
    if (old.isEmpty()) {
      return !awaitStop(next, tasks, stopsFirst, view, now);
    }
    if (new TaskDrift(service, id -> view.get(Table.NODE, id)).dirty(next)) {
      launch(service, next, Writes.giveWay(List.of(next)));
      return false;
    }
    if (stopsFirst) {
      stopOldWhenPrepared(service, next, old.get(), now);
    }
    return !stopsFirst;
  }

  private void stopOldWhenPrepared(Service service, Task next, Task old, Instant now) {
    Instant placeBy = track(next, now).placeBy();
    boolean isBlocked = TaskStates.unassigned(next) && (!next.getStatus().getErr().isEmpty() || !now.isBefore(placeBy));
    if (isBlocked || next.getStatus().getState() == TaskState.READY) {
      List<Unit.Write> writes = new ArrayList<>(Writes.desire(List.of(old), TaskState.SHUTDOWN));
      writes.add(Writes.unchanged(next));
      launch(service, next, writes);
    }
  }

  private Waiting track(Task next, Instant now) {
    Slot slot = Slot.of(next);
    Waiting known = waiting.get(slot);
    if (known == null || !known.taskId().equals(next.getId())) {
      known = new Waiting(next.getId(), now.plus(PLACEMENT_TIMEOUT));
      waiting.put(slot, known);
      timeouts.add(slot, known.placeBy());
    }
    return known;
  }

  /** Delays the start if a task of the slot is still stopping, and returns whether it did. Writers are never given up on. */
  private boolean awaitStop(Task next, Collection<Task> tasks, boolean stopsFirst, StoreView view, Instant now) {
    Optional<Task> stopping = tasks.stream().filter(task -> isStopping(task, view)).findFirst();
    if (stopping.isEmpty()) {
      return false;
    }
    boolean waits = Homes.keepsData(next, view)
        || (stopsFirst && (!starts.hasGivenUp(next.getId()) || ServiceTraits.hasData(next, view)));
    if (waits) {
      starts.add(DelayedStart.of(next, Slot.of(next), Duration.ZERO, stopping, now), view);
    }
    return waits;
  }

  private static boolean isStopping(Task task, StoreView view) {
    return TaskStates.desired(task) >= TaskState.SHUTDOWN_VALUE && task.getStatus().getState() == TaskState.RUNNING
        && !TaskStates.stopped(task)
        && view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent();
  }

  private void launch(Service service, Task next, List<Unit.Write> changes) {
    List<Unit.Write> writes = new ArrayList<>(changes);
    writes.addFirst(Writes.asksTheSame(service));
    work.launch(Slot.of(next), writes, EnumSet.of(Reason.START), Landing.NOTHING);
  }

  /** Call this for every changed or deleted task. */
  public void taskChanged(Task task, boolean isDeleted) {
    Waiting known = waiting.isEmpty() ? null : waiting.get(Slot.of(task));
    if (known == null) {
      return;
    }
    work.want(Slot.of(task), Reason.START);
    if (known.taskId().equals(task.getId()) && (isDeleted || task.getDesiredState() != TaskState.READY)) {
      waiting.remove(Slot.of(task));
    }
  }

  public void advance(Instant now) {
    timeouts.take(now).stream().filter(waiting::containsKey).forEach(slot -> work.want(slot, Reason.START));
  }

  public Optional<Instant> nextDue() {
    return timeouts.next();
  }
}

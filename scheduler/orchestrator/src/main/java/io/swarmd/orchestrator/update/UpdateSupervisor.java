package io.swarmd.orchestrator.update;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.model.update.Survival;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.update.RollingUpdate.Stage;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TimedQueue;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.StoreView;
import io.swarmd.store.rules.ReadinessGate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Controls the updates, at most one for each service (orchestration sheet, section 10). It decides which slots are next; {@link
 * SlotUpdate} updates them and reports the result.
 */
public final class UpdateSupervisor {

  /** Long enough for a machine to restart. */
  private static final Duration LONGEST_STALL = Duration.ofMinutes(10);
  private static final Duration CONFIRMATION_INTERVAL = Duration.ofMillis(100);

  /** A task that an update waits for, and that reports an obstacle: no node, address, network, image or volume. */
  private record Stall(Task task, Instant until) {}

  private final Worklist work;
  private final Map<Slot, Stall> stalls = new HashMap<>();
  private final Map<String, RollingUpdate> updates = new HashMap<>();
  private final UpdateStatuses statuses;
  /** The slots of the tasks whose start or end an update waits for. */
  private final Map<String, Slot> tasks = new HashMap<>();
  /** When the delays of slots and the monitor times of services end. */
  private final TimedQueue<Slot> ends = new TimedQueue<>();

  /** The services whose update an earlier leader began, until they are first shown. */
  private final Set<String> inherited = new HashSet<>();

  public UpdateSupervisor(Worklist work) {
    this.work = work;
    this.statuses = new UpdateStatuses(work);
  }

  /** Call this for every service when a leader starts. */
  public void takeUp(Service service) {
    UpdateState state = service.getUpdateStatus().getState();
    if (state == UpdateState.UPDATING || state == UpdateState.ROLLBACK_STARTED) {
      inherited.add(service.getId());
    }
  }

  /**
   * Starts, continues or ends the update of a service, depending on its slots.
   *
   * @param slots the tasks that decide the state of each slot, in the order in which to update them
   */
  public void show(Service service, SequencedMap<Slot, List<Task>> slots, TaskDrift drift, StoreView view, Instant now) {
    String id = service.getId();
    boolean isInherited = inherited.remove(id);
    if (!service.getRollout().getTrial().getFailure().isEmpty()) {
      forget(id);
      return;
    }
    RollingUpdate running = updates.get(id);
    List<Slot> dirty = slots.entrySet().stream()
        .filter(entry -> drift.dirty(entry.getValue())).map(Map.Entry::getKey).toList();
    if (running != null && running.isCurrentFor(service)) {
      resume(service, running, dirty, now);
      return;
    }
    if (statuses.stopping(service)) {
      return;
    }
    forget(id);
    UpdateState state = service.getUpdateStatus().getState();
    // A trial is paused while it waits, but may get other canaries meanwhile.
    if (state == UpdateState.PAUSED && !service.getRollout().hasTrial() || state == UpdateState.ROLLBACK_PAUSED) {
      return;
    }
    List<Task> earlier = isInherited ? madeEarlier(service, slots.values(), drift) : List.of();
    List<Task> failing = dirty.isEmpty() ? List.of() : new FailingSlots(service, drift, view, now).tasks(slots.values());
    if (!earlier.isEmpty() || !failing.isEmpty()) {
      int updated = failing.isEmpty() ? earlier.size() : slots.size() - dirty.size();
      RollingUpdate update = begin(service, new RollingUpdate(service, dirty, updated, now));
      goOn(update, earlier, task -> hasReplacedAWorkingTask(task, drift, view), now);
      recheck(update, failing, now);
      takeTurns(update);
      if (update.exhausted()) {
        update.check();
        resume(service, update, dirty, now);
      }
      return;
    }
    if (dirty.isEmpty()) {
      if (state == UpdateState.UPDATING || state == UpdateState.ROLLBACK_STARTED) {
        statuses.want(service, new StatusChange.Complete(now));
      }
      return;
    }
    takeTurns(begin(service, new RollingUpdate(service, dirty, now)));
  }

  /** The tasks that the update made under an earlier leader, if their failures count. */
  private static List<Task> madeEarlier(Service service, Collection<List<Task>> slots, TaskDrift drift) {
    if (!service.hasUpdateStatus() || UpdateRule.of(service).watch().isZero()) {
      return List.of();
    }
    Instant start = WireTime.instant(service.getUpdateStatus().getStartedAt());
    return slots.stream().filter(slot -> !drift.dirty(slot)).flatMap(List::stream)
        .filter(task -> TaskStates.wanted(task) && !TaskStates.terminal(task) && !task.getWaitsForOthers())
        .filter(task -> !TaskTime.made(task).isBefore(start)).toList();
  }

  /** Whether the update stopped a task for this one. Others fill a new slot, or follow a task that failed or lost its node. */
  private static boolean hasReplacedAWorkingTask(Task task, TaskDrift drift, StoreView view) {
    return Slots.tasks(Slot.of(task), view).stream().filter(other -> TaskTime.made(other).isBefore(TaskTime.made(task)))
        .max(TaskTime.FIRST_MADE_FIRST).filter(drift::dirty)
        .filter(old -> !old.getNodeId().isEmpty() && !Slots.lostItsNode(old, view))
        .filter(old -> old.getStatus().getState() != TaskState.FAILED && old.getStatus().getState() != TaskState.REJECTED)
        // The task of a global service has its node even if that never took it.
        .filter(old -> old.getSlot() != 0 || old.getStatus().hasContainer()).isPresent();
  }

  /**
   * Monitors these tasks anew. Otherwise a change of the leader would let a broken version pass.
   *
   * @param needed whether the update waits for a task although no node takes it
   */
  private void goOn(RollingUpdate update, List<Task> earlier, Predicate<Task> needed, Instant now) {
    for (Task task : earlier) {
      boolean spare = TaskStates.observed(task) == TaskState.RUNNING_VALUE || !needed.test(task);
      made(update, Slot.of(task), new Stage.Awaiting(task.getId(), spare));
      update.tally().observe(task);
      if (TaskStates.observed(task) == TaskState.RUNNING_VALUE) {
        update.tally().startedEarlier(task.getId(), TaskTime.of(task).orElse(now), now);
      }
      if (TaskStates.observed(task) == TaskState.RUNNING_VALUE && !ReadinessGate.isPending(task) || spare && refused(task)) {
        update.done(Slot.of(task));
      }
      watchStall(update, Slot.of(task), task, now);
    }
  }

  /** Monitors the tasks of {@link FailingSlots} as if the update had created them. */
  private void recheck(RollingUpdate update, List<Task> failing, Instant now) {
    for (Task task : failing) {
      update.recheck(Slot.of(task));
      made(update, Slot.of(task), new Stage.Awaiting(task.getId(), true));
    }
    failing.forEach(task -> changed(task, TaskEnd.isFaultOfVersion(task), _ -> Optional.empty(), now));
  }

  private RollingUpdate begin(Service service, RollingUpdate update) {
    updates.put(service.getId(), update);
    if (!service.hasUpdateStatus()) {
      statuses.want(service, new StatusChange.Begin(update.startedAt()));
    }
    return update;
  }

  private void resume(Service service, RollingUpdate update, List<Slot> dirty, Instant now) {
    if (!service.hasUpdateStatus()) {
      // The same spec was submitted again, which removed the status.
      statuses.want(service, new StatusChange.Begin(update.startedAt()));
    }
    if (!service.getWaitsForOthers()) {
      update.takeHeld().forEach(slot -> work.want(slot, Reason.UPDATE));
    }
    boolean dirtyWhileWatched = !dirty.isEmpty() && update.watchedUntil().isPresent();
    if (update.stopped() || !update.checking() && !dirtyWhileWatched) {
      return;
    }
    if (dirty.isEmpty()) {
      Instant end = update.tally().watchedUntil(now);
      update.watchUntil(end);
      ends.add(Worklist.whole(service.getId()), end);
    } else {
      update.requeue(dirty);
      takeTurns(update);
    }
  }

  private void takeTurns(RollingUpdate update) {
    update.takeTurns().forEach(slot -> work.want(slot, Reason.UPDATE));
  }

  /** Whether an outdated task that was found outside of an update must be left to one, to keep what its configuration promises. */
  public boolean needsUpdate(Service service) {
    return isUnfinished(service) || UpdateRule.of(service).order() == UpdateOrder.START_FIRST;
  }

  /** Starts an update for such a task. An unfinished update checks all slots again before it completes. */
  public void requestUpdate(Service service) {
    if (!isUnfinished(service)) {
      work.wantService(service.getId());
    }
  }

  private boolean isUnfinished(Service service) {
    return updates.containsKey(service.getId()) || SpecChange.isUpdating(service);
  }

  /** Ends the update of a service that is deleted or has a new spec. */
  public void forget(String serviceId) {
    statuses.forget(serviceId);
    end(serviceId);
  }

  private void end(String serviceId) {
    if (updates.remove(serviceId) != null) {
      tasks.values().removeIf(slot -> slot.serviceId().equals(serviceId));
      stalls.keySet().removeIf(slot -> slot.serviceId().equals(serviceId));
    }
  }

  /** The update of the slot's service, if any. */
  Optional<RollingUpdate> updateOf(Slot slot) {
    return Optional.ofNullable(updates.get(slot.serviceId()));
  }

  /** The update created a replacement task. */
  void made(RollingUpdate update, Slot slot, Stage.Awaiting made) {
    if (updates.get(slot.serviceId()) != update) {
      return;
    }
    update.tally().made(made.taskId());
    tasks.put(made.taskId(), slot);
    update.enter(slot, made);
  }

  /**
   * The slot has a new task, which waits for other services.
   *
   * @param others the tasks that go on meanwhile; without any, the next slot follows at once
   */
  void hold(RollingUpdate update, Slot slot, List<Task> others) {
    if (updates.get(slot.serviceId()) != update) {
      return;
    }
    if (others.isEmpty()) {
      finish(update, slot);
    } else {
      update.enter(slot, new Stage.Held());
    }
  }

  /** The slot is updated. The next slot follows after the update delay. */
  void delayNext(RollingUpdate update, Slot slot, Instant now) {
    if (updates.get(slot.serviceId()) != update) {
      return;
    }
    if (!update.delayAfter(slot).isPositive()) {
      finish(update, slot);
      return;
    }
    Instant until = now.plus(update.delayAfter(slot));
    update.enter(slot, new Stage.Delayed(until));
    ends.add(slot, until);
  }

  /** The slot is updated. The next slot follows at once. */
  void finish(RollingUpdate update, Slot slot) {
    update.done(slot);
    takeTurns(update);
    if (!update.exhausted()) {
      return;
    }
    if (update.stopped()) {
      end(slot.serviceId());
    } else {
      update.check();
      work.wantService(slot.serviceId());
    }
  }

  /** Call this for a changed task. */
  public void taskChanged(Task task, StoreView view, Instant now) {
    if (!TaskStates.wanted(task)) {
      heldTaskEnded(task);
    }
    boolean atFault = TaskEnd.isFaultOfVersion(task) && !Slots.lostItsNode(task, view);
    changed(task, atFault, slot -> follower(slot, task, view), now).ifPresent(next -> taskChanged(next, view, now));
  }

  /**
   * @param atFault whether an end of the task counts as a failure of the new version
   * @param follower finds the replacement of the task
   * @return the replacement to check next
   */
  private Optional<Task> changed(Task task, boolean atFault, Function<Slot, Optional<Task>> follower, Instant now) {
    Slot slot = tasks.get(task.getId());
    if (slot == null) {
      return Optional.empty();
    }
    RollingUpdate update = updates.get(slot.serviceId());
    if (!TaskStates.wanted(task)) {
      Optional<Task> next = follower.apply(slot);
      giveUp(update, slot, task, next, now);
      return next;
    }
    update.tally().observe(task);
    boolean ended = TaskStates.terminal(task);
    if (ended && !atFault) {
      // It is about to be shut down and replaced.
      return Optional.empty();
    }
    if (ended) {
      countEnd(update, task, now);
    }
    boolean up = TaskStates.observed(task) >= TaskState.RUNNING_VALUE;
    if (up) {
      update.tally().started(task.getId(), now);
    }
    boolean isReady = up && !ReadinessGate.isPending(task);
    if (awaiting(update, slot, task.getId()).filter(stage -> isReady || stage.spare() && refused(task)).isPresent()) {
      cameUp(update, slot, task, now);
    }
    watchStall(update, slot, task, now);
    return Optional.empty();
  }

  private void watchStall(RollingUpdate update, Slot slot, Task task, Instant now) {
    Optional<Stall> known = Optional.ofNullable(stalls.get(slot)).filter(stall -> stall.task().getId().equals(task.getId()));
    boolean blocked = TaskStates.observed(task) < TaskState.RUNNING_VALUE && !task.getStatus().getErr().isEmpty();
    if (blocked && update.failsWhenStalled() && awaiting(update, slot, task.getId()).isPresent()) {
      stalls.put(slot, new Stall(task, known.map(Stall::until).orElse(now.plus(LONGEST_STALL))));
      if (known.isEmpty()) {
        ends.add(slot, now.plus(LONGEST_STALL));
      }
    } else if (known.isPresent()) {
      stalls.remove(slot);
    }
  }

  /** Whatever the failure ratio: going on would stop more tasks whose successors find no room. */
  private void failIfStalled(RollingUpdate update, Slot slot, Instant now) {
    Stall stall = stalls.get(slot);
    if (stall == null || stall.until().isAfter(now)) {
      return;
    }
    stalls.remove(slot);
    if (!update.stopped() && awaiting(update, slot, stall.task().getId()).isPresent()) {
      Task.Builder failed = stall.task().toBuilder();
      failed.getStatusBuilder().setErr(
          "not started for " + LONGEST_STALL.toMinutes() + " minutes: " + failed.getStatus().getErr());
      fail(update, failed.build());
    }
  }

  /** A task of the update has to stop, for example because its node is lost. The update continues with its replacement. */
  private void giveUp(RollingUpdate update, Slot slot, Task task, Optional<Task> next, Instant now) {
    tasks.remove(task.getId());
    update.tally().forget(task.getId());
    boolean awaited = awaiting(update, slot, task.getId()).isPresent();
    if (next.isPresent()) {
      tasks.put(next.get().getId(), slot);
      update.tally().made(next.get().getId());
      if (awaited) {
        update.enter(slot, new Stage.Awaiting(next.get().getId(), true));
      }
    } else if (awaited) {
      delayNext(update, slot, now);
    }
  }

  private static Optional<Task> follower(Slot slot, Task task, StoreView view) {
    return Slots.tasks(slot, view).stream()
        .filter(other -> TaskStates.wanted(other) && TaskTime.made(other).isAfter(TaskTime.made(task)))
        .max(TaskTime.FIRST_MADE_FIRST);
  }

  /** Whether the task's status says why it cannot be placed. */
  private static boolean refused(Task task) {
    return TaskStates.unassigned(task) && !task.getStatus().getErr().isEmpty();
  }

  /** Call this for a deleted task. The update no longer waits for it. */
  public void taskDeleted(Task task, Instant now) {
    heldTaskEnded(task);
    Slot slot = tasks.remove(task.getId());
    if (slot != null) {
      updates.get(slot.serviceId()).tally().forget(task.getId());
    }
    if (slot != null && awaiting(updates.get(slot.serviceId()), slot, task.getId()).isPresent()) {
      delayNext(updates.get(slot.serviceId()), slot, now);
    }
  }

  /** Looks at the slot again. Else the update would wait without a task that says what for, as after the removal of a node. */
  private void heldTaskEnded(Task task) {
    RollingUpdate update = task.getWaitsForOthers() ? updates.get(task.getServiceId()) : null;
    if (update != null && update.stage(Slot.of(task)).filter(Stage.Held.class::isInstance).isPresent()) {
      update.enter(Slot.of(task), new Stage.Due());
      work.want(Slot.of(task), Reason.UPDATE);
    }
  }

  private static Optional<Stage.Awaiting> awaiting(RollingUpdate update, Slot slot, String taskId) {
    return update.stage(slot).filter(Stage.Awaiting.class::isInstance).map(Stage.Awaiting.class::cast)
        .filter(stage -> stage.taskId().equals(taskId));
  }

  private void cameUp(RollingUpdate update, Slot slot, Task task, Instant now) {
    if (update.startsFirst() && TaskStates.observed(task) == TaskState.RUNNING_VALUE) {
      update.enter(slot, new Stage.StoppingOld(task.getId()));
      work.want(slot, Reason.UPDATE);
    } else {
      delayNext(update, slot, now);
    }
  }

  private void countEnd(RollingUpdate update, Task task, Instant now) {
    if (Completion.isFinal(task)) {
      tasks.remove(task.getId());
      update.tally().forget(task.getId());
      return;
    }
    update.failedIn(Slot.of(task));
    Instant end = update.tally().endOf(task, now);
    if (update.tally().hasOutlivedMonitor(task.getId(), end)) {
      // Its slot has not been counted, so its replacement is monitored once this task is shut down.
      return;
    }
    tasks.remove(task.getId());
    if (update.tally().ended(task.getId(), end) && !update.stopped()) {
      fail(update, task);
    }
  }

  private void fail(RollingUpdate update, Task task) {
    update.stop();
    statuses.want(task.getServiceId(), update, update.rule().failureAction() == FailureAction.ROLLBACK
        ? new StatusChange.RollBack(task) : new StatusChange.Pause(task));
    if (update.exhausted()) {
      end(task.getServiceId());
    }
  }

  /** Ends the delays and monitor times that are over. */
  public void advance(Instant now) {
    for (Slot slot : ends.take(now)) {
      RollingUpdate update = updates.get(slot.serviceId());
      if (update == null) {
        continue;
      }
      if (update.watchedUntil().filter(end -> !end.isAfter(now)).isPresent()) {
        completeIfConfirmed(slot.serviceId(), update, now);
      } else if (update.stage(slot).filter(stage -> over(stage, now)).isPresent()) {
        finish(update, slot);
      } else {
        failIfStalled(update, slot, now);
      }
    }
  }

  private void completeIfConfirmed(String serviceId, RollingUpdate update, Instant now) {
    if (update.tally().awaitsNodes() && now.isBefore(update.watchedUntil().orElseThrow().plus(Survival.CONFIRMATION_TIMEOUT))) {
      ends.add(Worklist.whole(serviceId), now.plus(CONFIRMATION_INTERVAL));
      return;
    }
    end(serviceId);
    statuses.want(serviceId, update, new StatusChange.Complete(now));
  }

  private static boolean over(Stage stage, Instant now) {
    return stage instanceof Stage.Delayed(Instant until) && !until.isAfter(now);
  }

  /** Writes the next pending update status of the service. */
  public void writeStatus(String serviceId, StoreView view, Instant now) {
    statuses.write(serviceId, view, now);
  }

  public Optional<Instant> nextDue() {
    return ends.next();
  }
}

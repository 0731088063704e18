package io.swarmd.orchestrator.update;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.restart.DelayedStart;
import io.swarmd.orchestrator.restart.DelayedStarts;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.update.RollingUpdate.Stage;
import io.swarmd.orchestrator.work.Landing;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.rules.ReadinessGate;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** Updates single slots (orchestration sheet, 10.2). */
public final class SlotUpdate {

  private final UpdateSupervisor supervisor;
  private final Worklist work;
  private final DelayedStarts starts;
  private final TaskMaker maker;
  /** Weak, so that it does not keep a removed service in memory. */
  private WeakReference<Comparison> last = new WeakReference<>(null);

  /** Compares tasks with their service. It is kept because preparing the comparison takes longer than comparing one task. */
  private static final class Comparison {

    private final Service service;
    private final TaskDrift drift;
    /** Set only during a comparison, because it would keep an old state in memory. */
    private StoreView view;

    Comparison(Service service) {
      this.service = service;
      this.drift = new TaskDrift(service, id -> view.get(Table.NODE, id));
    }

    UpdateStep step(List<Task> updatable, StoreView now) {
      view = now;
      try {
        return UpdateStep.of(updatable, drift);
      } finally {
        view = null;
      }
    }
  }

  public SlotUpdate(UpdateSupervisor supervisor, Worklist work, DelayedStarts starts, TaskMaker maker) {
    this.supervisor = supervisor;
    this.work = work;
    this.starts = starts;
    this.maker = maker;
  }

  /**
   * Runs the next step of the slot, if its service has an update and the slot is due.
   *
   * @param updatable the tasks that decide the state of the slot
   */
  public void step(Service service, Slot slot, List<Task> updatable, StoreView view, Instant now) {
    Optional<RollingUpdate> current = supervisor.updateOf(slot).filter(update -> update.isTo(service.getSpec()));
    if (current.isEmpty()) {
      return;
    }
    RollingUpdate update = current.get();
    switch (update.stage(slot).orElse(null)) {
      case Stage.Due turn -> begin(update, service, slot, updatable, view, now);
      case Stage.StoppingOld relieving -> stopOld(update, slot, updatable, relieving.taskId(), now);
      case null, default -> { }
    }
  }

  private void begin(RollingUpdate update, Service service, Slot slot, List<Task> updatable, StoreView view,
      Instant now) {
    Comparison comparison = last.get();
    if (comparison == null || comparison.service != service) {
      comparison = new Comparison(service);
      last = new WeakReference<>(comparison);
    }
    switch (comparison.step(updatable, view)) {
      case UpdateStep.Nothing nothing -> supervisor.finish(update, slot);
      case UpdateStep.Keep keep when isPreparing(update, slot, keep, view) || isStartingFirst(update, slot, keep, view) ->
          adopt(update, service, slot, keep, view, now);
      case UpdateStep.Keep keep -> keep(update, slot, keep, view, now);
      case UpdateStep.Hold hold -> hold(update, service, slot, hold, view, now);
      case UpdateStep.Replace replace ->
          replace(update, service, SlotVersions.of(service, updatable.getFirst()), slot, replace.old(), view, now);
    }
  }

  private static boolean preparesFirst(RollingUpdate update, Slot slot, Task next, List<Task> old, StoreView view) {
    // An update that tolerates the failure would otherwise never end.
    return !update.startsFirst() && !update.hasFailedIn(slot) && Handovers.canPrepare(next, old, view);
  }

  private static boolean isPreparing(RollingUpdate update, Slot slot, UpdateStep.Keep keep, StoreView view) {
    // A faulty node may run a task that it was to prepare. The update would find it up at once, and adopt it forever.
    boolean runs = keep.kept().getStatus().getState() == TaskState.RUNNING;
    return !runs && !UpdateStep.released(keep.kept()) && keep.others().size() == 1
        && preparesFirst(update, slot, keep.kept(), keep.others(), view);
  }

  /** A new leader or a retry finds a start-first update half done. The old task must go on until the new one runs. */
  private static boolean isStartingFirst(RollingUpdate update, Slot slot, UpdateStep.Keep keep, StoreView view) {
    Task next = keep.kept();
    boolean isStarting =
        UpdateStep.released(next) && (TaskStates.observed(next) < TaskState.RUNNING_VALUE || ReadinessGate.isPending(next));
    // An update that tolerates the failure would never end if it waited for each restart.
    boolean isRestarting = TaskStates.observed(next) != TaskState.RUNNING_VALUE && !update.hasFailedIn(slot)
        && !Completion.isFinal(next);
    return update.startsFirst() && (isStarting || isRestarting) && keep.others().size() == 1
        && TaskStates.observed(keep.others().getFirst()) == TaskState.RUNNING_VALUE
        && keep.younger(Slots.tasks(slot, view)).isEmpty();
  }

  /** Continues what an earlier update or leader began. A failure from that time does not count against this update. */
  private void adopt(RollingUpdate update, Service service, Slot slot, UpdateStep.Keep keep, StoreView view, Instant now) {
    Task next = keep.kept();
    if (TaskStates.terminal(next)) {
      replace(update, service, SlotVersions.of(service, next), slot, List.of(keep.others().getFirst(), next), view, now);
    } else {
      launched(update, slot, next, keep.others(), List.of(), UpdateStep.released(next), view, now, now);
    }
  }

  private void keep(RollingUpdate update, Slot slot, UpdateStep.Keep keep, StoreView before, Instant decided) {
    List<Unit.Write> writes = new ArrayList<>(Writes.desire(keep.older(), TaskState.SHUTDOWN));
    writes.addAll(Writes.giveWay(keep.younger(Slots.tasks(slot, before))));
    launch(slot, writes, (view, now) -> {
      keep.others().forEach(task -> starts.cancel(task.getId()));
      if (!UpdateStep.released(keep.kept())) {
        starts.add(start(keep.kept(), slot, keep.others(), decided), view);
      }
      supervisor.delayNext(update, slot, now);
    });
  }

  private void hold(RollingUpdate update, Service service, Slot slot, UpdateStep.Hold hold, StoreView view, Instant decided) {
    if (service.getWaitsForOthers()) {
      supervisor.hold(update, slot, hold.others());
      return;
    }
    // It may have been made for another order of the update.
    boolean beside = update.startsFirst() || UpdateStep.released(hold.held());
    Task task = hold.held().toBuilder().setWaitsForOthers(false).build();
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(Writes.asksTheSame(service));
    writes.add(new Unit.Update<>(Table.TASK, beside ? TaskStates.desire(task, TaskState.RUNNING) : task));
    List<Task> stopping = beside || preparesFirst(update, slot, task, hold.others(), view) ? List.of() : hold.others();
    writes.addAll(Writes.desire(stopping, TaskState.SHUTDOWN));
    launch(slot, writes, (committed, now) ->
        launched(update, slot, task, hold.others(), stopping, beside, committed, decided, now));
  }

  /** @param version what the slot is to run */
  private void replace(RollingUpdate update, Service service, Service version, Slot slot, List<Task> old, StoreView view,
      Instant decided) {
    // If it need not wait, it is created with the desired state RUNNING. A Docker Engine restarts the preparation when the task
    // changes meanwhile.
    TaskState desired = update.startsFirst() ? TaskState.RUNNING : TaskState.READY;
    Task task = update.monitored(maker.make(maker.template(version, view, decided), slot, desired));
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(Writes.asksTheSame(service));
    writes.add(Writes.heldBy(slot, old));
    writes.add(Writes.create(task));
    boolean oneStays = update.startsFirst() || task.getWaitsForOthers() || preparesFirst(update, slot, task, old, view);
    List<Task> stopping = oneStays ? superfluous(old) : old;
    writes.addAll(Writes.desire(stopping, TaskState.SHUTDOWN));
    launch(slot, writes, (committed, now) -> {
      if (task.getWaitsForOthers()) {
        stopping.forEach(stopped -> starts.cancel(stopped.getId()));
        supervisor.hold(update, slot, old.stream().filter(kept -> !stopping.contains(kept)).toList());
      } else {
        launched(update, slot, task, old, stopping, update.startsFirst(), committed, decided, now);
      }
    });
  }

  /**
   * The new task may start, or is about to once the old ones have stopped.
   *
   * @param beside whether it starts beside the old ones
   */
  private void launched(RollingUpdate update, Slot slot, Task task, List<Task> old, List<Task> stopping, boolean beside,
      StoreView committed, Instant decided, Instant now) {
    stopping.forEach(stopped -> starts.cancel(stopped.getId()));
    if (!beside) {
      starts.add(start(task, slot, stopping, decided), committed);
    }
    supervisor.made(update, slot, new Stage.Awaiting(task.getId(), vacant(slot, old)));
    committed.get(Table.TASK, task.getId()).ifPresent(stored -> supervisor.taskChanged(stored, committed, now));
  }

  /**
   * Whether this is the slot of a node that never took a task of the service, so the update loses nothing there. A node may
   * refuse such tasks for good, for example if it does not support their networks.
   */
  private static boolean vacant(Slot slot, List<Task> old) {
    return !slot.nodeId().isEmpty() && !old.isEmpty() && old.stream().allMatch(TaskStates::unassigned);
  }

  /**
   * The old tasks to stop at once. The new task runs or is prepared beside one old task, so that a slot never has more than
   * two. There are more when an update replaces another that was only half done.
   */
  private static List<Task> superfluous(List<Task> old) {
    Optional<Task> stays = old.stream().filter(task -> !TaskStates.terminal(task) && !task.getWaitsForOthers())
        .max(Comparator.comparing(TaskStates::observed).thenComparing(task -> !ReadinessGate.isClosed(task)));
    return old.stream().filter(task -> stays.filter(task::equals).isEmpty()).toList();
  }

  private void stopOld(RollingUpdate update, Slot slot, List<Task> updatable, String newTaskId, Instant now) {
    boolean runs = updatable.stream().anyMatch(task -> task.getId().equals(newTaskId) && !TaskStates.terminal(task));
    List<Task> old = updatable.stream().filter(task -> runs && !task.getId().equals(newTaskId)).toList();
    List<Unit.Write> writes = Writes.desire(old, TaskState.SHUTDOWN);
    if (writes.isEmpty()) {
      supervisor.delayNext(update, slot, now);
      return;
    }
    launch(slot, writes, (view, written) -> {
      old.forEach(task -> starts.cancel(task.getId()));
      supervisor.delayNext(update, slot, written);
    });
  }

  private static DelayedStart start(Task task, Slot slot, Collection<Task> stopping, Instant now) {
    return DelayedStart.of(task, slot, Duration.ZERO, stopping.stream().reduce((one, other) -> other), now);
  }

  private void launch(Slot slot, List<Unit.Write> writes, Landing landing) {
    work.launch(slot, writes, EnumSet.of(Reason.UPDATE), landing);
  }
}

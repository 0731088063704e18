package io.swarmd.orchestrator;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.global.NodePlan;
import io.swarmd.orchestrator.rebalance.Rebalancer;
import io.swarmd.orchestrator.restart.RestartPlan;
import io.swarmd.orchestrator.slot.SlotTasks;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.update.SlotUpdate;
import io.swarmd.orchestrator.update.UpdateSupervisor;
import io.swarmd.orchestrator.work.Landing;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.move.TaskMoves;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** Reconciles one slot at a time: reads its tasks, applies the rules, and proposes at most one unit. */
final class SlotReconciler {

  private final OrchestratorState state;
  private final TaskMaker maker;
  private final UpdateSupervisor updates;
  private final SlotUpdate slotUpdate;
  private final JobReconciler jobs;
  private final SlotRestart restart;
  private final Rebalancer rebalancer;
  private final LostSlots lost;

  SlotReconciler(OrchestratorState state, TaskMaker maker, UpdateSupervisor updates, JobReconciler jobs, SlotRestart restart,
      Rebalancer rebalancer, LostSlots lost) {
    this.state = state;
    this.maker = maker;
    this.updates = updates;
    this.slotUpdate = new SlotUpdate(updates, state.work(), state.starts(), maker);
    this.jobs = jobs;
    this.restart = restart;
    this.rebalancer = rebalancer;
    this.lost = lost;
  }

  /** Handles the reasons to check the slot in turn. Once a unit is in flight, the other reasons wait for its outcome. */
  void reconcile(Slot slot, StoreView view, Instant now) {
    for (Reason reason : state.work().reasons(slot)) {
      if (state.work().inFlight(slot)) {
        state.work().want(slot, reason);
      } else if (reason == Reason.STATUS) {
        updates.writeStatus(slot.serviceId(), view, now);
      } else {
        reconcile(slot, reason, view, now);
      }
    }
  }

  private void reconcile(Slot slot, Reason reason, StoreView view, Instant now) {
    Collection<Task> tasks = Slots.tasks(slot, view);
    Optional<Service> found = view.get(Table.SERVICE, slot.serviceId());
    if (found.isEmpty()) {
      lost.forget(slot);
      launch(slot, Writes.desire(tasks, TaskState.REMOVE), EnumSet.of(Reason.CHECK), Landing.NOTHING);
      return;
    }
    Service service = EffectiveService.of(found.get());
    lost.reconcile(service, slot, tasks, view);
    if (state.work().inFlight(slot)) {
      state.work().want(slot, reason);
      return;
    }
    if (reason == Reason.MOVE && slot.equals(Worklist.whole(service.getId()))
        || (reason == Reason.MOVE || reason == Reason.CHECK) && rebalancer.owns(service, tasks, view)) {
      rebalancer.look(service, slot, view, now);
      return;
    }
    if (reason == Reason.MOVE) {
      // Checks during a move went to the rebalancer. However the move has ended, the slot needs one now.
      reconcile(slot, Reason.CHECK, view, now);
      return;
    }
    if (reason == Reason.CHECK) {
      tasks.forEach(task -> state.starts().adopt(task, slot, now));
    }
    switch (ServiceMode.of(service)) {
      case REPLICATED, GLOBAL -> reconcileService(service, slot, reason, tasks, view, now);
      case REPLICATED_JOB, GLOBAL_JOB -> reconcileJob(service, slot, reason, tasks, view, now);
      case UNSET -> { }
    }
  }

  private void reconcileJob(Service job, Slot slot, Reason reason, Collection<Task> tasks, StoreView view, Instant now) {
    switch (reason) {
      case CHECK, NODE -> jobs.reconcileSlot(job, slot, tasks, view, now);
      case START -> release(slot, tasks);
      case UPDATE, MOVE, STATUS -> { }
    }
  }

  private void reconcileService(Service service, Slot slot, Reason reason, Collection<Task> tasks, StoreView view,
      Instant now) {
    switch (reason) {
      case CHECK -> restartFailed(service, slot, tasks, view, now);
      case START -> startDue(service, slot, tasks, view, now);
      case NODE -> {
        followNode(service, slot, tasks, view, now);
        if (!state.work().inFlight(slot)) {
          // Tasks that failed while the node could not hold tasks have not been restarted yet.
          restartFailed(service, slot, tasks, view, now);
        }
      }
      case UPDATE -> slotUpdate.step(service, slot, updatable(service, tasks), view, now);
      case MOVE, STATUS -> { }
    }
  }

  private void restartFailed(Service service, Slot slot, Collection<Task> tasks, StoreView view, Instant now) {
    boolean global = ServiceMode.of(service) == ServiceMode.GLOBAL;
    List<Task> failed = tasks.stream()
        .filter(task -> TaskStates.wanted(task) && !state.starts().waiting(task.getId()))
        .filter(task -> TaskStates.terminal(task) || !global && Slots.lostItsNode(task, view))
        .toList();
    if (failed.isEmpty()) {
      return;
    }
    List<Task> younger = younger(failed, tasks).stream()
        .filter(task -> !(service.getWaitsForOthers() && task.getWaitsForOthers())).toList();
    RestartPlan plan = younger.stream().anyMatch(TaskStates::wanted) ? new RestartPlan(failed, Optional.empty())
        : RestartPlan.of(failed, state.histories().of(slot), id -> node(id, service, view));
    if (!global) {
      restart(service, slot, plan, younger, view, now);
      return;
    }
    Optional<Node> node = node(slot.nodeId(), service, view).filter(NodeFitness::holdsGlobalTasks);
    if (node.isEmpty()) {
      return;
    }
    boolean comesBack = !NodeFitness.paused(node.get())
        && ServiceConstraints.of(SlotVersions.of(service, slot, 0).getSpec().getTask()).and(Teams.constraints(service, view))
            .met(node.get());
    restart(service, slot, comesBack ? plan : new RestartPlan(failed, Optional.empty()), younger, view, now);
  }

  /**
   * If the failed task gets no replacement, its result is final for the slot. Tasks that an update later created and stopped are
   * ignored.
   */
  private void restart(Service service, Slot slot, RestartPlan plan, List<Task> younger, StoreView view, Instant now) {
    boolean lastWord = plan.replacement().isEmpty() && younger.stream().noneMatch(TaskStates::wanted);
    restart.launch(service, slot, lastWord ? Writes.giveWay(younger) : List.of(), plan, view, now);
  }

  /**
   * The tasks that an update created in this slot after the failed ones. If one of them should run, no replacement is needed. A
   * prepared task is included regardless of its timestamp, as a clock may have been set back.
   */
  private static List<Task> younger(List<Task> failed, Collection<Task> tasks) {
    Instant made = failed.stream().map(TaskTime::made).max(Comparator.naturalOrder()).orElseThrow();
    return tasks.stream().filter(task -> TaskTime.made(task).isAfter(made)
        || task.getDesiredState() == TaskState.READY && !failed.contains(task)).toList();
  }

  private void startDue(Service service, Slot slot, Collection<Task> tasks, StoreView view, Instant now) {
    // An update that is about to adopt the new task would miss it once the old one has stopped.
    slotUpdate.step(service, slot, updatable(service, tasks), view, now);
    List<Task> allowed = new ArrayList<>();
    for (Task task : tasks) {
      if (state.starts().due(task.getId()) && !state.work().inFlight(slot)
          && state.handovers().mayStart(service, task, tasks, view, now)) {
        allowed.add(task);
      }
    }
    if (state.work().inFlight(slot)) {
      state.work().want(slot, Reason.START);
    } else {
      release(slot, allowed);
    }
  }

  private void release(Slot slot, Collection<Task> tasks) {
    List<Task> due = tasks.stream().filter(task -> state.starts().due(task.getId())).toList();
    List<Unit.Write> writes = Writes.start(due);
    Landing landing = (view, now) -> due.forEach(task -> state.starts().cancel(task.getId()));
    if (writes.isEmpty()) {
      due.forEach(task -> state.starts().cancel(task.getId()));
    }
    launch(slot, writes, EnumSet.of(Reason.START), landing);
  }

  private void followNode(Service service, Slot slot, Collection<Task> tasks, StoreView view, Instant now) {
    Service version = SlotVersions.of(service, slot, 0);
    Optional<Node> node = node(slot.nodeId(), service, view);
    TaskDrift drift = new TaskDrift(service, id -> view.get(Table.NODE, id));
    NodePlan plan = NodePlan.of(node, tasks,
        ServiceConstraints.of(version.getSpec().getTask()).and(Teams.constraints(service, view)),
        drift, service.getWaitsForOthers(), all -> updatable(service, all));
    if (node.filter(NodeFitness::holdsGlobalTasks).isPresent() && plan.stopsOutdatedTask(drift) && updates.needsUpdate(service)) {
      updates.requestUpdate(service);
      return;
    }
    List<Unit.Write> writes = new ArrayList<>(Writes.vacate(plan.shutDown(), view));
    plan.delete().stream().map(Writes::delete).forEach(writes::add);
    if (plan.create()) {
      writes.addFirst(Writes.asksTheSame(service));
      writes.add(Writes.free(slot));
      writes.add(Writes.create(maker.make(maker.template(version, view, now), slot, TaskState.RUNNING)));
    }
    launch(slot, writes, EnumSet.of(Reason.NODE), (committed, at) -> {
      plan.shutDown().forEach(task -> state.starts().cancel(task.getId()));
      // Tasks that failed earlier waited for this write.
      state.work().want(slot, Reason.CHECK);
    });
  }

  private static Optional<Node> node(String id, Service service, StoreView view) {
    return view.get(Table.NODE, id).map(node -> TaskMoves.effectiveNode(node, service, view));
  }

  /** The tasks that decide the state of their slot, see {@link SlotTasks#updatable}. */
  List<Task> updatable(Service service, Collection<Task> tasks) {
    return SlotTasks.updatable(tasks, service, task -> state.histories().of(Slot.of(task)).allowsRestartOf(task));
  }

  private void launch(Slot slot, List<Unit.Write> writes, EnumSet<Reason> again, Landing landing) {
    if (!writes.isEmpty()) {
      state.work().launch(slot, writes, again, landing);
    }
  }
}

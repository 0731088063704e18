package io.swarmd.orchestrator;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.Environment;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.rebalance.Rebalancer;
import io.swarmd.orchestrator.update.UpdateSupervisor;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.ObjectFailures;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control loop that creates tasks: for services and jobs, for tasks that ended, and for updates. It writes new tasks,
 * desired states and the update status of services. It never writes an observed state.
 *
 * <p>A change of a service reconciles all its tasks once; other changes affect single slots. Each slot has at most one unit in
 * flight.
 */
public final class TaskOrchestrator implements ControlLoop {

  private static final Logger log = LoggerFactory.getLogger(TaskOrchestrator.class);

  private final TaskMaker maker;
  private final ObjectFailures failures = new ObjectFailures();
  private OrchestratorState state;
  private UpdateSupervisor updates;
  private Rebalancer rebalancer;
  private ChangeRouter router;
  private SlotReconciler slots;
  private ServiceReconciler services;

  public TaskOrchestrator(Environment environment) {
    this.maker = new TaskMaker(environment);
    forget();
  }

  private void forget() {
    state = new OrchestratorState();
    updates = new UpdateSupervisor(state.work());
    rebalancer = new Rebalancer(state.work(), state.starts(), maker);
    LostSlots lost = new LostSlots(state);
    router = new ChangeRouter(state, updates, rebalancer, lost);
    SlotRestart restart = new SlotRestart(state, maker);
    JobReconciler jobs = new JobReconciler(state, maker, restart);
    slots = new SlotReconciler(state, maker, updates, jobs, restart, rebalancer, lost);
    services = new ServiceReconciler(state, maker, slots, updates, jobs, rebalancer);
  }

  @Override
  public String name() {
    return "task-orchestrator";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.TASK, Table.RESOURCE)
        .lookingUp(Table.CLUSTER, Table.EXTENSION, Table.NETWORK, Table.SECRET);
  }

  @Override
  public List<Unit> start(StoreView snapshot, Instant now) {
    forget();
    new TaskInit(state, rebalancer).takeUp(snapshot, now, failures);
    snapshot.all(Table.SERVICE).forEach(service -> failures.attempt(service.getId(), now, () -> updates.takeUp(service)));
    return work(snapshot, now);
  }

  @Override
  public List<Unit> onCommit(ChangeSet committed, Instant now) {
    committed.changes().forEach(change ->
        failures.attempt(change.id(), now, () -> router.route(change, committed.after(), now)));
    return work(committed.after(), now);
  }

  @Override
  public List<Unit> onTimer(StoreView snapshot, Instant now) {
    return work(snapshot, now);
  }

  @Override
  public List<Unit> onOutcome(Unit unit, Outcome outcome, StoreView snapshot, Instant now) {
    switch (outcome) {
      case Outcome.Committed committed -> state.work().land(unit.key()).written(snapshot, now);
      case Outcome.Refused refused -> {
        log.warn("a change of {} was rejected: {}", unit.key(), refused.text());
        retry(unit, now.plus(Worklist.REFUSED_RETRY_AFTER));
      }
      case Outcome.Conflict conflict -> retry(unit, now.plus(Worklist.RETRY_AFTER));
      case Outcome.Unknown unknown -> retry(unit, now.plus(Worklist.RETRY_AFTER));
    }
    return work(snapshot, now);
  }

  private void retry(Unit unit, Instant at) {
    state.work().failed(unit.key(), at);
  }

  /** Handles everything that is due. Slots come before services, so that restarts come before reconciling. */
  private List<Unit> work(StoreView view, Instant now) {
    Worklist work = state.work();
    work.retry(now);
    updates.advance(now);
    rebalancer.advance(now);
    rebalancer.advanceEvacuations(view, now);
    state.handovers().advance(now);
    for (Slot slot : state.starts().fallDue(now)) {
      work.want(slot, Reason.CHECK);
      work.want(slot, Reason.START);
    }
    while (reconcileNext(work, view, now)) {
      // Each call removes work from the list, so the loop ends.
    }
    work.goOn(view, now);
    return work.takeUnits();
  }

  private boolean reconcileNext(Worklist work, StoreView view, Instant now) {
    Optional<Slot> slot = work.nextSlot();
    if (slot.isPresent()) {
      failures.attempt(slot.get(), now, () -> slots.reconcile(slot.get(), view, now));
      return true;
    }
    Optional<String> service = work.nextService();
    service.ifPresent(id -> {
      failures.attempt(id, now, () -> services.reconcile(id, view, now));
      work.goOn(view, now);
      work.release(id);
    });
    return service.isPresent();
  }

  @Override
  public Optional<Instant> nextWake() {
    return ControlLoop.earlier(ControlLoop.earlier(state.work().nextRetry(), updates.nextDue()),
        ControlLoop.earlier(ControlLoop.earlier(state.starts().nextDue(), state.handovers().nextDue()), rebalancer.nextDue()));
  }

  /** Reads the existing tasks when a new leader starts (orchestration sheet, section 8), before all services are reconciled. */
  private static final class TaskInit {

    private final OrchestratorState state;

    private final Rebalancer rebalancer;

    TaskInit(OrchestratorState state, Rebalancer rebalancer) {
      this.state = state;
      this.rebalancer = rebalancer;
    }

    void takeUp(StoreView view, Instant now, ObjectFailures failures) {
      view.all(Table.NODE).forEach(node -> rebalancer.followEvacuation(node.getId(), view, now));
      for (Task task : view.all(Table.TASK)) {
        if (!task.getServiceId().isEmpty()) {
          failures.attempt(task.getServiceId(), now,
              () -> takeUp(task, view.get(Table.SERVICE, task.getServiceId()).map(EffectiveService::of), now));
        }
      }
      for (Service service : view.all(Table.SERVICE)) {
        failures.attempt(service.getId(), now, () -> takeUp(EffectiveService.of(service), view, now));
      }
    }

    private void takeUp(Service service, StoreView view, Instant now) {
      ServiceMode mode = ServiceMode.of(service);
      if (mode == ServiceMode.UNSET) {
        return;
      }
      state.histories().rebuild(service, view);
      state.work().wantService(service.getId());
      rebalancer.serviceChanged(service, true, now);
      if (mode.everyNode()) {
        state.globals().add(service.getId());
      }
    }

    private void takeUp(Task task, Optional<Service> service, Instant now) {
      ServiceMode mode = service.map(ServiceMode::of).orElse(ServiceMode.UNSET);
      Slot slot = Slot.of(task, mode);
      if (service.isEmpty() || TaskStates.lost(task)) {
        state.work().want(slot, Reason.CHECK);
        return;
      }
      if (mode == ServiceMode.UNSET) {
        return;
      }
      boolean mayHaveFailed = TaskStates.terminal(task) || !task.getNodeId().isEmpty();
      if (TaskStates.wanted(task) && !(mode.job() && TaskStates.completed(task)) && mayHaveFailed) {
        state.work().want(slot, Reason.CHECK);
      }
      if (task.hasMove()) {
        rebalancer.taskChanged(task, now);
      }
      boolean mayMove = task.hasMove() || ServiceOption.REBALANCE.isOn(service.get().getSpec());
      if (mayMove && TaskStates.desired(task) == TaskState.READY_VALUE) {
        // It may be moving here from another node. Checking its slot shows that.
        state.work().want(slot, Reason.CHECK);
      } else {
        state.starts().adopt(task, slot, now);
      }
    }
  }
}

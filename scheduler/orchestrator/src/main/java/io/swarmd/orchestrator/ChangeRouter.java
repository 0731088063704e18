package io.swarmd.orchestrator;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.defaults.SafeDefaults;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.data.StickyPlan;
import io.swarmd.orchestrator.rebalance.Rebalancer;
import io.swarmd.orchestrator.restart.DelayedStart;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.update.UpdateSupervisor;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.Teams;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.route.LastProxy;
import java.time.Instant;
import java.util.Optional;

/** Finds the slots and services that a committed change affects. A changed task affects only its own slot. */
final class ChangeRouter {

  private final OrchestratorState state;
  private final UpdateSupervisor updates;
  private final Rebalancer rebalancer;
  private final LostSlots lost;

  ChangeRouter(OrchestratorState state, UpdateSupervisor updates, Rebalancer rebalancer, LostSlots lost) {
    this.state = state;
    this.updates = updates;
    this.rebalancer = rebalancer;
    this.lost = lost;
  }

  void route(Change<?> change, StoreView after, Instant now) {
    switch (change.object()) {
      case Task task -> task(task, change, after, now);
      case Service service -> service(service, change, after, now);
      case Node node -> node(node, change, after, now);
      case Resource policy when Teams.changesPolicy(change) -> {
        // Teams may have other nodes now.
        state.globals().forEach(work()::wantService);
        rebalancer.policyChanged(now);
      }
      default -> { }
    }
  }

  private void task(Task task, Change<?> change, StoreView view, Instant now) {
    if (task.getServiceId().isEmpty()) {
      return;
    }
    if (task.hasJobIteration() && state.tallies().containsKey(task.getServiceId())) {
      state.tallies().get(task.getServiceId()).change(task.getSlot());
    }
    rebalancer.taskChanged(task, now);
    state.handovers().taskChanged(task, change instanceof Change.Deleted<?>);
    if (lost.concerns(task)) {
      work().want(Slot.of(task), Reason.CHECK);
    }
    if (TaskStates.wanted(task) && change.wasOrIs(Task.class, TaskStates::lost)) {
      // It got its slot back, and may have missed an update.
      work().wantService(task.getServiceId());
    }
    if (leftItsNode(task, change)) {
      rebalancer.roomFreed(task.getNodeId(), view, now);
    }
    if (change instanceof Change.Deleted<?>) {
      taskDeleted(task, view, now);
      return;
    }
    if (TaskStates.stopped(task)) {
      state.starts().taskStopped(task.getId());
    }
    if (change instanceof Change.Updated<?>) {
      updates.taskChanged(task, view, now);
    }
    boolean isNew = change instanceof Change.Created<?> || change instanceof Change.Updated<?> updated
        && updated.old() instanceof Task old && old.getWaitsForOthers() && !task.getWaitsForOthers();
    boolean prepared = isNew && TaskStates.desired(task) == TaskState.READY_VALUE;
    if (TaskStates.wanted(task) && (TaskStates.terminal(task) || prepared || Slots.lostItsNode(task, view))) {
      work().want(Slots.of(task, view), Reason.CHECK);
    }
    if (RouteProxy.isOpen(task)) {
      checkDrainedProxies(view);
    }
    if (StickyPlan.empties(task, change, view) || isStoppedByRestore(task, change, view)) {
      work().wantService(task.getServiceId());
    }
    boolean ended = TaskStates.terminal(task) || !TaskStates.wanted(task);
    if (task.hasJobIteration() && ended && Slots.mode(task, view) != ServiceMode.GLOBAL_JOB) {
      // The job may now start another task, or a service that has no schedule any more its own.
      work().wantService(task.getServiceId());
    }
  }

  /** A restore stops all tasks of its stack, and the scheduler holds their successors. */
  private static boolean isStoppedByRestore(Task task, Change<?> change, StoreView view) {
    return !TaskStates.wanted(task) && change.wasOrIs(Task.class, TaskStates::wanted)
        && VolumeRuns.ofStack(Stack.of(task.getServiceAnnotations()), view).stream().anyMatch(BackupOperations::holdsStack);
  }

  private static boolean leftItsNode(Task task, Change<?> change) {
    return change instanceof Change.Deleted<?> ? TaskStates.onAgent(task)
        : change instanceof Change.Updated<?> updated && updated.old() instanceof Task old && TaskStates.onAgent(old)
            && !TaskStates.onAgent(task);
  }

  private void taskDeleted(Task task, StoreView view, Instant now) {
    state.starts().cancel(task.getId());
    updates.taskDeleted(task, now);
    if (TaskStates.wanted(task)) {
      switch (Slots.mode(task, view)) {
        case REPLICATED, REPLICATED_JOB -> work().wantService(task.getServiceId());
        case GLOBAL_JOB -> work().want(Slots.of(task, view), Reason.NODE);
        case GLOBAL, UNSET -> { }
      }
    }
  }

  private void service(Service service, Change<?> change, StoreView view, Instant now) {
    String id = service.getId();
    if (change instanceof Change.Deleted<?>) {
      state.globals().remove(id);
      state.tallies().remove(id);
      state.histories().forget(id);
      updates.forget(id);
      rebalancer.forget(id);
      work().wantService(id);
      return;
    }
    ServiceMode mode = ServiceMode.of(EffectiveService.of(service));
    if (mode.everyNode()) {
      state.globals().add(id);
    }
    boolean specChanged = !(change instanceof Change.Updated<?> updated && updated.old() instanceof Service old
        && Writes.asksTheSame(old, service) && !startsRollback(old, service));
    rebalancer.serviceChanged(service, specChanged, now);
    if (specChanged && mode.job()) {
      // A new iteration: every slot has all its attempts again.
      state.histories().forget(id);
      state.tallies().remove(id);
    }
    if (specChanged) {
      work().wantService(id);
    }
    if (change.wasOrIs(Service.class, either -> !either.getSpecVersion().equals(service.getSpecVersion()))) {
      endBackoff(id, view, now);
    }
  }

  /** Whoever updates a service again may have fixed the cause of its crashes. */
  private void endBackoff(String serviceId, StoreView view, Instant now) {
    for (Task task : view.find(Index.TASK_BY_SERVICE, serviceId)) {
      if (SafeDefaults.backsOff(task) && state.starts().waiting(task.getId())) {
        state.starts().add(DelayedStart.of(task, Slots.of(task, view), RestartRule.DEFAULT_DELAY, Optional.empty(), now), view);
      }
    }
  }

  private void node(Node node, Change<?> change, StoreView view, Instant now) {
    if (change instanceof Change.Updated<?> updated && updated.old() instanceof Node old && sameForTasks(old, node)) {
      return;
    }
    rebalancer.nodeChanged(node.getId(), now);
    rebalancer.followEvacuation(node.getId(), view, now);
    boolean gone = change instanceof Change.Deleted<?>;
    if (gone) {
      state.histories().forgetNode(node.getId());
    }
    if (gone || NodeFitness.down(node)) {
      state.starts().nodeLost(node.getId());
    }
    if (gone || !NodeFitness.holdsGlobalTasks(node)) {
      view.find(Index.TASK_BY_NODE, node.getId()).stream().filter(TaskStates::wanted)
          .forEach(task -> work().want(Slots.of(task, view), Reason.CHECK));
    }
    if (change.wasOrIs(Node.class, either -> !NodeFitness.holdsGlobalTasks(either))) {
      view.find(Index.TASK_BY_NODE, node.getId()).stream().filter(TaskStates::lost)
          .forEach(task -> work().want(Slot.of(task), Reason.CHECK));
    }
    state.globals().forEach(serviceId -> work().want(Slot.onNode(serviceId, node.getId()), Reason.NODE));
    if (!NodeFitness.down(node) && change.wasOrIs(Node.class, either -> !NodeFitness.holdsGlobalTasks(either))) {
      checkDrainedProxies(view);
    }
  }

  /** Another proxy may serve now. */
  private void checkDrainedProxies(StoreView view) {
    LastProxy.onDrainedNodes(view).forEach(proxy -> work().want(Slot.of(proxy), Reason.NODE));
  }

  /** Whether nothing changed that decides which tasks the node may run. Certificate and manager status do not. */
  private static boolean sameForTasks(Node one, Node other) {
    return one.getSpec().equals(other.getSpec()) && one.getStatus().equals(other.getStatus())
        && one.getRole() == other.getRole() && one.getDescription().equals(other.getDescription());
  }

  private Worklist work() {
    return state.work();
  }

  /** A rollback to an equal spec changes no task, but has to be completed too. */
  private static boolean startsRollback(Service old, Service service) {
    return service.getUpdateStatus().getState() == UpdateState.ROLLBACK_STARTED
        && old.getUpdateStatus().getState() != UpdateState.ROLLBACK_STARTED;
  }
}

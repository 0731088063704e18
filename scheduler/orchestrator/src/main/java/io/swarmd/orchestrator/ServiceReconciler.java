package io.swarmd.orchestrator;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTemplate;
import io.swarmd.orchestrator.data.StickyPlan;
import io.swarmd.orchestrator.global.GlobalPlan;
import io.swarmd.orchestrator.rebalance.Rebalancer;
import io.swarmd.orchestrator.replicated.ReplicaSlot;
import io.swarmd.orchestrator.replicated.ReplicatedPlan;
import io.swarmd.orchestrator.rollout.TaskSetPlans;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.update.UpdateSupervisor;
import io.swarmd.orchestrator.work.Landing;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.data.Homes;
import io.swarmd.store.move.TaskMoves;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reconciles one service at a time: compares all its tasks with its spec and proposes a unit for each slot that has to change,
 * in bounded batches. Its update handles the other slots. Tasks of a deleted service are removed. Called only when no unit of
 * the service is in flight.
 */
final class ServiceReconciler {

  /** If the unit of a slot fails, the whole service is reconciled again. */
  private static final EnumSet<Reason> WHOLE_SERVICE = EnumSet.noneOf(Reason.class);

  private final OrchestratorState state;
  private final TaskMaker maker;
  private final SlotReconciler slots;
  private final UpdateSupervisor updates;
  private final JobReconciler jobs;
  private final Rebalancer rebalancer;

  ServiceReconciler(OrchestratorState state, TaskMaker maker, SlotReconciler slots, UpdateSupervisor updates, JobReconciler jobs,
      Rebalancer rebalancer) {
    this.state = state;
    this.maker = maker;
    this.slots = slots;
    this.updates = updates;
    this.jobs = jobs;
    this.rebalancer = rebalancer;
  }

  void reconcile(String serviceId, StoreView view, Instant now) {
    Collection<Task> tasks = view.find(Index.TASK_BY_SERVICE, serviceId);
    Optional<Service> service = view.get(Table.SERVICE, serviceId).map(EffectiveService::of);
    if (service.isEmpty()) {
      remove(serviceId, tasks.stream().map(Slot::of).collect(Collectors.toCollection(LinkedHashSet::new)));
      return;
    }
    releaseHeldTasks(service.get(), tasks);
    if (!ServiceMode.of(service.get()).job() && removeRuns(serviceId, tasks)) {
      return;
    }
    switch (ServiceMode.of(service.get())) {
      case REPLICATED -> replicated(service.get(), tasks, view, now);
      case GLOBAL -> global(service.get(), tasks, view, now);
      case REPLICATED_JOB, GLOBAL_JOB -> {
        // A service that gets a schedule may be in an update.
        updates.forget(serviceId);
        jobs.reconcile(service.get(), view, now);
      }
      case UNSET -> { }
    }
  }

  /** Starts the tasks that waited for dependencies, except those that an update created alongside an older task. */
  private void releaseHeldTasks(Service service, Collection<Task> tasks) {
    if (service.getWaitsForOthers()) {
      return;
    }
    LinkedHashSet<Slot> slots = tasks.stream().filter(task -> task.getWaitsForOthers() && TaskStates.wanted(task))
        .map(task -> Slot.of(task, ServiceMode.of(service))).collect(Collectors.toCollection(LinkedHashSet::new));
    state.work().launchAll(service.getId(), slots, (slot, view, now) -> {
      List<Task> wanted = Slots.tasks(slot, view).stream().filter(TaskStates::wanted).toList();
      List<Unit.Write> writes = new ArrayList<>(wanted.size() == 1 ? Writes.letGo(wanted) : List.of());
      if (!writes.isEmpty()) {
        writes.addFirst(Writes.asksTheSame(service));
      }
      return writes;
    });
  }

  /** Removes the tasks of past runs from a service that had a schedule. The service is then reconciled again. */
  private boolean removeRuns(String serviceId, Collection<Task> tasks) {
    LinkedHashSet<Slot> slots = tasks.stream().filter(ServiceReconciler::belongsToRun).map(Slot::of)
        .collect(Collectors.toCollection(LinkedHashSet::new));
    state.work().launchAll(serviceId, slots, (slot, view, now) -> Writes.desire(
        Slots.tasks(slot, view).stream().filter(ServiceReconciler::belongsToRun).toList(),
        TaskState.REMOVE));
    return !slots.isEmpty();
  }

  private static boolean belongsToRun(Task task) {
    return task.hasJobIteration() && !TaskStates.leaving(task);
  }

  private void remove(String serviceId, Collection<Slot> slots) {
    state.work().launchAll(serviceId, slots, (slot, view, now) -> Writes.desire(
        Slots.tasks(slot, view),
        TaskState.REMOVE));
  }

  private void replicated(Service service, Collection<Task> tasks, StoreView view, Instant now) {
    String id = service.getId();
    Map<Long, ReplicatedPlan> plans =
        TaskSetPlans.replicated(service, tasks, (replicas, ofSet) -> plan(service, replicas, ofSet, view));
    LinkedHashMap<Slot, List<Task>> kept = new LinkedHashMap<>();
    plans.forEach((set, plan) -> {
      fill(service, set, plan.create().stream().map(number -> Slot.numbered(id, number)).toList(), view, now);
      remove(id, plan.remove().keySet().stream().map(number -> Slot.numbered(id, number)).toList());
      for (ReplicaSlot slot : plan.keep()) {
        if (!rebalancer.owns(service, slot.updatable(), view)) {
          kept.put(Slot.numbered(id, slot.number()), slot.updatable());
        }
      }
    });
    updates.show(service, kept, drift(service, view), view, now);
  }

  private ReplicatedPlan plan(Service service, long replicas, Collection<Task> tasks, StoreView view) {
    List<Long> withData = Homes.slotsWithData(service, view);
    return Sticky.isOn(service.getSpec()) || !withData.isEmpty()
        ? StickyPlan.of(replicas, tasks, slot -> slots.updatable(service, slot), withData)
        : ReplicatedPlan.of(replicas, tasks, slot -> slots.updatable(service, slot));
  }

  private void global(Service service, Collection<Task> tasks, StoreView view, Instant now) {
    String id = service.getId();
    // Tasks on excluded nodes are shut down, like those on removed nodes.
    List<Node> nodes = view.all(Table.NODE).stream().filter(new ServiceConstraints(Teams.constraints(service, view))::met)
        .map(node -> TaskMoves.effectiveNode(node, service, view)).toList();
    GlobalPlan plan = TaskSetPlans.global(service, nodes, tasks, slot -> slots.updatable(service, slot));
    fill(service, 0, plan.create().stream().map(node -> Slot.onNode(id, node)).toList(), view, now);
    plan.shutDown().forEach((node, stopping) ->
        launch(Slot.onNode(id, node), Writes.vacate(stopping, view)));
    LinkedHashMap<Slot, List<Task>> kept = new LinkedHashMap<>();
    plan.update().forEach((node, standing) -> kept.put(Slot.onNode(id, node), standing));
    updates.show(service, kept, drift(service, view), view, now);
  }

  private void fill(Service service, long set, List<Slot> empty, StoreView view, Instant now) {
    if (empty.isEmpty()) {
      return;
    }
    // The slots of one set have two versions at most.
    Map<Boolean, TaskTemplate> templates = new HashMap<>();
    Function<Slot, TaskTemplate> template = slot -> templates.computeIfAbsent(SlotVersions.isNewest(service, slot, set),
        newest -> maker.template(SlotVersions.of(service, slot, set), view, now));
    Unit.Write asksTheSame = Writes.asksTheSame(service);
    state.work().launchAll(service.getId(), empty, (slot, later, at) -> List.of(asksTheSame, Writes.free(slot),
        Writes.create(maker.make(template.apply(slot), slot, TaskState.RUNNING))));
  }

  private void launch(Slot slot, List<Unit.Write> writes) {
    if (!writes.isEmpty()) {
      state.work().launch(slot, writes, WHOLE_SERVICE, Landing.NOTHING);
    }
  }

  private static TaskDrift drift(Service service, StoreView view) {
    return new TaskDrift(service, id -> view.get(Table.NODE, id));
  }
}

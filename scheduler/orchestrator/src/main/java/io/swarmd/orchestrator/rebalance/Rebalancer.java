package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.resource.Available;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.orchestrator.restart.DelayedStart;
import io.swarmd.orchestrator.restart.DelayedStarts;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.work.Landing;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.TimedQueue;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.home.Homes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves tasks of services with {@link ServiceOption#REBALANCE} to nodes that joined or came back. It follows the services'
 * update settings: parallelism, delay and order. The new task is created for a fixed node, and the old one keeps running until
 * the new one is ready. A node that refuses the new task is skipped until it changes or has free resources again.
 *
 * <p>Keeps one entry for each such service. Part of the {@link io.swarmd.orchestrator.TaskOrchestrator} loop.
 */
public final class Rebalancer {

  /** How long to wait after a change before tasks move, so that a node that leaves and returns soon causes no moves. */
  public static final Duration CALM = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(Rebalancer.class);
  private static final EnumSet<UpdateState> AT_WORK = EnumSet.of(UpdateState.UPDATING, UpdateState.PAUSED,
      UpdateState.ROLLBACK_STARTED, UpdateState.ROLLBACK_PAUSED);

  private final Worklist work;
  private final DelayedStarts starts;
  private final TaskMaker maker;
  /** The services with this option, each with the nodes that refused it. */
  private final Map<String, Set<String>> refusals = new HashMap<>();
  /** The services that found too few free resources on a node, by node. */
  private final Map<String, Set<String>> withoutRoom = new HashMap<>();
  /** When to check each service. */
  private final Map<String, Instant> due = new HashMap<>();
  private final TimedQueue<Slot> refusedMoves = new TimedQueue<>();

  public Rebalancer(Worklist work, DelayedStarts starts, TaskMaker maker) {
    this.work = work;
    this.starts = starts;
    this.maker = maker;
  }

  /** Call this for a new or changed service, and for every service when a leader starts. */
  public void serviceChanged(Service service, boolean specChanged, Instant now) {
    String id = service.getId();
    if (!asks(service)) {
      forget(id);
      return;
    }
    if (specChanged || !refusals.containsKey(id)) {
      refusals.put(id, new HashSet<>());
    }
    soon(id, now);
  }

  public void forget(String serviceId) {
    refusals.remove(serviceId);
    due.remove(serviceId);
  }

  public void nodeChanged(String nodeId, Instant now) {
    withoutRoom.remove(nodeId);
    refusals.forEach((serviceId, nodes) -> {
      nodes.remove(nodeId);
      soon(serviceId, now);
    });
  }

  public void policyChanged(Instant now) {
    refusals.forEach((serviceId, nodes) -> {
      nodes.clear();
      soon(serviceId, now);
    });
  }

  /** A task on the node has ended. Services that did not fit there are tried again if their reservations fit now. */
  public void roomFreed(String nodeId, StoreView view, Instant now) {
    Set<String> services = withoutRoom.get(nodeId);
    if (services == null) {
      return;
    }
    Available left = Available.of(view.get(Table.NODE, nodeId).orElseGet(Node::getDefaultInstance));
    for (Task task : view.find(Index.TASK_BY_NODE, nodeId)) {
      if (TaskStates.onAgent(task)) {
        left = left.minus(Available.reservedBy(task.getSpec()), task.getAssignedGenericResourcesList());
      }
    }
    for (String serviceId : List.copyOf(services)) {
      Optional<Service> service = view.get(Table.SERVICE, serviceId);
      Set<String> refused = refusals.get(serviceId);
      if (service.isEmpty() || refused == null) {
        services.remove(serviceId);
      } else if (left.covers(Available.reservedBy(service.get().getSpec().getTask()))) {
        services.remove(serviceId);
        refused.remove(nodeId);
        soon(serviceId, now);
      }
    }
    if (services.isEmpty()) {
      withoutRoom.remove(nodeId);
    }
  }

  public void taskChanged(Task task, Instant now) {
    if (refusals.containsKey(task.getServiceId())) {
      soon(task.getServiceId(), now);
      work.want(Slot.of(task), Reason.MOVE);
    }
  }

  private void soon(String serviceId, Instant now) {
    due.putIfAbsent(serviceId, now.plus(CALM));
  }

  private static boolean asks(Service service) {
    return ServiceMode.of(service) == ServiceMode.REPLICATED && ServiceOption.REBALANCE.isOn(service.getSpec())
        && !Sticky.isOn(service.getSpec());
  }

  /** Adds the services and slots that are due to the worklist. */
  public void advance(Instant now) {
    due.entrySet().removeIf(entry -> {
      boolean over = !entry.getValue().isAfter(now);
      if (over) {
        work.want(Worklist.whole(entry.getKey()), Reason.MOVE);
      }
      return over;
    });
    refusedMoves.take(now).forEach(slot -> work.want(slot, Reason.MOVE));
  }

  public Optional<Instant> nextDue() {
    Optional<Instant> look = due.isEmpty() ? Optional.empty() : due.values().stream().min(Comparator.naturalOrder());
    return ControlLoop.earlier(refusedMoves.next(), look);
  }

  /** Whether the slot is moving. In that case no other part restarts or updates its tasks. */
  public boolean owns(Service service, Collection<Task> slot, StoreView view) {
    return asks(service) && MovingSlot.of(slot, drift(service, view)).isPresent();
  }

  /** Checks the whole service if the slot is {@link Worklist#whole}, otherwise the move in the slot. */
  public void look(Service service, Slot slot, StoreView view, Instant now) {
    if (!asks(service)) {
      return;
    }
    if (slot.equals(Worklist.whole(service.getId()))) {
      begin(service, view, now);
    } else {
      Collection<Task> tasks = Slots.tasks(slot, view);
      MovingSlot.of(tasks, drift(service, view)).ifPresent(moving -> step(service, slot, moving, view, now));
    }
  }

  private void begin(Service service, StoreView view, Instant now) {
    if (AT_WORK.contains(service.getUpdateStatus().getState()) || SlotVersions.differ(service)
        || view.find(Index.TASK_BY_SERVICE, service.getId()).stream().anyMatch(task -> !Homes.of(task, view).isEmpty())) {
      return;
    }
    Set<String> refused = refusals.getOrDefault(service.getId(), Set.of());
    RebalancePlan plan = RebalancePlan.of(service, view.find(Index.TASK_BY_SERVICE, service.getId()),
        view.all(Table.NODE), drift(service, view),
        NodeRules.canRun(service, Teams.of(service, view))
            .and(node -> !refused.contains(node.getId()) && !NodeConditions.isAvoided(node)));
    for (RebalancePlan.Move move : plan.moves()) {
      if (!work.inFlight(Slot.of(move.old())) && move.old().getTaskSet() == service.getRollout().getServingSet()) {
        begin(service, move, view, now);
      }
    }
  }

  private void begin(Service service, RebalancePlan.Move move, StoreView view, Instant now) {
    Slot slot = Slot.of(move.old());
    TaskState desired = startsFirst(service) ? TaskState.RUNNING : TaskState.READY;
    Task newcomer = maker.make(maker.template(service, view, now), slot, desired).toBuilder()
        .setNodeId(move.target()).build();
    log.info("rebalancing service {}: slot {} moves from node {} to node {}",
        service.getSpec().getAnnotations().getName(), slot.number(), name(move.old().getNodeId(), view),
        name(move.target(), view));
    launch(slot, List.of(Writes.asksTheSame(service), Writes.unchanged(move.old()), Writes.create(newcomer)),
        Landing.NOTHING);
  }

  private void step(Service service, Slot slot, MovingSlot moving, StoreView view, Instant now) {
    switch (MoveStep.of(moving, UpdateRule.of(service).order(), id -> view.get(Table.NODE, id), now)) {
      case WAIT -> {
        if (moving.refused() && !moving.shouldGiveUp(now)) {
          refusedMoves.add(slot, moving.givesUpAt());
        }
      }
      case TAKE_OVER -> launch(slot, Writes.desire(List.of(moving.old()), TaskState.SHUTDOWN), (committed, at) -> {
        starts.cancel(moving.old().getId());
        if (moving.newcomer().getDesiredState() == TaskState.READY) {
          starts.add(DelayedStart.of(moving.newcomer(), slot, Duration.ZERO, Optional.of(moving.old()), at), committed);
        }
        restAfterMove(service, at);
      });
      case STAND_IN -> {
        List<Unit.Write> writes = new ArrayList<>(Writes.desire(List.of(moving.old()), TaskState.SHUTDOWN));
        writes.addAll(Writes.desire(List.of(moving.newcomer()), TaskState.RUNNING));
        launch(slot, writes, (committed, at) -> starts.cancel(moving.newcomer().getId()));
      }
      case GIVE_UP -> giveUp(service, slot, moving, view);
    }
  }

  private static String name(String nodeId, StoreView view) {
    return NodeName.of(view.get(Table.NODE, nodeId), nodeId);
  }

  private void giveUp(Service service, Slot slot, MovingSlot moving, StoreView view) {
    Task newcomer = moving.newcomer();
    log.info("service {}: node {} does not take slot {}, which stays where it is: {}",
        service.getSpec().getAnnotations().getName(), name(newcomer.getNodeId(), view), slot.number(),
        newcomer.getStatus().getErr());
    Set<String> refused = refusals.get(service.getId());
    // A move also ends when the old task is lost. That says nothing about the new node.
    boolean nodeRefused = moving.refused() || TaskStates.terminal(newcomer);
    if (refused != null && nodeRefused && !NodeFitness.losesTasks(view.get(Table.NODE, newcomer.getNodeId()))) {
      refused.add(newcomer.getNodeId());
      if (TaskStates.unassigned(newcomer)) {
        withoutRoom.computeIfAbsent(newcomer.getNodeId(), node -> new HashSet<>()).add(service.getId());
      }
    }
    TaskState leaves = TaskStates.unassigned(newcomer) ? TaskState.REMOVE : TaskState.SHUTDOWN;
    launch(slot, Writes.desire(List.of(newcomer), leaves), (committed, at) -> {
      starts.cancel(newcomer.getId());
      work.want(slot, Reason.CHECK);
      restAfterMove(service, at);
    });
  }

  /** The next move waits for the update delay of the service. */
  private void restAfterMove(Service service, Instant now) {
    Duration delay = UpdateRule.of(service).delay();
    due.put(service.getId(), now.plus(delay.compareTo(CALM) > 0 ? delay : CALM));
  }

  private void launch(Slot slot, List<Unit.Write> writes, Landing landing) {
    if (!writes.isEmpty()) {
      work.launch(slot, writes, EnumSet.of(Reason.MOVE), landing);
    }
  }

  private static boolean startsFirst(Service service) {
    return UpdateRule.of(service).order() == UpdateOrder.START_FIRST;
  }

  private static TaskDrift drift(Service service, StoreView view) {
    return new TaskDrift(service, id -> view.get(Table.NODE, id));
  }

  /** The next step for a slot that moves. */
  enum MoveStep {
    /** Wait for the new task. */
    WAIT,
    /** The new task is ready: stop the old one, then start the new one. */
    TAKE_OVER,
    /** The old task is lost: start the new one at once. */
    STAND_IN,
    /** The new task did not start: remove it and keep the old one. */
    GIVE_UP;

    /**
     * @param order the update order of the service: with stop-first the new task must be prepared before the old one stops,
     *     with start-first it must run
     * @param nodes finds a node by its id
     */
    static MoveStep of(MovingSlot moving, UpdateOrder order, Function<String, Optional<Node>> nodes, Instant now) {
      Task newcomer = moving.newcomer();
      if (TaskStates.terminal(newcomer) || NodeFitness.losesTasks(nodes.apply(newcomer.getNodeId()))) {
        return GIVE_UP;
      }
      Task old = moving.old();
      if (TaskStates.terminal(old)
          || !old.getNodeId().isEmpty() && NodeFitness.losesTasks(nodes.apply(old.getNodeId()))) {
        // A task that its node has not taken might wait for it for ever. The restart makes one that may go anywhere.
        return TaskStates.unassigned(newcomer) ? GIVE_UP : STAND_IN;
      }
      if (TaskStates.unassigned(newcomer)) {
        return moving.refused() && moving.shouldGiveUp(now) ? GIVE_UP : WAIT;
      }
      // A task created to wait for the old one is only prepared, even if the order has changed since.
      boolean comesUp = order == UpdateOrder.START_FIRST && TaskStates.desired(newcomer) >= TaskState.RUNNING_VALUE;
      int enough = comesUp ? TaskState.RUNNING_VALUE : TaskState.READY_VALUE;
      return TaskStates.observed(newcomer) >= enough ? TAKE_OVER : WAIT;
    }
  }
}

package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.resource.Available;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.orchestrator.restart.DelayedStarts;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.data.Homes;
import io.swarmd.store.move.TaskMoves;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Moves running tasks: off evacuated nodes, and to nodes that joined or came back, for services with
 * {@link ServiceOption#REBALANCE} or {@link Spreading}. It follows the services' update settings: parallelism, delay and order. A
 * node that refuses a new task is skipped until it changes or has free resources again.
 *
 * <p>Keeps one entry for each such service. Part of the {@link io.swarmd.orchestrator.TaskOrchestrator} loop.
 */
public final class Rebalancer {

  /** How long to wait after a change before tasks move, so that a node that leaves and returns soon causes no moves. */
  public static final Duration CALM = Duration.ofSeconds(5);

  private static final EnumSet<UpdateState> AT_WORK = EnumSet.of(UpdateState.UPDATING, UpdateState.PAUSED,
      UpdateState.ROLLBACK_STARTED, UpdateState.ROLLBACK_PAUSED);

  private final Worklist work;
  private final SlotMover mover;
  private final Evacuator evacuator;
  /** The services that may have to spread. */
  private final Set<String> candidates = new HashSet<>();
  /** The services to balance, each with the nodes that refused it. */
  private final Map<String, Set<String>> refusals = new HashMap<>();
  /** The services that found too few free resources on a node, by node. */
  private final Map<String, Set<String>> withoutRoom = new HashMap<>();
  /** When to check each service. */
  private final Map<String, Instant> due = new HashMap<>();

  public Rebalancer(Worklist work, DelayedStarts starts, TaskMaker maker) {
    this.work = work;
    this.mover = new SlotMover(work, starts, maker, new MoveEnds());
    this.evacuator = new Evacuator(work, mover);
  }

  /** Call this for a new or changed service, and for every service when a leader starts. */
  public void serviceChanged(Service service, boolean specChanged, Instant now) {
    String id = service.getId();
    mover.check(id);
    if (!asks(service)) {
      if (specChanged) {
        stopBalancing(id);
      }
      if (candidates.contains(id) || (specChanged && Spreading.mayApply(service))) {
        candidates.add(id);
        soon(id, now);
      }
      return;
    }
    if (specChanged || !refusals.containsKey(id)) {
      refusals.put(id, new HashSet<>());
    }
    soon(id, now);
  }

  public void forget(String serviceId) {
    mover.forget(serviceId);
    stopBalancing(serviceId);
  }

  private void stopBalancing(String serviceId) {
    candidates.remove(serviceId);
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

  /** Call this for a changed or removed node, and for every node when a leader starts. */
  public void followEvacuation(String nodeId, StoreView view, Instant now) {
    evacuator.nodeChanged(nodeId, view, now);
    mover.checkAll(view);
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
    mover.taskChanged(task);
    if (candidates.contains(task.getServiceId())) {
      soon(task.getServiceId(), now);
    }
    if (refusals.containsKey(task.getServiceId())) {
      soon(task.getServiceId(), now);
      work.want(Slot.of(task), Reason.MOVE);
    }
  }

  private void soon(String serviceId, Instant now) {
    due.putIfAbsent(serviceId, now.plus(CALM));
  }

  static boolean asks(Service service) {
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
    mover.advance(now);
  }

  /** Adds the services with tasks on evacuated nodes to the worklist. */
  public void advanceEvacuations(StoreView view, Instant now) {
    evacuator.advance(view, now);
  }

  public Optional<Instant> nextDue() {
    Optional<Instant> look = due.isEmpty() ? Optional.empty() : due.values().stream().min(Comparator.naturalOrder());
    return ControlLoop.earlier(ControlLoop.earlier(mover.nextDue(), evacuator.nextDue()), look);
  }

  /** Whether the slot is moving. In that case no other part restarts or updates its tasks. */
  public boolean owns(Service service, Collection<Task> slot, StoreView view) {
    return SlotMover.find(service, slot, view).isPresent();
  }

  /** Checks the whole service if the slot is {@link Worklist#whole}, otherwise the move in the slot. */
  public void look(Service service, Slot slot, StoreView view, Instant now) {
    if (!slot.equals(Worklist.whole(service.getId()))) {
      SlotMover.find(service, Slots.tasks(slot, view), view).ifPresent(moving -> mover.step(service, slot, moving, view, now));
    } else if (evacuator.isActive()) {
      evacuator.begin(service, view, now);
      if (asks(service) || candidates.contains(service.getId())) {
        soon(service.getId(), now);
      }
    } else if (asks(service)) {
      moves(service, _ -> true, view).forEach(move -> mover.begin(service, move.old(), move.target(), view, now));
    } else if (candidates.contains(service.getId())) {
      spread(service, view, now);
    }
  }

  private void spread(Service service, StoreView view, Instant now) {
    if (!Spreading.applies(service, view)) {
      refusals.remove(service.getId());
      return;
    }
    refusals.putIfAbsent(service.getId(), new HashSet<>());
    for (RebalancePlan.Move move : moves(service, Spreading::switchesTraffic, view)) {
      Step step = TaskMoves.firstStep(service, view.get(Table.NODE, move.old().getNodeId()).orElseThrow(), view);
      mover.beginRecorded(service, move.old(), move.target(), step, view, now);
    }
  }

  private List<RebalancePlan.Move> moves(Service service, Predicate<Node> allowed, StoreView view) {
    Collection<Task> tasks = view.find(Index.TASK_BY_SERVICE, service.getId());
    if (AT_WORK.contains(service.getUpdateStatus().getState()) || SlotVersions.differ(service)
        || tasks.stream().anyMatch(task -> !Homes.of(task, view).isEmpty())) {
      return List.of();
    }
    Set<String> refused = refusals.getOrDefault(service.getId(), Set.of());
    Predicate<Node> open = allowed.and(NodeRules.canRun(service, Teams.of(service, view)))
        .and(node -> !refused.contains(node.getId()) && !NodeConditions.isAvoided(node));
    return RebalancePlan.of(service, tasks, view.all(Table.NODE), SlotMover.drift(service, view), open).moves().stream()
        .filter(move -> !work.inFlight(Slot.of(move.old())) && move.old().getTaskSet() == service.getRollout().getServingSet())
        .toList();
  }

  private final class MoveEnds implements SlotMover.Listener {

    /** The next move waits for the update delay of the service. */
    @Override
    public void moved(Service service, Instant now) {
      Duration delay = UpdateRule.of(service).delay();
      due.put(service.getId(), now.plus(delay.compareTo(CALM) > 0 ? delay : CALM));
      evacuator.delay(service.getId(), now.plus(delay));
    }

    @Override
    public void gaveUp(Service service, MovingSlot moving, StoreView view, Instant now) {
      moved(service, now);
      evacuator.delay(service.getId(), moving.hasFailed() ? now.plus(CALM) : now);
      Task newcomer = moving.newcomer();
      if (newcomer.getMove().getSpreads() && newcomer.getMove().getStep() == Step.STOP_FIRST) {
        stopBalancing(service.getId());
      }
      Set<String> refused = refusals.get(service.getId());
      // A move also ends when the old task is lost. That says nothing about the new node.
      boolean nodeRefused = moving.refused() || moving.hasFailed();
      if (refused != null && nodeRefused && !NodeFitness.losesTasks(view.get(Table.NODE, newcomer.getNodeId()))) {
        refused.add(newcomer.getNodeId());
        if (TaskStates.unassigned(newcomer)) {
          withoutRoom.computeIfAbsent(newcomer.getNodeId(), node -> new HashSet<>()).add(service.getId());
        }
      }
    }
  }
}

package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.TaskMove;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTemplate;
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
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.ordered.Multimaps;
import io.swarmd.store.rules.ReadinessGate;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves single slots to other nodes: creates the new task, and stops the old one when that is ready. */
final class SlotMover {

  private static final Logger log = LoggerFactory.getLogger(SlotMover.class);
  private static final Duration REFUSAL_CHECK_INTERVAL = Duration.ofMillis(500);

  /** Learns how moves end. */
  interface Listener {

    void moved(Service service, Instant now);

    void gaveUp(Service service, MovingSlot moving, StoreView view, Instant now);
  }

  private final Worklist work;
  private final DelayedStarts starts;
  private final TaskMaker maker;
  private final Listener listener;
  private final TimedQueue<Slot> refusedMoves = new TimedQueue<>();
  private final Set<Slot> queued = new HashSet<>();
  /** By service, the slots with a recorded move, until their new task runs alone. May hold finished ones. */
  private final Map<String, Set<Slot>> recorded = new TreeMap<>();

  SlotMover(Worklist work, DelayedStarts starts, TaskMaker maker, Listener listener) {
    this.work = work;
    this.starts = starts;
    this.maker = maker;
    this.listener = listener;
  }

  static TaskDrift drift(Service service, StoreView view) {
    return new TaskDrift(service, id -> view.get(Table.NODE, id));
  }

  /** An update takes over outdated tasks. While it is paused after a failure, they move as they are, since they work. */
  static boolean mayMove(Service service, Task task, StoreView view) {
    UpdateState state = service.getUpdateStatus().getState();
    boolean hasFailed = (state == UpdateState.PAUSED || state == UpdateState.ROLLBACK_PAUSED) && !service.getRollout().hasTrial();
    return hasFailed || !drift(service, view).dirty(task);
  }

  /** @param slot all tasks of the slot */
  static Optional<MovingSlot> find(Service service, Collection<Task> slot, StoreView view) {
    return MovingSlot.recorded(slot).filter(_ -> ServiceMode.of(service) == ServiceMode.REPLICATED)
        .filter(moving -> mayMove(service, moving.old(), view) && mayMove(service, moving.newcomer(), view))
        .or(() -> Rebalancer.asks(service) ? MovingSlot.of(slot, drift(service, view)) : Optional.empty());
  }

  void taskChanged(Task task) {
    if (task.hasMove() && TaskStates.wanted(task)) {
      track(Slot.of(task));
    }
    if (!recorded.isEmpty() && recorded.getOrDefault(task.getServiceId(), Set.of()).contains(Slot.of(task))) {
      work.want(Slot.of(task), Reason.MOVE);
    }
  }

  private void track(Slot slot) {
    recorded.computeIfAbsent(slot.serviceId(), _ -> new LinkedHashSet<>()).add(slot);
  }

  void checkAll(StoreView view) {
    for (String serviceId : List.copyOf(recorded.keySet())) {
      dropFinished(serviceId, view);
      check(serviceId);
    }
  }

  void check(String serviceId) {
    recorded.getOrDefault(serviceId, Set.of()).forEach(slot -> work.want(slot, Reason.MOVE));
  }

  void forget(String serviceId) {
    recorded.remove(serviceId);
  }

  /** The slots that count against the service's parallelism. */
  Set<Slot> inProgress(String serviceId, StoreView view) {
    dropFinished(serviceId, view);
    return Set.copyOf(recorded.getOrDefault(serviceId, Set.of()));
  }

  private void dropFinished(String serviceId, StoreView view) {
    List.copyOf(recorded.getOrDefault(serviceId, Set.of())).stream()
        .filter(slot -> !work.inFlight(slot) && !isInProgress(Slots.tasks(slot, view)))
        .forEach(slot -> Multimaps.remove(recorded, serviceId, slot));
  }

  private static boolean isInProgress(Collection<Task> slot) {
    return MovingSlot.recorded(slot).isPresent() || slot.stream().anyMatch(task -> task.hasMove() && isStarting(task));
  }

  private static boolean isStarting(Task task) {
    return (TaskStates.onAgent(task) && TaskVerdict.asReported(task) == TaskVerdict.STARTING) || ReadinessGate.isPending(task);
  }

  void advance(Instant now) {
    for (Slot slot : refusedMoves.take(now)) {
      queued.remove(slot);
      work.want(slot, Reason.MOVE);
    }
  }

  Optional<Instant> nextDue() {
    return refusedMoves.next();
  }

  /** Begins a move for the rebalance label. */
  void begin(Service service, Task old, String target, StoreView view, Instant now) {
    boolean startsFirst = UpdateRule.of(service).order() == UpdateOrder.START_FIRST;
    create(service, old, replacement(service, old, startsFirst, view, now).setNodeId(target).build(), view);
  }

  /** @param target the node to which replicas spread; empty in an evacuation, where the scheduler chooses */
  void beginRecorded(Service service, Task old, String target, Step step, StoreView view, Instant now) {
    TaskMove.Builder move = TaskMove.newBuilder().setOldTaskId(old.getId()).setStep(step).setSpreads(!target.isEmpty());
    Task newcomer = replacement(service, old, step == Step.VERIFYING, view, now).setNodeId(target).setMove(move).build();
    create(service, old, newcomer, view);
    track(Slot.of(old));
  }

  private Task.Builder replacement(Service service, Task old, boolean startsFirst, StoreView view, Instant now) {
    TaskTemplate template = service.getWaitsForOthers() || drift(service, view).dirty(old) ? maker.again(service, old, view, now)
        : maker.template(SlotVersions.of(service, old), view, now);
    return maker.make(template, Slot.of(old), startsFirst ? TaskState.RUNNING : TaskState.READY).toBuilder();
  }

  private void create(Service service, Task old, Task newcomer, StoreView view) {
    Slot slot = Slot.of(old);
    log.info("service {}: slot {} moves from node {} to {}", Table.SERVICE.objectName(service), slot.number(),
        name(old.getNodeId(), view), newcomer.getNodeId().isEmpty() ? "another" : "node " + name(newcomer.getNodeId(), view));
    launch(slot, List.of(Writes.asksTheSame(service), Writes.unchanged(old), Writes.heldBy(slot, List.of(old)),
        Writes.create(newcomer)), Landing.NOTHING);
  }

  void step(Service service, Slot slot, MovingSlot moving, StoreView view, Instant now) {
    MoveStep next = moving.isRecorded() ? MoveStep.ofRecorded(moving, view, now)
        : MoveStep.of(moving, UpdateRule.of(service).order(), id -> view.get(Table.NODE, id), now);
    switch (next) {
      case WAIT -> {
        if (moving.refused() && TaskStates.unassigned(moving.newcomer()) && queued.add(slot)) {
          refusedMoves.add(slot, moving.isRecorded() ? now.plus(REFUSAL_CHECK_INTERVAL) : moving.givesUpAt());
        }
      }
      case START -> launch(slot, Writes.start(List.of(moving.newcomer())), Landing.NOTHING);
      case TAKE_OVER -> takeOver(service, slot, moving, view);
      case STAND_IN -> {
        List<Unit.Write> writes = new ArrayList<>(Writes.desire(List.of(moving.old()), TaskState.SHUTDOWN));
        writes.addAll(Writes.desire(List.of(moving.newcomer()), TaskState.RUNNING));
        launch(slot, writes, (committed, at) -> starts.cancel(moving.newcomer().getId()));
      }
      case GIVE_UP -> giveUp(service, slot, moving);
    }
  }

  private void takeOver(Service service, Slot slot, MovingSlot moving, StoreView view) {
    launch(slot, Writes.vacate(List.of(moving.old()), view), (committed, at) -> {
      starts.cancel(moving.old().getId());
      if (moving.newcomer().getDesiredState() == TaskState.READY) {
        starts.add(DelayedStart.of(moving.newcomer(), slot, Duration.ZERO, Optional.of(moving.old()), at), committed);
      }
      listener.moved(service, at);
    });
  }

  private void giveUp(Service service, Slot slot, MovingSlot moving) {
    Task newcomer = moving.newcomer();
    log.info("service {}: slot {} stays where it is, as task {} did not take over: {}", Table.SERVICE.objectName(service),
        slot.number(), newcomer.getId(), newcomer.getStatus().getErr());
    boolean isHistory = moving.isRecorded() ? moving.hasFailed() : !TaskStates.unassigned(newcomer);
    Task stopped = TaskStates.desire(newcomer, isHistory ? TaskState.SHUTDOWN : TaskState.REMOVE).toBuilder()
        .setGaveWay(moving.isRecorded()).build();
    launch(slot, List.of(new Unit.Update<>(Table.TASK, stopped)), (committed, at) -> {
      starts.cancel(newcomer.getId());
      work.want(slot, Reason.CHECK);
      listener.gaveUp(service, moving, committed, at);
    });
  }

  private static String name(String nodeId, StoreView view) {
    return NodeName.of(view.get(Table.NODE, nodeId), nodeId);
  }

  private void launch(Slot slot, List<Unit.Write> writes, Landing landing) {
    if (!writes.isEmpty()) {
      work.launch(slot, writes, EnumSet.of(Reason.MOVE), landing);
    }
  }
}

package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.move.TaskMoves;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides when the tasks of evacuated nodes move, by the parallelism and the delay of their services. */
final class Evacuator {

  /** Also covers a move whose first write was lost. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  private final Worklist work;
  private final SlotMover mover;
  private final Set<String> nodes = new TreeSet<>();
  /** By service. */
  private final Map<String, Instant> notBefore = new HashMap<>();
  private Optional<Instant> nextCheck = Optional.empty();

  Evacuator(Worklist work, SlotMover mover) {
    this.work = work;
    this.mover = mover;
  }

  void nodeChanged(String nodeId, StoreView view, Instant now) {
    if (view.get(Table.NODE, nodeId).filter(Evacuations::isMoving).isPresent()) {
      nodes.add(nodeId);
      nextCheck = Optional.of(now);
    } else if (nodes.remove(nodeId) && nodes.isEmpty()) {
      notBefore.clear();
      nextCheck = Optional.empty();
    }
  }

  boolean isActive() {
    return !nodes.isEmpty();
  }

  void delay(String serviceId, Instant until) {
    if (isActive()) {
      notBefore.put(serviceId, until);
    }
  }

  Optional<Instant> nextDue() {
    return nextCheck;
  }

  /** Adds the services that have tasks to move to the worklist. */
  void advance(StoreView view, Instant now) {
    if (nextCheck.filter(at -> !at.isAfter(now)).isEmpty()) {
      return;
    }
    nextCheck = Optional.of(now.plus(CHECK_INTERVAL));
    tasks(view).forEach(task -> {
      if (Slots.lostItsNode(task, view)) {
        // A change of its service may have made it unable to move.
        work.want(Slots.of(task, view), Reason.CHECK);
      } else {
        work.want(Worklist.whole(task.getServiceId()), Reason.MOVE);
      }
    });
  }

  private Stream<Task> tasks(StoreView view) {
    return nodes.stream().flatMap(id -> view.find(Index.TASK_BY_NODE, id).stream()).filter(Evacuator::isRunningReplica);
  }

  private static boolean isRunningReplica(Task task) {
    return TaskVerdict.asReported(task).runs() && task.getSlot() != 0;
  }

  void begin(Service service, StoreView view, Instant now) {
    if (!isActive() || now.isBefore(notBefore.getOrDefault(service.getId(), now))) {
      return;
    }
    Set<Slot> inProgress = mover.inProgress(service.getId(), view);
    boolean overlaps = inProgress.stream().flatMap(slot -> MovingSlot.recorded(Slots.tasks(slot, view)).stream())
        .anyMatch(moving -> moving.newcomer().getMove().getStep() == Step.VERIFYING);
    // A verified deploy starts all new tasks at once, too.
    boolean allAtOnce = overlaps && !service.getSpec().hasUpdate();
    int limit = Math.min(RebalancePlan.MAX_MOVES, allAtOnce ? Integer.MAX_VALUE : UpdateRule.of(service).parallelism());
    List<Task> next = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> nodes.contains(task.getNodeId()) && isRunningReplica(task))
        .sorted(Comparator.comparingLong(Task::getSlot)).filter(task -> canBegin(service, task, view))
        .limit(Math.max(0, limit - inProgress.size())).toList();
    for (Task old : next) {
      Step step = TaskMoves.firstStep(SlotVersions.of(service, old), nodeOf(old, view), view);
      mover.beginRecorded(service, old, "", allAtOnce ? Step.VERIFYING : step, view, now);
    }
  }

  private boolean canBegin(Service service, Task task, StoreView view) {
    Slot slot = Slot.of(task);
    Node node = nodeOf(task, view);
    return !work.inFlight(slot) && Slots.tasks(slot, view).stream().filter(TaskStates::wanted).count() == 1
        && TaskMoves.awaitsMove(task, node, view) && SlotMover.mayMove(service, task, view)
        && (NodeFitness.drained(node) || TaskMoves.hasDestination(task, view));
  }

  private static Node nodeOf(Task task, StoreView view) {
    return view.get(Table.NODE, task.getNodeId()).orElseGet(Node::getDefaultInstance);
  }
}

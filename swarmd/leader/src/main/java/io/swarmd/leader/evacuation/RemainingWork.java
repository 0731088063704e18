package io.swarmd.leader.evacuation;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.Evacuation.Cause;
import io.swarmd.api.v1.EvacuationProgress;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.controlapi.plan.NodePlan;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.HomeChoice;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.LinkedHomes;
import io.swarmd.store.data.MoveState;
import io.swarmd.store.image.SoleImages;
import io.swarmd.store.image.SoleImages.SoleImage;
import io.swarmd.store.move.TaskMoves;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an evacuation still waits for, and what it has not achieved. Pure. */
final class RemainingWork {

  private static final int MAX_LINES = 50;

  private final Node node;
  private final StoreView view;
  private final Instant now;
  private final Set<String> waits = new TreeSet<>();
  private final Set<String> warnings = new TreeSet<>();

  RemainingWork(Node node, List<SoleImage> images, StoreView view, Instant now) {
    this.node = node;
    this.view = view;
    this.now = now;
    Map<String, List<Task>> services = view.find(Index.TASK_BY_NODE, node.getId()).stream()
        .filter(task -> !task.getServiceId().isEmpty()).collect(Collectors.groupingBy(Task::getServiceId));
    services.values().forEach(this::addService);
    if (!NodeFitness.down(node)) {
      images.forEach(this::addImage);
    }
    if (NodeFitness.drained(node)) {
      LinkedHomes.on(node.getId(), view).forEach(this::addData);
    }
  }

  boolean isComplete() {
    return waits.isEmpty();
  }

  EvacuationProgress progress() {
    return EvacuationProgress.newBuilder().setState(state()).addAllWaitsFor(waits.stream().limit(MAX_LINES).toList())
        .addAllWarnings(warnings.stream().limit(MAX_LINES).toList()).build();
  }

  private EvacuationProgress.State state() {
    Optional<Evacuation> stored = Evacuations.of(node);
    if (stored.isEmpty() && !NodeFitness.drained(node)) {
      return EvacuationProgress.State.NONE;
    }
    if (isComplete() && !Evacuations.isMoving(node)) {
      return EvacuationProgress.State.DONE;
    }
    boolean isLate = stored.filter(evacuation -> evacuation.getPhase() == Evacuation.Phase.TIMED_OUT).isPresent();
    return isLate ? EvacuationProgress.State.TIMED_OUT : EvacuationProgress.State.MOVING;
  }

  private void addService(List<Task> tasks) {
    Optional<Task> blocked = tasks.stream().filter(TaskStates::wanted).flatMap(task -> replacement(task).stream())
        .filter(next -> TaskStates.wanted(next) && TaskMoves.isBlocked(next, view, now)).findFirst();
    for (Task task : tasks) {
      if (TaskStates.terminal(task) && isDetaching(task)) {
        waits.add(NodePlan.nameOf(task) + " is releasing its cluster volumes");
      } else if (!TaskStates.onAgent(task) || NodeFitness.down(node)) {
        replacement(task).ifPresent(this::addReplacement);
      } else if (TaskMoves.isMovable(task, node, view)) {
        addMovable(task, blocked);
      } else if (!TaskStates.wanted(task) || isAboutToStop(task)) {
        waits.add(NodePlan.nameOf(task) + " is stopping");
      }
    }
  }

  private boolean isDetaching(Task ended) {
    return NodeFitness.drained(node) && !NodeFitness.down(node) && ended.getVolumesList().stream()
        .flatMap(attachment -> view.get(Table.VOLUME, attachment.getId()).stream())
        .flatMap(volume -> volume.getPublishStatusList().stream()).anyMatch(status -> status.getNodeId().equals(node.getId()));
  }

  private boolean isAboutToStop(Task task) {
    return view.get(Table.SERVICE, task.getServiceId())
        .filter(service -> NodeFitness.drained(TaskMoves.effectiveNode(node, service, view))).isPresent();
  }

  private void addMovable(Task task, Optional<Task> blocked) {
    String name = NodePlan.nameOf(task);
    if (!NodeFitness.drained(node) && (blocked.isPresent() || !TaskMoves.hasDestination(task, view))) {
      warnings.add(name + " stays on " + NodeName.of(node) + ": "
          + blocked.map(next -> next.getStatus().getErr()).orElse("no other node can run it"));
    } else {
      waits.add(name + " " + replacement(task).map(this::describe).orElse("waits for its turn"));
    }
  }

  private void addReplacement(Task next) {
    String name = NodePlan.nameOf(next);
    if (slot(next).anyMatch(task -> TaskVerdict.asReported(task).runs() || Completion.isFinal(task))) {
      return;
    }
    if (Homes.of(next, view).stream().anyMatch(home -> !home.movesTo().isEmpty())) {
      return;
    }
    if (TaskMoves.isBlocked(next, view, now) || next.getWaitsForOthers()) {
      warnings.add(name + " is pending" + error(next));
    } else if (TaskStates.terminal(next)) {
      warnings.add(name + " " + describe(next));
    } else if (TaskStates.wanted(next)) {
      waits.add(name + " " + describe(next));
    }
  }

  /** The last attempt to move the task, or else the task that followed it. Later restarts are no part of the evacuation. */
  private Optional<Task> replacement(Task old) {
    if (old.getSlot() == 0 || old.hasJobIteration() || old.getGaveWay()) {
      return Optional.empty();
    }
    return slot(old).filter(task -> task.getMove().getOldTaskId().equals(old.getId()))
        .filter(task -> TaskStates.wanted(old) || !task.getGaveWay()).max(TaskTime.FIRST_MADE_FIRST)
        .or(() -> slot(old).filter(task -> !task.getGaveWay() && TaskTime.made(task).isAfter(TaskTime.made(old)))
            .min(TaskTime.FIRST_MADE_FIRST))
        .filter(task -> !task.getNodeId().equals(node.getId()));
  }

  private Stream<Task> slot(Task task) {
    return Slots.tasks(Slot.of(task), view).stream().filter(other -> !TaskStates.leaving(other));
  }

  private String describe(Task next) {
    if (TaskStates.unassigned(next)) {
      return "waits for a node";
    }
    String where = " on " + NodeName.of(view.get(Table.NODE, next.getNodeId()), next.getNodeId());
    if (next.getMove().getStep() == Step.FAILED) {
      return "did not serve its ports and routes" + where;
    }
    if (TaskStates.terminal(next)) {
      return "has ended" + where + error(next);
    }
    return (TaskVerdict.asReported(next).runs() ? "is being checked" : "is starting") + where + error(next);
  }

  private static String error(Task task) {
    return task.getStatus().getErr().isEmpty() ? "" : ": " + TaskReason.of(task).shortText();
  }

  private void addData(LinkedHomes linked) {
    for (Home home : linked.homes()) {
      String name = VolumeNames.describe(home.name());
      if (!home.movesTo().isEmpty()) {
        waits.add(name + " " + MoveState.of(home, view).text());
      } else if (linked.moveByThemselves() && Sticky.copies(node) && linked.ownTarget(new HomeChoice(view)).isPresent()) {
        waits.add(name + " is about to move");
      } else if (home.hasFiles()) {
        warnings.add(name + " stays on " + NodeName.of(node));
      }
    }
  }

  private void addImage(SoleImage sole) {
    if (sole.copy() != SoleImages.Copy.IMPOSSIBLE) {
      waits.add("image " + sole.image() + " needs a copy on another node");
    } else if (NodeFitness.drained(node) || Evacuations.of(node).filter(it -> it.getCause() == Cause.REBOOT).isEmpty()) {
      warnings.add("no other active node has image " + sole.image());
    }
  }
}

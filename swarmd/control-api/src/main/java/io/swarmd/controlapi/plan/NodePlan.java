package io.swarmd.controlapi.plan;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.MovedTask;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.controlapi.home.HomeMoves;
import io.swarmd.model.log.PastTasks;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.model.storage.DrainPlan;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.home.Homes;
import io.swarmd.store.home.MountedVolumes;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes what one drain or activation does to a node's tasks and data. Pure. */
final class NodePlan {

  private static final int MAX_NAMES = 8;

  private final Node node;
  private final String name;
  private final StoreView view;
  private final ChangePlan.Builder plan = ChangePlan.newBuilder();

  NodePlan(Node node, StoreView view) {
    this.node = node;
    this.name = NodeName.of(node);
    this.view = view;
  }

  ChangePlan activation() {
    if (node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE) {
      return plan.setRefusal(name + " is already active.").build();
    }
    if (NodeFitness.down(node)) {
      plan.addWarnings(name + " is down, so it gets no tasks until it returns.");
    }
    return plan.addChanges(name + " accepts tasks again, including pending ones and those of global services.")
        .addChanges("Tasks that run on other nodes stay there.").build();
  }

  ChangePlan drain(boolean moveData, PreviewDrainResponse preview) {
    DrainPlan data = MountedVolumes.drainPlan(node, view);
    PlanDrainResponse evacuation = data.evacuation(moveData);
    if (NodeFitness.drained(node) && evacuation.getToMoveCount() == 0) {
      return plan.setRefusal(name + " is already drained.").build();
    }
    if (!evacuation.getRefusal().isEmpty()) {
      plan.setRefusal(name + " has " + data.blocking().collect(Collectors.joining(", "))
          + ". Move data and drain instead: \"swarmctl node drain " + name + " --move-data\".");
    }
    plan.addChanges(name + " gets no new tasks.").addAllWarnings(preview.getWarningsList())
        .addAllWarnings(evacuation.getWarningsList());
    Set<String> moving = addMoves(evacuation.getToMoveMap());
    addTasks(preview, moving);
    return plan.addAllChanges(evacuation.getNotesList()).build();
  }

  /** Returns the volumes that move. */
  private Set<String> addMoves(Map<String, String> needed) {
    Map<String, Node> targets = needed.isEmpty() ? Map.of() : HomeMoves.plan(node, "", view);
    new TreeMap<>(needed).forEach((volume, description) -> {
      if (targets.containsKey(volume)) {
        plan.addChanges("Copies " + description + " to " + NodeName.of(targets.get(volume)) + ". Keep " + name
            + " running until that is done.");
      } else {
        plan.addWarnings("Cannot copy " + description + ", so its tasks wait for " + name + ".");
      }
    });
    return targets.keySet();
  }

  private void addTasks(PreviewDrainResponse preview, Set<String> moving) {
    List<Task> moved = tasks(preview.getMovedList().stream().map(MovedTask::getTaskId));
    List<Task> ending = tasks(preview.getEndingTaskIdsList().stream());
    // The scheduler's hints are left out: for a pinned task they include giving up its data.
    Map<Boolean, List<Task>> waiting = tasks(preview.getWaitingList().stream().map(WaitingTask::getTaskId)).stream()
        .collect(Collectors.partitioningBy(task -> !Collections.disjoint(Homes.mountedBy(task), moving)));
    sentence("Replaces %s on other nodes", moved).ifPresent(plan::addChanges);
    sentence("Stops %s without a replacement", ending).ifPresent(plan::addChanges);
    sentence("Stops %s until the data is copied", waiting.get(true)).ifPresent(plan::addChanges);
    sentence("Stops %s that no other node can run", waiting.get(false)).ifPresent(plan::addWarnings);
    addOutages(Stream.of(moved, ending, waiting.get(true), waiting.get(false)).flatMap(List::stream));
  }

  private void addOutages(Stream<Task> stopped) {
    List<Service> down = stopped.filter(task -> Outage.serves(task) && !RouteProxy.is(task)).map(Task::getServiceId).distinct()
        .filter(id -> view.find(Index.TASK_BY_SERVICE, id).stream().filter(Outage::serves)
            .allMatch(task -> task.getNodeId().equals(node.getId())))
        .flatMap(id -> view.get(Table.SERVICE, id).stream()).sorted(Comparator.comparing(Table.SERVICE::objectName)).toList();
    Outage outage = new Outage(view);
    down.stream().limit(MAX_NAMES).forEach(service -> plan.addWarnings(outage.of(service, "a new task runs")));
    if (down.size() > MAX_NAMES) {
      plan.addWarnings("In all, " + down.size() + " services have downtime.");
    }
  }

  private List<Task> tasks(Stream<String> ids) {
    return ids.flatMap(id -> view.get(Table.TASK, id).stream()).toList();
  }

  private static Optional<String> sentence(String format, List<Task> tasks) {
    String names = tasks.stream().map(NodePlan::nameOf).sorted().limit(MAX_NAMES).collect(Collectors.joining(", "));
    String more = tasks.size() > MAX_NAMES ? " and " + (tasks.size() - MAX_NAMES) + " more" : "";
    return tasks.isEmpty() ? Optional.empty()
        : Optional.of(format.formatted(ScalingText.tasks(tasks.size())) + ": " + names + more + ".");
  }

  private static String nameOf(Task task) {
    if (task.getServiceId().isEmpty()) {
      return task.getId();
    }
    return task.getSlot() == 0 ? task.getServiceAnnotations().getName() : PastTasks.slotName(task);
  }
}

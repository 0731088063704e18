package io.swarmd.controlapi.plan;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Evacuation.Cause;
import io.swarmd.api.v1.MovedTask;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.controlapi.data.HomeMoves;
import io.swarmd.model.data.DrainPlan;
import io.swarmd.model.log.PastTasks;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.SoleImages;
import io.swarmd.store.move.TaskMoves;
import io.swarmd.store.route.LastProxy;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.rules.TaskVerdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes what one evacuation or activation does to a node's tasks and data. Pure. */
public final class NodePlan {

  private static final int MAX_NAMES = 8;

  private final Node node;
  private final String name;
  private final StoreView view;
  private final ManagerAbsence absence;
  private final SoleImages images;
  private final ChangePlan.Builder plan = ChangePlan.newBuilder();

  public NodePlan(Node node, StoreView view, ManagerGroup managers, SoleImages images) {
    this.node = node;
    this.name = NodeName.of(node);
    this.view = view;
    this.absence = new ManagerAbsence(node, managers, view);
    this.images = images;
  }

  ChangePlan activation() {
    if (node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE) {
      return plan.setRefusal(name + " is already active.").build();
    }
    if (NodeFitness.down(node)) {
      plan.addWarnings(name + " is down, so it gets no tasks until it returns.");
    }
    return plan.addChanges(name + " accepts tasks again, including pending ones and those of global services.")
        .addChanges("Tasks that run on other nodes stay there, except replicas that spread out.").build();
  }

  /** @param moveData for a drain */
  public ChangePlan evacuation(Cause cause, boolean moveData, PreviewDrainResponse preview) {
    if (cause == Cause.DRAIN) {
      return drain(moveData, preview);
    }
    plan.addChanges(name + " gets no new tasks.");
    addHandover();
    addStoppingTasks(cause, preview);
    if (cause == Cause.LEAVE) {
      plan.addAllWarnings(MountedVolumes.drainPlan(node, view).removalWarnings());
    }
    addImages(cause);
    absence.refusal().filter(_ -> cause == Cause.REBOOT)
        .ifPresentOrElse(plan::setRefusal, () -> absence.warning(cause).ifPresent(plan::addWarnings));
    if (LastProxy.isOn(node.getId(), view)) {
      plan.addWarnings(name + " runs the only proxy, so all routes fail when it stops.");
    }
    return plan.build();
  }

  private ChangePlan drain(boolean moveData, PreviewDrainResponse preview) {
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
    addImages(Cause.DRAIN);
    // A drained manager keeps running, so this is no warning.
    absence.warning(Cause.DRAIN).ifPresent(plan::addChanges);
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
    Node drained = node.toBuilder().setSpec(node.getSpec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN)).build();
    if (moved.stream().anyMatch(task -> isMovable(task, drained))) {
      addHandover();
    }
    List<Task> interrupted = addReplaced(moved, drained);
    if (ending.stream().anyMatch(RouteProxy::is)) {
      plan.addWarnings("The proxy on " + name + " stops, so remove its address from the DNS records of your routes first.");
    }
    sentence("Stops %s without a replacement", ending).ifPresent(plan::addChanges);
    sentence("Stops %s until the data is copied", waiting.get(true)).ifPresent(plan::addChanges);
    sentence("Stops %s that no other node can run", waiting.get(false)).ifPresent(plan::addWarnings);
    addOutages(Stream.of(interrupted, ending, waiting.get(true), waiting.get(false)).flatMap(List::stream), "a new task runs");
  }

  private void addStoppingTasks(Cause cause, PreviewDrainResponse preview) {
    Map<Boolean, List<Task>> replaced = tasks(preview.getMovedList().stream().map(MovedTask::getTaskId)).stream()
        .collect(Collectors.partitioningBy(task -> cause != Cause.REBOOT || !ServiceTraits.hasData(task, view)));
    addOutages(addReplaced(replaced.get(true), node).stream(), "a new task runs");
    Stream<String> waiting = preview.getWaitingList().stream().map(WaitingTask::getTaskId);
    List<Task> staying = new ArrayList<>(tasks(Stream.concat(waiting, preview.getEndingTaskIdsList().stream())));
    staying.addAll(replaced.get(false));
    Map<Boolean, List<Task>> withData =
        staying.stream().collect(Collectors.partitioningBy(task -> ServiceTraits.hasData(task, view)));
    sentence("Leaves %s with data on the node, to stop cleanly with it", withData.get(true)).ifPresent(plan::addChanges);
    sentence("Leaves %s that cannot move, to stop with the node", withData.get(false)).ifPresent(plan::addChanges);
    addOutages(staying.stream(), cause == Cause.LEAVE ? "another node can run it" : name + " returns");
  }

  /** Returns the tasks whose service may have none running meanwhile. */
  private List<Task> addReplaced(List<Task> tasks, Node source) {
    Map<Step, List<Task>> byOrder = tasks.stream().collect(Collectors.groupingBy(
        task -> isMovable(task, source) ? TaskMoves.firstStep(serviceOf(task), source, view) : Step.STOP_FIRST));
    sentence("Moves %s without a gap", byOrder.getOrDefault(Step.VERIFYING, List.of())).ifPresent(plan::addChanges);
    sentence("Moves %s, without a gap for those that listen on a port", byOrder.getOrDefault(Step.UNDECIDED, List.of()))
        .ifPresent(plan::addChanges);
    List<Task> stopFirst = byOrder.getOrDefault(Step.STOP_FIRST, List.of());
    sentence("Replaces %s on other nodes", stopFirst).ifPresent(plan::addChanges);
    Map<String, Long> counts = stopFirst.stream().collect(Collectors.groupingBy(Task::getServiceId, Collectors.counting()));
    return stopFirst.stream().filter(task -> !isMovable(task, source)
        || counts.get(task.getServiceId()) <= UpdateRule.of(serviceOf(task)).parallelism()).toList();
  }

  private boolean isMovable(Task task, Node source) {
    return !NodeFitness.down(source) && TaskMoves.isMovable(task, source, view);
  }

  private Service serviceOf(Task task) {
    return view.get(Table.SERVICE, task.getServiceId()).orElseThrow();
  }

  private void addHandover() {
    absence.successor().ifPresent(_ -> plan.addChanges("Another manager becomes the leader first."));
  }

  private void addImages(Cause cause) {
    for (SoleImages.SoleImage sole : images.onlyOn(node.getId(), view).stream().limit(MAX_NAMES).toList()) {
      String image = "image " + sole.image() + " of " + Table.SERVICE.objectName(sole.service());
      if (sole.copy() != SoleImages.Copy.IMPOSSIBLE) {
        plan.addChanges("Makes sure that another node has " + image + ".");
      } else if (cause != Cause.REBOOT) {
        plan.addWarnings("No other active node has " + image + ", or can take a copy.");
      }
    }
  }

  private void addOutages(Stream<Task> stopped, String until) {
    List<Service> down = stopped.filter(task -> TaskVerdict.asReported(task).runs() && !RouteProxy.is(task))
        .map(Task::getServiceId).distinct()
        .filter(id -> view.find(Index.TASK_BY_SERVICE, id).stream().filter(task -> TaskVerdict.asReported(task).runs())
            .allMatch(task -> task.getNodeId().equals(node.getId())))
        .flatMap(id -> view.get(Table.SERVICE, id).stream()).sorted(Comparator.comparing(Table.SERVICE::objectName)).toList();
    Outage outage = new Outage(view);
    down.stream().limit(MAX_NAMES).forEach(service -> plan.addWarnings(outage.of(service, until)));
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

  public static String nameOf(Task task) {
    if (task.getServiceId().isEmpty()) {
      return task.getId();
    }
    return task.getSlot() == 0 ? task.getServiceAnnotations().getName() : PastTasks.slotName(task);
  }
}

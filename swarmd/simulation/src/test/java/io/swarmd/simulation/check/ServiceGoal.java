package io.swarmd.simulation.check;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.startorder.Readiness;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks whether a service has the tasks it asks for (orchestration sheet, sections 3 to 6, 9 and 10). Each slot has a running
 * task, or one that ended and may not be replaced. All tasks are up to date, unless the update is paused or has to wait.
 */
final class ServiceGoal {

  private static final Set<UpdateState> PAUSED = EnumSet.of(UpdateState.PAUSED, UpdateState.ROLLBACK_PAUSED);
  private static final Set<UpdateState> UNDER_WAY = EnumSet.of(UpdateState.UPDATING, UpdateState.ROLLBACK_STARTED);

  private final StoreView view;
  private final Service service;
  private final String name;
  /** For each slot the tasks that should run, otherwise the ended task that holds the slot. Other slots are left out. */
  private final Map<Slot, List<Task>> standing;
  /** Whether a task cannot start at present, so that the update has to wait. */
  private final boolean waits;

  ServiceGoal(StoreView view, OwnedResources claims, Service service) {
    this.view = view;
    this.service = service;
    this.name = service.getSpec().getAnnotations().getName() + " (" + service.getId() + ")";
    this.standing = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .collect(Collectors.groupingBy(Slot::of));
    standing.replaceAll((slot, tasks) -> standing(tasks));
    standing.values().removeIf(List::isEmpty);
    this.waits = standing.values().stream().anyMatch(tasks -> BlockedTasks.isLegitimatelyBlocked(view, claims, service, tasks));
  }

  /** Clocks are wrong in this simulation, so the newest ended task cannot be identified by time. */
  private static List<Task> standing(List<Task> tasks) {
    List<Task> wanted = tasks.stream().filter(TaskStates::wanted).toList();
    return !wanted.isEmpty() ? wanted : tasks.stream().filter(ServiceGoal::holdsItsSlot).limit(1).toList();
  }

  /** Whether the task may stay without a replacement. The store does not show how many attempts it had. */
  private static boolean holdsItsSlot(Task ended) {
    RestartPolicy policy = ended.getSpec().getRestart();
    boolean never = policy.getCondition() == RestartCondition.NONE
        || policy.getCondition() == RestartCondition.ON_FAILURE && ended.getStatus().getState() == TaskState.COMPLETE;
    return ended.getSpec().hasRestart() && !TaskStates.leaving(ended) && (never || policy.getMaxAttempts() > 0);
  }

  Optional<String> missing() {
    return status().or(this::slots).or(this::tooMany).or(this::outdated).map(text -> name + " " + text);
  }

  private UpdateState state() {
    return service.getUpdateStatus().getState();
  }

  private Optional<String> status() {
    if (service.getRollout().hasKept()) {
      return Optional.of("still keeps its old set");
    }
    if (service.getRollout().hasTrial()) {
      return trial();
    }
    return UNDER_WAY.contains(state()) && !waits ? Optional.of("is " + state() + " for ever") : Optional.empty();
  }

  /** A trial rests once it has failed, waits for its user, or lacks a task that cannot come. */
  private Optional<String> trial() {
    List<Task> tried = standing.values().stream().flatMap(List::stream)
        .filter(task -> SlotVersions.isNewest(service, Slot.of(task), task.getTaskSet())).toList();
    boolean stuck = waits || tried.stream().anyMatch(task -> !TaskStates.wanted(task));
    boolean byTime = service.getSpec().getAnnotations().containsLabels(RolloutPolicy.FOR) && !tried.isEmpty();
    return hasFailed() || stuck || state() == UpdateState.PAUSED && !byTime ? Optional.empty()
        : Optional.of("is on trial for ever: " + state() + " " + service.getUpdateStatus().getMessage());
  }

  private boolean hasFailed() {
    return !service.getRollout().getTrial().getFailure().isEmpty();
  }

  private Optional<String> slots() {
    if (ServiceMode.of(service) == ServiceMode.GLOBAL) {
      return nodes();
    }
    long replicas = service.getSpec().getReplicated().getReplicas() * (service.getRollout().getNextSet() == 0 ? 1 : 2);
    return standing.size() == replicas ? Optional.empty()
        : Optional.of("has " + standing.size() + " slots of " + replicas);
  }

  private Optional<String> nodes() {
    Set<String> has = new TreeSet<>(standing.keySet().stream().map(Slot::nodeId).toList());
    Set<String> asks = new TreeSet<>(view.all(Table.NODE).stream().filter(this::suits).map(Node::getId).toList());
    Set<String> runsOn = new TreeSet<>(standing.entrySet().stream()
        .filter(slot -> slot.getValue().stream().anyMatch(task -> TaskStates.wanted(task) && !staysWhilePaused(task)))
        .map(slot -> slot.getKey().nodeId()).toList());
    return has.containsAll(asks) && asks.containsAll(runsOn) ? Optional.empty()
        : Optional.of("stands on " + has + ", is to run on " + runsOn + ", and not on each of " + asks);
  }

  /**
   * A paused update keeps a task whose node meets the constraints that it was created with
   * (docs/reference/orchestration/nodes-order-and-schedules.md, 13.1).
   */
  private boolean staysWhilePaused(Task task) {
    return PAUSED.contains(state()) && view.get(Table.NODE, task.getNodeId())
        .filter(node -> node.getSpec().getAvailability() == Availability.ACTIVE && Placement.meets(task.getSpec(), node))
        .isPresent();
  }

  private boolean suits(Node node) {
    return node.getSpec().getAvailability() == Availability.ACTIVE
        && Placement.meets(SlotVersions.of(service, Slot.onNode(service.getId(), node.getId()), 0), node);
  }

  /** An update that is paused or waits for the new task leaves both tasks in a slot. */
  private Optional<String> tooMany() {
    int most = PAUSED.contains(state()) || UNDER_WAY.contains(state()) || waitsForOthers() ? 2 : 1;
    return standing.values().stream().filter(tasks -> tasks.size() > most).findFirst()
        .map(tasks -> "has " + tasks.size() + " tasks in one slot: " + describe(tasks));
  }

  private Optional<String> outdated() {
    if (service.getRollout().hasTrial() ? hasFailed() || waits : PAUSED.contains(state()) || UNDER_WAY.contains(state())) {
      return Optional.empty();
    }
    if (waitsForOthers()) {
      return Optional.empty();
    }
    List<Task> outdated = standing.values().stream().flatMap(List::stream)
        .filter(task -> !(service.getSpec().hasGlobal() && staysWhilePaused(task) && sameButPlacement(service, task)))
        .filter(task -> TaskStates.wanted(task) && dirty(SlotVersions.of(service, task), task)).toList();
    return outdated.isEmpty() ? Optional.empty() : Optional.of("is outdated: " + describe(outdated));
  }

  /** A node that was paused during an update keeps its old task after that update, until the new one may start. */
  private boolean waitsForOthers() {
    return service.getWaitsForOthers() && Readiness.missing(service, view).isPresent();
  }

  private boolean dirty(Service service, Task task) {
    if (task.getSpecVersion().equals(service.getSpecVersion())) {
      return false;
    }
    boolean samePlacement = task.getSpec().getPlacement().equals(service.getSpec().getTask().getPlacement());
    boolean stays = view.get(Table.NODE, task.getNodeId()).filter(node -> Placement.meets(service, node)).isPresent();
    return !sameButPlacement(service, task) || !samePlacement && !stays;
  }

  /** Whether the task matches the service spec, except for its placement. */
  static boolean sameButPlacement(Service service, Task task) {
    return withoutPlacement(task.getSpec()).equals(withoutPlacement(service.getSpec().getTask()))
        && task.getEndpoint().getSpec().equals(service.getSpec().getEndpoint());
  }

  private static TaskSpec withoutPlacement(TaskSpec spec) {
    return spec.toBuilder().clearPlacement().build();
  }

  private static String describe(List<Task> tasks) {
    return tasks.stream().map(TaskRules::describe).collect(Collectors.joining(", "));
  }
}

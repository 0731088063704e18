package io.swarmd.orchestrator.convergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.RestartPolicy;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.store.Table;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Checks the final state of a service that is not a job: in each slot or on each node one running task that is up to date, or
 * one that ended and may not be replaced. Only paused updates may leave two tasks, or old ones.
 */
final class FinalState {

  private static final Set<UpdateState> UNDER_WAY = EnumSet.of(UpdateState.UPDATING, UpdateState.ROLLBACK_STARTED);
  private static final Set<UpdateState> PAUSED = EnumSet.of(UpdateState.PAUSED, UpdateState.ROLLBACK_PAUSED);

  private final Service service;
  private final TaskDrift drift;
  private final Map<String, List<Task>> slots;

  FinalState(LoopRig rig, Service service) {
    this.service = service;
    this.drift = new TaskDrift(service, id -> rig.view().get(Table.NODE, id));
    this.slots = rig.tasks(service.getId())
        .collect(Collectors.groupingBy(FinalState::place, TreeMap::new, Collectors.toList()));
    slots.replaceAll((slot, tasks) -> standing(tasks));
    slots.values().removeIf(List::isEmpty);
  }

  private static String place(Task task) {
    Slot slot = Slot.of(task);
    return slot.nodeId().isEmpty() ? Long.toString(slot.number()) : slot.nodeId();
  }

  private static List<Task> standing(List<Task> tasks) {
    List<Task> wanted = tasks.stream().filter(TaskStates::wanted).toList();
    return !wanted.isEmpty() ? wanted
        : tasks.stream().filter(task -> !TaskStates.leaving(task) && !task.getGaveWay()).max(TaskTime.FIRST_MADE_FIRST)
            .filter(FinalState::mayStayEnded).stream().toList();
  }

  /** The remaining tasks do not show how many attempts a slot had. */
  private static boolean mayStayEnded(Task newest) {
    return mayStayEnded(newest.getSpec().getRestart(), TaskStates.completed(newest));
  }

  /**
   * Whether the restart policy may leave an ended task without a replacement.
   *
   * @param well whether the task ended without an error
   */
  static boolean mayStayEnded(RestartPolicy policy, boolean well) {
    return policy.getCondition() == RestartCondition.NONE || policy.getMaxAttempts() > 0
        || policy.getCondition() == RestartCondition.ON_FAILURE && well;
  }

  void check() {
    UpdateState update = service.getUpdateStatus().getState();
    assertThat(UNDER_WAY).as("an update for ever").doesNotContain(update);
    boolean paused = PAUSED.contains(update);
    assertThat(slots.keySet()).containsAll(places());
    assertThat(slots.keySet()).hasSameSizeAs(places());
    slots.forEach((slot, tasks) -> assertThat(tasks).as("slot " + slot).hasSizeBetween(1, paused ? 2 : 1)
        .allSatisfy(task -> {
          assertThat(paused || !drift.dirty(task)).as("up to date").isTrue();
          assertThat(!TaskStates.wanted(task) || task.getStatus().getState() == TaskState.RUNNING).isTrue();
        }));
  }

  /** The slots or nodes that should have tasks. Replicated services may use any slot numbers. */
  private Set<String> places() {
    if (ServiceMode.of(service) == ServiceMode.GLOBAL) {
      return new TreeSet<>(RandomHistory.NODES);
    }
    long replicas = service.getSpec().getReplicated().getReplicas();
    return slots.size() == replicas ? slots.keySet()
        : LongStream.rangeClosed(1, replicas).mapToObj(Long::toString).collect(Collectors.toCollection(TreeSet::new));
  }
}

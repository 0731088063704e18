package io.swarmd.orchestrator.update;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What an update does in one slot (orchestration sheet, 10.2). */
public sealed interface UpdateStep {

  /** The slot is up to date. */
  record Nothing() implements UpdateStep {}

  /** One task of the slot is up to date and stays; the others stop. */
  record Keep(Task kept, List<Task> others) implements UpdateStep {

    /** Tasks older than the kept one, which stay in the slot's history. */
    List<Task> older() {
      return others.stream().filter(task -> !younger(task)).toList();
    }

    /**
     * Tasks created later to replace the kept one, including those that an earlier step stopped. They stay in the history but
     * are marked, so that the result of the kept task is final for the slot.
     *
     * @param slot all tasks of the slot
     */
    List<Task> younger(Collection<Task> slot) {
      return slot.stream().filter(this::younger).toList();
    }

    private boolean younger(Task task) {
      return TaskTime.made(task).isAfter(TaskTime.made(kept));
    }
  }

  /** The up-to-date task waits for other services; the others go on until it may start. */
  record Hold(Task held, List<Task> others) implements UpdateStep {}

  /** A new task replaces these tasks, if any. */
  record Replace(List<Task> old) implements UpdateStep {}

  /** @param updatable the tasks that decide the state of the slot */
  static UpdateStep of(List<Task> updatable, TaskDrift drift) {
    boolean isHeld = updatable.size() == 1 && updatable.getFirst().getWaitsForOthers();
    if (updatable.isEmpty() || !drift.dirty(updatable) && !isHeld) {
      return new Nothing();
    }
    List<Task> wanted = updatable.stream().filter(TaskStates::wanted).toList();
    return upToDate(wanted, drift)
        .map(kept -> keep(kept, wanted.stream().filter(task -> task != kept).toList()))
        .orElseGet(() -> new Replace(wanted));
  }

  private static UpdateStep keep(Task kept, List<Task> others) {
    return kept.getWaitsForOthers() ? new Hold(kept, others) : new Keep(kept, others);
  }

  /**
   * The first task with the desired state RUNNING, otherwise the last of the others. An ended task is returned only if there is
   * no other.
   */
  private static Optional<Task> upToDate(List<Task> wanted, TaskDrift drift) {
    List<Task> fit = wanted.stream().filter(task -> !drift.dirty(task)).toList();
    List<Task> alive = fit.stream().filter(task -> !TaskStates.terminal(task)).toList();
    List<Task> clean = alive.isEmpty() ? fit : alive;
    return clean.stream().filter(UpdateStep::released).min(Comparator.comparing(Task::getWaitsForOthers))
        .or(() -> clean.isEmpty() ? Optional.empty() : Optional.of(clean.getLast()));
  }

  static boolean released(Task task) {
    return TaskStates.desired(task) == TaskState.RUNNING_VALUE;
  }
}

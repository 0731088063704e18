package io.swarmd.orchestrator.slot;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Selects the tasks that decide the state of a slot (orchestration sheet, 3.1). */
public final class SlotTasks {

  private SlotTasks() {}

  /**
   * The tasks that an update has to check; a slot without any is dead. These are the tasks that should run. If there are none,
   * the newest task holds the slot when it may not be replaced; a rollback, however, fills every slot. Tasks with the desired
   * state REMOVE do not count, nor those stopped in favour of an older one.
   *
   * @param mayRestart whether the restart policy allows a replacement of the task
   */
  public static List<Task> updatable(Collection<Task> tasks, Service service, Predicate<Task> mayRestart) {
    List<Task> wanted = tasks.stream().filter(TaskStates::wanted).toList();
    if (!wanted.isEmpty() || service.getUpdateStatus().getState() == UpdateState.ROLLBACK_STARTED) {
      return wanted;
    }
    return tasks.stream().filter(task -> !TaskStates.leaving(task) && !task.getGaveWay()).max(TaskTime.FIRST_MADE_FIRST)
        .filter(newest -> !mayRestart.test(newest)).map(List::of).orElse(List.of());
  }
}

package io.swarmd.model.progress;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.util.List;
import java.util.stream.Collectors;

/** The tasks of a service, grouped by slot. */
public final class SlotTasks {

  private SlotTasks() {}

  public static List<List<Task>> of(Service service, List<Task> tasks) {
    ServiceMode mode = ServiceMode.of(service);
    return List.copyOf(tasks.stream().collect(Collectors.groupingBy(task -> Slot.of(task, mode))).values());
  }

  public static Task newest(List<Task> place) {
    return place.stream().max(TaskTime.FIRST_MADE_FIRST).orElseThrow();
  }

  /**
   * Returns the last tasks of slots that stay empty: they ended by themselves and were not replaced. The leader shuts a task down
   * and creates the next one in one step (orchestration sheet, 9.1).
   */
  public static List<Task> givenUp(Service service, List<Task> tasks) {
    return of(service, tasks).stream().filter(place -> place.stream().noneMatch(TaskStates::wanted))
        .map(SlotTasks::newest).filter(task -> !TaskStates.leaving(task) && endedByItself(task)).toList();
  }

  private static boolean endedByItself(Task task) {
    return switch (task.getStatus().getState()) {
      case COMPLETE, FAILED, REJECTED -> true;
      default -> false;
    };
  }
}

package io.swarmd.web.entry;

import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.time.Instant;
import java.util.List;

/** A task as JSON. */
public final class TaskEntry {

  private TaskEntry() {}

  public static String of(Task task) {
    TaskStatus status = task.getStatus();
    return new Entry().text("name", task.getAnnotations().getName())
        .text("service", task.getServiceId())
        .number("slot", task.getSlot())
        .text("node", task.getNodeId())
        .word("state", status.getState())
        .flag("ends", !TaskStates.wanted(task))
        .number("since", TaskTime.of(task).map(Instant::getEpochSecond).orElse(0L))
        .texts("gpus", TaskStates.terminal(task) ? List.of() : TaskGpus.of(task))
        .text("error", status.getErr())
        .number("exit", status.getContainer().getExitCode())
        .number("version", task.getSpecVersion().getIndex())
        .number("set", task.getTaskSet())
        .toString();
  }

  /** Whether the task has ended and was replaced, or is no longer wanted. */
  public static boolean isPast(Task task) {
    return TaskStates.terminal(task) && !TaskStates.wanted(task);
  }
}

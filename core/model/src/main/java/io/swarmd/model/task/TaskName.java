package io.swarmd.model.task;

import io.swarmd.api.Task;

/** The name of a task (scheduling sheet, 4.1). */
public final class TaskName {

  private TaskName() {}

  /** The annotation's name, or else service name, slot (or node id) and task id. */
  public static String of(Task task) {
    String given = task.getAnnotations().getName();
    if (!given.isEmpty()) {
      return given;
    }
    String place = task.getSlot() == 0 ? task.getNodeId() : Long.toUnsignedString(task.getSlot());
    return task.getServiceAnnotations().getName() + "." + place + "." + task.getId();
  }
}

package io.swarmd.model.log;

import io.swarmd.api.Annotations;
import io.swarmd.api.Task;
import io.swarmd.api.v1.PastLogs;
import io.swarmd.api.v1.TeamStack;
import io.swarmd.model.service.Stack;

/**
 * Finds tasks by service and stack name, even after managers have deleted them (docs/reference/dispatch/logs-and-engines.md,
 * 7.10). Pure.
 */
public final class PastTasks {

  /** The label of a task that names the team which owned its service when the task was created. */
  public static final String TEAM = "swarmd.team";

  private PastTasks() {}

  /** Returns the fields of a task by which its log is found and shown. They contain nothing of its spec. */
  public static Task names(Task task) {
    Task.Builder names = Task.newBuilder().setId(task.getId()).setServiceId(task.getServiceId()).setNodeId(task.getNodeId())
        .setSlot(task.getSlot());
    names.getAnnotationsBuilder().putLabels(TEAM, team(task));
    names.getServiceAnnotationsBuilder().setName(task.getServiceAnnotations().getName())
        .putLabels(Stack.LABEL, Stack.of(task.getServiceAnnotations()));
    return names.build();
  }

  public static boolean selects(PastLogs past, Task task) {
    Annotations service = task.getServiceAnnotations();
    boolean named = past.getServiceNamesList().stream().anyMatch(service.getName()::equalsIgnoreCase)
        || !Stack.of(service).isEmpty() && past.getStacksList().contains(Stack.of(service));
    return named && (past.getOnlyOfCount() == 0 || past.getOnlyOfList().stream().anyMatch(own -> belongs(task, own)));
  }

  /** The name decides, not the stack's label: an admin can give a service of another name to another team. */
  private static boolean belongs(Task task, TeamStack own) {
    String prefix = own.getStack() + "_";
    return team(task).equals(own.getTeam())
        && task.getServiceAnnotations().getName().regionMatches(true, 0, prefix, 0, prefix.length());
  }

  private static String team(Task task) {
    return task.getAnnotations().getLabelsOrDefault(TEAM, "");
  }

  /** Returns service and slot, such as {@code web.1}. */
  public static String slotName(Task task) {
    return task.getServiceAnnotations().getName() + "." + Long.toUnsignedString(task.getSlot());
  }
}

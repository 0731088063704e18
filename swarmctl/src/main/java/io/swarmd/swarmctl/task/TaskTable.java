package io.swarmd.swarmctl.task;

import io.swarmd.api.Task;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Times;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** The table of tasks below the details of nodes, services and tasks (control sheet, 18.1). */
public final class TaskTable {

  private TaskTable() {}

  /** Prints only tasks that should run, unless {@code all} is set. */
  public static void print(Invocation in, List<Task> tasks, boolean all) {
    boolean hasGpus = tasks.stream().anyMatch(task -> !TaskGpus.of(task).isEmpty());
    Columns table = Columns.table(4,
        cells(hasGpus, "Task ID", "Service", "Slot", "Image", "Desired State", "Last State", "Node", "GPUs"));
    Names names = new Names(in).learn(tasks);
    TaskRoles roles = TaskRoles.fetch(in, tasks);
    tasks.stream()
        .filter(task -> all || TaskStates.wanted(task))
        .sorted(Comparator.comparing(Task::getSlot, Long::compareUnsigned)
            .thenComparing(task -> WireTime.instant(task.getMeta().getCreatedAt()), Comparator.reverseOrder()))
        .forEach(task -> table.line(cells(hasGpus, task.getId(), task.getServiceAnnotations().getName() + roles.mark(task),
            Long.toUnsignedString(task.getSlot()), PluginRuntime.imageOrPlugin(task.getSpec()),
            task.getDesiredState().name(), lastState(in, task), names.node(task.getNodeId()),
            String.join(",", TaskGpus.of(task)))));
    table.print(in.out(), in.terminalWidth());
  }

  private static String[] cells(boolean withLast, String... cells) {
    return withLast ? cells : Arrays.copyOf(cells, cells.length - 1);
  }

  static String lastState(Invocation in, Task task) {
    return task.getStatus().getState().name() + " " + Times.relative(task.getStatus().getTimestamp(), in.now());
  }
}

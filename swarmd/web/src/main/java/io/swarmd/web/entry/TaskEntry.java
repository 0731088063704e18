package io.swarmd.web.entry;

import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A task as JSON. */
public final class TaskEntry {

  private static final Pattern HEALTH_OUTPUT = Pattern.compile("unhealthy container: (.+)", Pattern.DOTALL);

  private TaskEntry() {}

  public static String of(Task task) {
    return summary(task).toString();
  }

  /** Nodes report a lack of memory and the output of a failed health check in the task's error. */
  public static Entry details(Task task) {
    TaskStatus status = task.getStatus();
    TaskReason reason = status.getErr().isEmpty() ? RunningMessage.of(status).lastCause() : TaskReason.of(status);
    Matcher health = HEALTH_OUTPUT.matcher(reason.text());
    return summary(task).text("id", task.getId()).time("made", task.getMeta().getCreatedAt())
        .text("image", PluginRuntime.imageOrPlugin(task.getSpec())).text("container", status.getContainer().getContainerId())
        .flag("oom", reason.isOutOfMemory()).text("health", health.find() ? health.group(1) : "")
        .texts("addresses", task.getNetworksList().stream().flatMap(network -> network.getAddressesList().stream())
            .map(address -> address.replaceFirst("/.*", "")).toList());
  }

  private static Entry summary(Task task) {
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
        .number("set", task.getTaskSet());
  }

  /** Whether the task has ended and was replaced, or is no longer wanted. */
  public static boolean isPast(Task task) {
    return TaskStates.terminal(task) && !TaskStates.wanted(task);
  }
}

package io.swarmd.swarmctl.logs;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.GetTaskRequest;
import io.swarmd.api.LogContext;
import io.swarmd.api.Task;
import io.swarmd.model.log.PastTasks;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.Names;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds and caches the names of the tasks that write logs. */
final class TaskNames {

  private static final int SHORT_ID = 12;

  private final Invocation in;
  private final Names names;
  private final Map<String, Optional<Task>> known = new HashMap<>();

  TaskNames(Invocation in, Collection<Task> tasks) {
    this.in = in;
    this.names = new Names(in).learn(tasks);
    tasks.forEach(task -> known.put(task.getId(), Optional.of(task)));
  }

  /** Returns the task and its node: {@code web.1@host}; with the task's id if requested. */
  String source(LogContext context) {
    return task(context) + "@" + node(context.getNodeId());
  }

  String node(String id) {
    return names.node(id);
  }

  private String task(LogContext context) {
    String id = context.getTaskId();
    if (!in.resolveNames()) {
      return id;
    }
    return slot(context).map(slot -> slot + shownId(id)).orElse(id);
  }

  /** Returns service and slot; empty for an unknown task. */
  Optional<String> slot(LogContext context) {
    return context.getTaskName().isEmpty() ? find(context.getTaskId()).map(PastTasks::slotName)
        : Optional.of(context.getTaskName());
  }

  private String shownId(String id) {
    boolean whole = in.on(ReadingOptions.NO_TRUNC.name());
    if (in.on(ReadingOptions.NO_TASK_IDS.name()) || !(whole || in.on(ReadingOptions.TASK_IDS.name()))) {
      return "";
    }
    return "." + (whole || id.length() < SHORT_ID ? id : id.substring(0, SHORT_ID));
  }

  private Optional<Task> find(String id) {
    return known.computeIfAbsent(id, this::ask);
  }

  private Optional<Task> ask(String id) {
    try {
      return Optional.of(in.control().getTask(GetTaskRequest.newBuilder().setTaskId(id).build()).getTask());
    } catch (StatusRuntimeException gone) {
      return Optional.empty();
    }
  }
}

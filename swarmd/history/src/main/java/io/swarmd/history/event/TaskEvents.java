package io.swarmd.history.event;

import io.swarmd.api.Annotations;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.model.history.EventType;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.regex.Pattern;

/** Describes crashes and the ends of runs. Pure. */
final class TaskEvents {

  /** The text has the exit code already. */
  private static final Pattern EXIT_ERROR = Pattern.compile("^task: non-zero exit \\(-?\\d+\\)(: )?");

  private TaskEvents() {}

  /** Whether a service's task has just ended without being told to. Runs for every change of a task. */
  static boolean hasEnded(Task before, Task after) {
    return switch (after.getStatus().getStateValue()) {
      case TaskState.COMPLETE_VALUE, TaskState.FAILED_VALUE, TaskState.REJECTED_VALUE -> !TaskStates.terminal(before)
          && before.getDesiredStateValue() < TaskState.SHUTDOWN_VALUE && !after.getServiceId().isEmpty();
      default -> false;
    };
  }

  static StoredEvent.Builder ended(Task task, StoreView view) {
    Annotations service = view.get(Table.SERVICE, task.getServiceId()).map(stored -> stored.getSpec().getAnnotations())
        .orElse(task.getServiceAnnotations());
    boolean isComplete = task.getStatus().getState() == TaskState.COMPLETE;
    boolean isRun = task.hasJobIteration() || Schedule.isSet(service) || OneOff.is(service) || Completion.isFinal(task);
    String what = isRun ? "run " + (isComplete ? "completed" : "failed") : crash(task);
    String where = task.getNodeId().isEmpty() ? ""
        : " on " + NodeName.of(view.get(Table.NODE, task.getNodeId()), task.getNodeId());
    int exitCode = task.getStatus().getContainer().getExitCode();
    String how = exitCode > 0 || (isComplete && !isRun) ? " with exit code " + exitCode : "";
    String why = EventSubject.because(EXIT_ERROR.matcher(task.getStatus().getErr()).replaceFirst(""));

    StoredEvent.Builder event = EventSubject.service(service).on(task.getNodeId())
        .event(isRun ? EventType.RUN : EventType.CRASH, isRun && isComplete ? Level.OK : Level.WARNING, what + where + how + why);
    event.getEventBuilder().setTaskId(task.getId()).setExitCode(exitCode);
    return event;
  }

  private static String crash(Task task) {
    return "task " + (task.getSlot() == 0 ? "" : task.getSlot() + " ") + switch (task.getStatus().getState()) {
      case REJECTED -> "could not start";
      case COMPLETE -> "exited";
      default -> task.getStatus().getContainer().getExitCode() > 0 ? "crashed" : "failed";
    };
  }
}

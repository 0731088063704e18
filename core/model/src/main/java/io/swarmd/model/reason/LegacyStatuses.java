package io.swarmd.model.reason;

import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateStatus;
import io.swarmd.model.reason.RunningMessage.Phase;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the fields of a status from its text. Only for statuses without valid fields: those of releases before 0.6, also if
 * stored long ago, and of stock Docker Engines. No other class may interpret these texts.
 */
final class LegacyStatuses {

  /** The first match counts. Phrases that the output of a program may follow come before those that it may contain. */
  private static final List<ReasonCode> TASK_CODES = List.of(ReasonCode.HELD_BY_BACKUP, ReasonCode.HELD_BY_RESTORE,
      ReasonCode.WRONG_DATA, ReasonCode.WAITING, ReasonCode.NOT_HEALTHY_YET, ReasonCode.UNHEALTHY, ReasonCode.NODE_OUT_OF_MEMORY,
      ReasonCode.OUT_OF_MEMORY, ReasonCode.TASK_EXITED, ReasonCode.PREPARATION_INTERRUPTED, ReasonCode.NO_RESOURCES,
      ReasonCode.DISK_FULL, ReasonCode.CONSTRAINTS_UNMET);
  private static final List<ReasonCode> NODE_CODES =
      List.of(ReasonCode.NO_RESOURCES, ReasonCode.DISK_FULL, ReasonCode.CONSTRAINTS_UNMET, ReasonCode.WAITING);
  private static final List<Phase> PHASES = List.of(Phase.values());

  private static final Pattern SERVICE = Pattern.compile("waits for ([\\w.-]+): ");
  private static final Pattern NODE = Pattern.compile("waits for (?:node )?([\\w.-]+), which ");
  private static final Pattern FAILED_TASK = Pattern.compile("failure (?:or early termination )?of task ([^\\s:]+)");
  private static final Pattern RESTARTS =
      Pattern.compile(RunningMessage.RESTARTS + "(\\d{1,18})" + RunningMessage.CAUSE + "(.*)", Pattern.DOTALL);

  private LegacyStatuses() {}

  static TaskReason reason(TaskStatus status) {
    return ReasonCode.REJECTED_BY_MANAGER.isIn(status.getMessage())
        ? new TaskReason(ReasonCode.REJECTED_BY_MANAGER, status.getErr()) : error(status.getErr());
  }

  static UpdateReason reason(UpdateStatus status) {
    String message = status.getMessage();
    if (ReasonCode.UPDATE_FAILED.isIn(message)) {
      return failure(message.split(ReasonCode.UPDATE_FAILED.toString(), 2)[1]);
    }
    return ReasonCode.ROLLBACK_REQUESTED.isIn(message) ? UpdateReason.ROLLBACK_REQUESTED : UpdateReason.NONE;
  }

  static UpdateReason failure(String text) {
    Matcher task = FAILED_TASK.matcher(text);
    if (task.lookingAt()) {
      return new UpdateReason(ReasonCode.TASK_FAILED, task.group(1), text);
    }
    return ReasonCode.IMAGE_MISSING.isIn(text) ? new UpdateReason(ReasonCode.IMAGE_MISSING, "", text) : UpdateReason.failed(text);
  }

  static RunningMessage running(String message) {
    Phase phase = PHASES.stream().filter(each -> message.startsWith(each.text)).findFirst().orElse(Phase.SERVING);
    Matcher restarts = RESTARTS.matcher(message);
    return restarts.find() ? new RunningMessage(phase, Long.parseLong(restarts.group(1)), error(restarts.group(2)))
        : new RunningMessage(phase, 0, TaskReason.NONE);
  }

  private static TaskReason error(String text) {
    if (text.isEmpty()) {
      return TaskReason.NONE;
    }
    Matcher node = NODE.matcher(text);
    if (node.lookingAt()) {
      return firstMatch(NODE_CODES, text).blockedByNode(node.group(1));
    }
    TaskReason reason = firstMatch(TASK_CODES, text);
    Matcher service = SERVICE.matcher(text);
    return service.lookingAt() ? reason.blockedByService(service.group(1)) : reason;
  }

  private static TaskReason firstMatch(List<ReasonCode> codes, String text) {
    return new TaskReason(codes.stream().filter(code -> code.isIn(text)).findFirst().orElse(ReasonCode.OTHER), text);
  }
}

package io.swarmd.model.reason;

import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.Blocker;
import io.swarmd.api.v1.StatusReason;
import java.util.Set;

/**
 * The error of a task, and what it means (docs/reference/wire.md, 4).
 *
 * @param blocker the object that the task waits for; the default instance if there is none
 */
public record TaskReason(ReasonCode code, String text, Blocker blocker) {

  public static final TaskReason NONE = other("");

  private static final Set<ReasonCode> WAITS =
      Set.of(ReasonCode.WAITING, ReasonCode.HELD_BY_BACKUP, ReasonCode.HELD_BY_RESTORE, ReasonCode.WRONG_DATA);

  public TaskReason(ReasonCode code, String text) {
    this(code, text, Blocker.getDefaultInstance());
  }

  /** An error that no rule depends on. */
  public static TaskReason other(String text) {
    return new TaskReason(ReasonCode.OTHER, text);
  }

  public static TaskReason waitsFor(String what) {
    return new TaskReason(ReasonCode.WAITING, ReasonCode.WAITING + " for " + what);
  }

  public static TaskReason of(Task task) {
    return of(task.getStatus());
  }

  public static TaskReason of(TaskStatus status) {
    StatusReason fields = status.getReason();
    if (!status.hasReason() || fields.getTextHash() != TextHash.of(status.getErr())) {
      return LegacyStatuses.reason(status);
    }
    return new TaskReason(ReasonCode.named(fields.getCode()), status.getErr(), fields.getBlocker());
  }

  /** Sets the error and its fields. */
  public TaskStatus.Builder writeTo(TaskStatus.Builder status) {
    if (equals(NONE)) {
      return status.clearErr().clearReason();
    }
    StatusReason.Builder fields = StatusReason.newBuilder().setTextHash(TextHash.of(text)).setCode(code.name());
    return status.setErr(text).setReason(hasBlocker() ? fields.setBlocker(blocker) : fields);
  }

  public TaskReason blockedByService(String name) {
    return new TaskReason(code, text, Blocker.newBuilder().setService(name).build());
  }

  public TaskReason blockedByNode(String nameOrId) {
    return new TaskReason(code, text, Blocker.newBuilder().setNode(nameOrId).build());
  }

  public TaskReason blockedByVolume(String name) {
    return new TaskReason(code, text, Blocker.newBuilder().setVolume(name).build());
  }

  public TaskReason withCode(ReasonCode other) {
    return new TaskReason(other, text, blocker);
  }

  public boolean is(ReasonCode other) {
    return code == other;
  }

  public boolean isWaiting() {
    return WAITS.contains(code) || hasBlocker();
  }

  public boolean isHeldByBackupOrRestore() {
    return is(ReasonCode.HELD_BY_BACKUP) || is(ReasonCode.HELD_BY_RESTORE);
  }

  /** Whether the task's program ran and failed. */
  public boolean isExit() {
    return is(ReasonCode.TASK_EXITED) || is(ReasonCode.UNHEALTHY) || isOutOfMemory();
  }

  public boolean isOutOfMemory() {
    return is(ReasonCode.OUT_OF_MEMORY) || is(ReasonCode.NODE_OUT_OF_MEMORY);
  }

  /** The text for a sentence that already names the task. */
  public String shortText() {
    return text.replaceFirst("^" + ReasonCode.TASK_EXITED, "");
  }

  private boolean hasBlocker() {
    return blocker.getNameCase() != Blocker.NameCase.NAME_NOT_SET;
  }
}

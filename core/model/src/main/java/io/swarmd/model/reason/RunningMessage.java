package io.swarmd.model.reason;

import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.TaskActivity;
import java.util.stream.Stream;

/**
 * The status message of a task in the state RUNNING (docs/reference/dispatch/restarts-without-managers.md). Observed states never
 * go down, so a task that its node restarts stays RUNNING, and the message says what it does. Every manager stores that.
 *
 * @param restarts how often the node has restarted the task
 * @param lastCause why it did so the last time
 */
public record RunningMessage(Phase phase, long restarts, TaskReason lastCause) {

  static final String RESTARTS = "restarts without a manager: ";
  static final String CAUSE = ", last cause: ";

  /** Nearly all tasks have this, so it is stored without fields. */
  private static final RunningMessage STARTED = new RunningMessage(Phase.SERVING, 0, TaskReason.NONE);

  /** What the task does. */
  public enum Phase {
    SERVING("started"),
    /** It is unhealthy or its process is gone, and the result is not known yet. */
    STOPPING(ReasonCode.NOT_SERVING + "stopping"),
    /** The status has its error, which is empty after a success. */
    EXITED(ReasonCode.NOT_SERVING + "exited"),
    RESTARTING(ReasonCode.NOT_SERVING + "restarting"),
    STOPPING_WITH_NODE(ReasonCode.STOPPING_WITH_NODE.toString()),
    /** It was told to stop, and its processes are gone. */
    CLEANING_UP(ReasonCode.CLEANING_UP.toString());

    final String text;

    Phase(String text) {
      this.text = text;
    }
  }

  public static RunningMessage of(TaskStatus status) {
    String text = status.getMessage();
    if (text.equals(Phase.SERVING.text)) {
      return STARTED;
    }
    TaskActivity fields = status.getActivity();
    if (!status.hasActivity() || fields.getTextHash() != TextHash.of(text)) {
      return LegacyStatuses.running(text);
    }
    TaskReason cause = new TaskReason(ReasonCode.named(fields.getLastCode()), fields.getLastCause());
    return Stream.of(Phase.values()).filter(known -> known.name().equals(fields.getPhase())).findFirst()
        .map(known -> new RunningMessage(known, fields.getRestarts(), cause)).orElseGet(() -> LegacyStatuses.running(text));
  }

  /** Sets the message and its fields. */
  public TaskStatus.Builder writeTo(TaskStatus.Builder status) {
    status.setMessage(text());
    if (equals(STARTED)) {
      return status.clearActivity();
    }
    return status.setActivity(TaskActivity.newBuilder().setTextHash(TextHash.of(text())).setPhase(phase.name())
        .setRestarts(restarts).setLastCause(lastCause.text()).setLastCode(lastCause.code().name()));
  }

  /** Whether the task has stopped serving without being told to. */
  public boolean isDown() {
    return phase == Phase.STOPPING || phase == Phase.EXITED || phase == Phase.RESTARTING;
  }

  public RunningMessage in(Phase next) {
    return new RunningMessage(next, restarts, lastCause);
  }

  public RunningMessage restarting(TaskReason cause) {
    return new RunningMessage(Phase.RESTARTING, restarts + 1, cause);
  }

  public String text() {
    // Older managers compare the whole message for these phases.
    boolean isFixed = phase == Phase.STOPPING_WITH_NODE || phase == Phase.CLEANING_UP;
    return restarts == 0 || isFixed ? phase.text : phase.text + "; " + summary();
  }

  /** For lists of tasks; empty if the task has been serving since its first start. */
  public String note() {
    return isDown() ? text() : summary();
  }

  private String summary() {
    return restarts == 0 ? "" : RESTARTS + restarts + CAUSE + lastCause.text();
  }
}

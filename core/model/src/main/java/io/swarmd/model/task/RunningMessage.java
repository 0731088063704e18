package io.swarmd.model.task;

import io.swarmd.api.TaskStatus;
import io.swarmd.model.reason.ReasonCode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The status message of a task in the state RUNNING (docs/reference/dispatch/restarts-without-managers.md). Observed states never
 * go down, so a task that its node restarts stays RUNNING, and the message says what it does. Every manager stores that.
 *
 * @param restarts how often the node has restarted the task
 * @param lastCause why it did so the last time
 */
public record RunningMessage(Phase phase, long restarts, String lastCause) {

  private static final String RESTARTS = "restarts without a manager: ";
  private static final String CAUSE = ", last cause: ";
  private static final Pattern SUMMARY = Pattern.compile(RESTARTS + "(\\d{1,18})" + CAUSE + "(.*)", Pattern.DOTALL);

  /** What the task does. */
  public enum Phase {
    SERVING("started"),
    /** It is unhealthy or its process is gone, and the result is not known yet. */
    STOPPING(ReasonCode.NOT_SERVING + "stopping"),
    /** The status has its error, which is empty after a success. */
    EXITED(ReasonCode.NOT_SERVING + "exited"),
    RESTARTING(ReasonCode.NOT_SERVING + "restarting");

    private final String text;

    Phase(String text) {
      this.text = text;
    }
  }

  public static RunningMessage of(TaskStatus status) {
    String text = status.getMessage();
    Phase phase = Stream.of(Phase.values()).filter(each -> text.startsWith(each.text)).findFirst().orElse(Phase.SERVING);
    Matcher summary = SUMMARY.matcher(text);
    return summary.find() ? new RunningMessage(phase, Long.parseLong(summary.group(1)), summary.group(2))
        : new RunningMessage(phase, 0, "");
  }

  public RunningMessage in(Phase next) {
    return new RunningMessage(next, restarts, lastCause);
  }

  public RunningMessage restarting(String cause) {
    return new RunningMessage(Phase.RESTARTING, restarts + 1, cause);
  }

  public String text() {
    return restarts == 0 ? phase.text : phase.text + "; " + summary();
  }

  /** For lists of tasks; empty if the task has been serving since its first start. */
  String note() {
    return phase == Phase.SERVING ? summary() : text();
  }

  private String summary() {
    return restarts == 0 ? "" : RESTARTS + restarts + CAUSE + lastCause;
  }
}

package io.swarmd.agent.exec;

import io.swarmd.api.ContainerStatus;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.resource.Amounts;

/** A task ended with an exit code other than zero (dispatch sheet, 5.6.1). */
public final class ExitFailure extends RuntimeException {

  private static final int KILLED = 137;

  private final transient ContainerStatus status;

  public ExitFailure(ContainerStatus status) {
    this(ReasonCode.TASK_EXITED + "non-zero exit (" + status.getExitCode() + ")", status);
  }

  public ExitFailure(ContainerStatus status, String cause) {
    this(ReasonCode.TASK_EXITED + "non-zero exit (" + status.getExitCode() + "): " + cause, status);
  }

  private ExitFailure(String message, ContainerStatus status) {
    super(message);
    this.status = status;
  }

  /**
   * A failure of a task in which the kernel killed a process for lack of memory. If the task's main process was not the one
   * killed, the task may have ended for another reason.
   *
   * @param limitBytes 0 without a limit: the machine itself was out of memory
   */
  public static ExitFailure outOfMemory(ContainerStatus status, long limitBytes) {
    String limit = limitBytes > 0 ? "limit " + Amounts.bytes(limitBytes) : "this node has none left";
    return status.getExitCode() == KILLED ? new ExitFailure("out of memory: " + limit, status)
        : new ExitFailure(status, "a process of it ran out of memory, " + limit);
  }

  /** The status of the ended container or process, with its exit code. */
  public ContainerStatus status() {
    return status;
  }
}

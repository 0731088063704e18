package io.swarmd.agent.exec;

import io.swarmd.api.ContainerStatus;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.resource.Amounts;

/** A task ended with an exit code other than zero (dispatch sheet, 5.6.1). */
public final class ExitFailure extends RuntimeException {

  /** The exit code after SIGKILL. */
  public static final int KILLED = 137;

  private final transient ContainerStatus status;
  private final ReasonCode code;

  public ExitFailure(ContainerStatus status) {
    this(ReasonCode.TASK_EXITED, exit(status), status);
  }

  public ExitFailure(ContainerStatus status, String cause) {
    this(ReasonCode.TASK_EXITED, exit(status) + ": " + cause, status);
  }

  private ExitFailure(ReasonCode code, String message, ContainerStatus status) {
    super(message);
    this.code = code;
    this.status = status;
  }

  private static String exit(ContainerStatus status) {
    return ReasonCode.TASK_EXITED + "non-zero exit (" + status.getExitCode() + ")";
  }

  /** A failure of a task that was stopped because its health check failed. */
  public static ExitFailure unhealthy(ContainerStatus status, String verdict) {
    return new ExitFailure(ReasonCode.UNHEALTHY, exit(status) + ": " + verdict, status);
  }

  /**
   * A failure of a task in which the kernel killed a process for lack of memory. If the task's main process was not the one
   * killed, the task may have ended for another reason.
   *
   * @param limitBytes 0 if the machine itself was out of memory
   */
  public static ExitFailure outOfMemory(ContainerStatus status, long limitBytes) {
    String limit = limitBytes > 0 ? "limit " + Amounts.bytes(limitBytes) : ReasonCode.NODE_OUT_OF_MEMORY.toString();
    String message = status.getExitCode() == KILLED ? "out of memory: " + limit
        : exit(status) + ": a process of it ran out of memory, " + limit;
    return new ExitFailure(limitBytes > 0 ? ReasonCode.OUT_OF_MEMORY : ReasonCode.NODE_OUT_OF_MEMORY, message, status);
  }

  /** The end of a task that has to start again in the new namespace of another service. */
  public static ExitFailure ownerStopped(ContainerStatus status, String owner) {
    return new ExitFailure(ReasonCode.OWNER_STOPPED, "stopped with " + owner + ", whose namespace it shares", status);
  }

  /** The end of a task that its Engine stopped when it shut down. */
  public static ExitFailure engineStopped(ContainerStatus status) {
    String message = status.getExitCode() == 0 ? "the Engine was stopped" : exit(status);
    return new ExitFailure(ReasonCode.STOPPED_WITH_NODE, message, status);
  }

  public ReasonCode code() {
    return code;
  }

  /** The status of the ended container or process, with its exit code. */
  public ContainerStatus status() {
    return status;
  }
}

package io.swarmd.agent.exec;

import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;

/** A failure that may pass. The task keeps its state and shows the error, and the call is repeated. */
public final class TemporaryFailure extends RuntimeException {

  private final ReasonCode code;
  private final String blockingNode;

  public TemporaryFailure(String message) {
    this(ReasonCode.OTHER, message, "");
  }

  public TemporaryFailure(String message, Throwable cause) {
    super(message, cause);
    this.code = ReasonCode.OTHER;
    this.blockingNode = "";
  }

  private TemporaryFailure(ReasonCode code, String message, String blockingNode) {
    super(message);
    this.code = code;
    this.blockingNode = blockingNode;
  }

  /** The task must not start on the data that the node has now. */
  public static TemporaryFailure wrongData(String why) {
    return new TemporaryFailure(ReasonCode.WRONG_DATA, ReasonCode.WRONG_DATA + why, "");
  }

  public static TemporaryFailure waitsFor(String what) {
    return new TemporaryFailure(ReasonCode.WAITING, TaskReason.waitsFor(what).text(), "");
  }

  /** @param nodeId empty if it is unknown */
  public static TemporaryFailure blockedByNode(String nodeId, String message) {
    return new TemporaryFailure(ReasonCode.OTHER, message, nodeId);
  }

  /** The node that the task waits for; may be empty. */
  public String blockingNode() {
    return blockingNode;
  }

  public ReasonCode code() {
    return code;
  }
}

package io.swarmd.model.reason;

import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reason that code branches on. Its name is sent beside the message (docs/reference/wire.md, 4). The message keeps a fixed
 * phrase, because SwarmKit, earlier releases and stored statuses have only that.
 */
public enum ReasonCode {

  /** None of the others, whatever the message contains. */
  OTHER("", (_, _) -> false),
  // Errors of calls.
  OUT_OF_SEQUENCE("update out of sequence", String::contains),
  TOO_LARGE("raft message is too large", String::contains),
  PORT_IN_USE("is already in use", String::contains),
  NODE_REMOVED(" was removed from swarm", String::contains),
  NODE_UNAUTHORIZED("Permission denied", String::startsWith),
  NODE_CLONED("", (_, _) -> false),
  DEPENDENCY_MISSING("not found", String::startsWith),
  /** Nothing was written. SwarmKit has the same text for an unknown outcome, so only the code counts. */
  NOT_LEADER("", (_, _) -> false),
  OUTCOME_UNKNOWN("outcome unknown: ", String::startsWith),
  SOURCE_NODE_FAILED("node ", String::startsWith),
  // Only read in errors of earlier releases.
  OVER_QUOTA("quota", String::contains),
  // Statuses of tasks.
  WAITING("waits", String::startsWith),
  HELD_BY_BACKUP("waits for the backup of volume ", String::startsWith),
  HELD_BY_RESTORE("waits for the restore of volume ", String::startsWith),
  WRONG_DATA("waits for its data: ", String::startsWith),
  NOT_HEALTHY_YET("not healthy yet: ", String::startsWith),
  STOPPING_WITH_NODE("stopping with its node", String::equals),
  /** The task ended because swarmd or the Engine stopped. */
  STOPPED_WITH_NODE("", (_, _) -> false),
  NOT_SERVING("not serving: ", String::startsWith),
  CLEANING_UP("stopped, cleaning up", String::equals),
  REJECTED_BY_MANAGER("task rejected by ", String::startsWith),
  TASK_EXITED("task: ", String::startsWith),
  UNHEALTHY("unhealthy container", String::contains),
  OUT_OF_MEMORY("out of memory", String::contains),
  /** The node stopped the task, because the owner of a namespace that it shares has stopped. */
  OWNER_STOPPED("", (_, _) -> false),
  /** The node has seen the task exit with 0 by itself, and its service may complete. There is no message. */
  FINISHED("", (_, _) -> false),
  /** The task was killed below its own limit. */
  NODE_OUT_OF_MEMORY("this node has none left", String::endsWith),
  /** The node has checked that no other container starts either. The message is the Engine's. */
  RUNTIME_FAILED("", (_, _) -> false),
  NO_RESOURCES("insufficient resources", String::contains),
  DISK_FULL("disk full", String::contains),
  CONSTRAINTS_UNMET("scheduling constraints not satisfied", String::contains),
  /** The error of a Docker Engine when a task changes while the Engine prepares it. */
  PREPARATION_INTERRUPTED("node is missing network attachments", String::contains),
  // Statuses of updates.
  UPDATE_FAILED(" due to ", String::contains),
  TASK_FAILED("failure or early termination of ", String::contains),
  IMAGE_MISSING("a missing image", String::contains),
  ROLLBACK_REQUESTED("manually requested rollback", String::startsWith),
  // Problems of routes and backups.
  ROUTE_NOT_SERVED("not served: ", String::startsWith),
  ROUTE_WITHOUT_TASK("no task runs: ", String::startsWith),
  ROUTE_PORT_CLOSED("no task takes connections on port ", String::startsWith),
  ROUTE_FAILING("", (_, _) -> false),
  CERTIFICATE("certificate", String::contains),
  DUMP_FAILED("the dump command ended with ", String::contains);

  private static final Map<String, ReasonCode> BY_NAME =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(ReasonCode::name, code -> code));

  private final String phrase;
  private final BiPredicate<String, String> position;

  ReasonCode(String phrase, BiPredicate<String, String> position) {
    this.phrase = phrase;
    this.position = position;
  }

  /** A later release may send codes that this one does not know. */
  public static ReasonCode named(String name) {
    return BY_NAME.getOrDefault(name, OTHER);
  }

  /** The code alone decides. It is empty if the peer sent none, and only then is the message read. */
  public boolean matches(String code, String message) {
    return code.isEmpty() ? isIn(message) : name().equals(code);
  }

  /** @param message may be null, like the description of a gRPC status */
  public boolean isIn(String message) {
    return message != null && position.test(message, phrase);
  }

  /** The phrase. */
  @Override
  public String toString() {
    return phrase;
  }
}

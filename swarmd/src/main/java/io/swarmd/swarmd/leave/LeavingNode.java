package io.swarmd.swarmd.leave;

import io.grpc.Channel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The node as seen by the code that makes it leave. */
public interface LeavingNode {

  String nodeId();

  /** Whether its certificate is a manager's. */
  boolean isManager();

  /** Whether the managers reject it, because another process runs as this node. */
  default boolean isClone() {
    return false;
  }

  /** A channel to its own manager, while that has a leader. */
  Optional<Channel> manager();

  /** Completes once the node is no longer a manager. */
  CompletableFuture<Void> becomesWorker();

  /**
   * Reserves the right to end the node.
   *
   * @return false when the node is already ending
   */
  boolean beginEnd();

  /** Completes when none of its tasks runs; does not inform the managers. */
  CompletableFuture<Void> endTasks();

  /** Stops the node's other parts, and erases all its data on disk. Blocks. */
  void erase();

  /**
   * Ends the process, once waiting callers have their answers.
   *
   * @param failure the reason, unless the node has left
   */
  void end(Optional<String> failure);

  /** The longest time that any of its tasks may take to stop. */
  default Duration longestGrace() {
    return Duration.ZERO;
  }
}

package io.swarmd.agent.access;

import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.TaskWork;
import java.io.IOException;
import java.util.Optional;

/**
 * Opens commands and connections in one task. Calls may block. They throw a runtime exception, whose message is shown to users,
 * when something cannot be opened.
 */
public interface TaskAccess {

  /**
   * Starts another command in the task. Unless the command says otherwise, it gets the task's user, environment and working
   * directory.
   *
   * @throws IllegalArgumentException if the command cannot be run; {@link CommandNotFound} if it does not exist
   */
  TaskConnection run(TaskCommand command) throws IOException;

  /**
   * Connects to the own command of a one-off task, so that none of its output is missed.
   *
   * @param start starts the task, and blocks until it runs
   * @throws IllegalArgumentException as {@link #run} does
   */
  default TaskConnection attach(TaskCommand command, Runnable start) throws IOException {
    throw new IllegalStateException("this node runs no one-off commands");
  }

  /** Connects to a TCP port on the task's own localhost. */
  TaskConnection connect(int port) throws IOException;

  /** The version of the Docker API that the task's Engine supports, such as 1.41. */
  default String engineApi() {
    throw new IllegalStateException("the task is a process, not a container: use \"swarmctl task exec\"");
  }

  /**
   * Starts an Engine API call about the task's container. Writing to the connection sends the request body; reading returns the
   * complete response.
   */
  default TaskConnection call(EngineCall call) throws IOException {
    throw new IllegalStateException("there is no Engine");
  }

  /** Probes the paths from the task to others in one of its networks. */
  default NetworkProbeResult probe(NetworkProbe probe) throws IOException {
    throw new IllegalStateException("the task is in no network of this node's swarmd");
  }

  /** The task's connections and its ports on loopback. It has none unless it is in a network of this node's swarmd. */
  default TaskWork networkWork() {
    return TaskWork.getDefaultInstance();
  }

  /** The sockets on which the task listens; empty if this node cannot see them. */
  default Optional<ListeningSockets> listeningSockets() {
    return Optional.empty();
  }
}

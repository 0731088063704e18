package io.swarmd.embed.start;

import io.swarmd.agent.exec.TaskExecutor;

/** Starts the nodes of one swarm. Thread-safe: nodes may wait for one another. */
public interface NodeStarter extends AutoCloseable {

  /**
   * Starts or restarts a node; returns when the managers have admitted it.
   *
   * @param executor runs its tasks; closed with the node
   * @throws RuntimeException with a one-line message if it cannot be started
   */
  StartedNode start(NodePlan plan, TaskExecutor executor);

  /** Releases what the nodes shared; call it once they are closed. */
  @Override
  void close();
}

package io.swarmd.embed;

import io.grpc.Channel;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.embed.start.NodePlan;
import io.swarmd.embed.start.NodeStarter;
import io.swarmd.embed.start.StartedNode;
import java.util.Optional;
import java.util.function.Supplier;

/** One node of a swarm, valid as long as the swarm. Thread-safe. */
public final class SwarmNode {

  private final NodePlan plan;
  private final NodeStarter starter;
  private final Supplier<TaskExecutor> executor;
  private volatile Optional<StartedNode> running = Optional.empty();
  private volatile String id = "";

  SwarmNode(NodePlan plan, NodeStarter starter, Supplier<TaskExecutor> executor) {
    this.plan = plan;
    this.starter = starter;
    this.executor = executor;
  }

  /** Such as {@code worker-1}; also its host name, for constraints like {@code node.hostname==worker-1}. */
  public String name() {
    return plan.name();
  }

  /** Its id in the cluster, as in {@code docker node ls}. */
  public String id() {
    return id;
  }

  /** Whether it was started as a manager. */
  public boolean isManager() {
    return plan.isManager();
  }

  public boolean isRunning() {
    return running.isPresent();
  }

  /**
   * Starts the node again after {@link #stop} or {@link #kill}, and waits until the managers have admitted it. Does nothing when
   * it is running.
   *
   * @throws IllegalStateException when they do not, for example because too few of them run
   */
  public synchronized void start() {
    if (running.isEmpty()) {
      StartedNode started = starter.start(plan, executor.get());
      id = started.id();
      running = Optional.of(started);
    }
  }

  /** Stops the node gracefully: stops its tasks and notifies the managers. Does nothing if it is not running. */
  public synchronized void stop() {
    Optional<StartedNode> stopped = running;
    running = Optional.empty();
    stopped.ifPresent(StartedNode::stop);
  }

  /**
   * Kills the node without notice, like a power failure. The managers detect it after three missed heartbeats and start its tasks
   * on other nodes. Does nothing if it is not running.
   */
  public synchronized void kill() {
    Optional<StartedNode> killed = running;
    running = Optional.empty();
    killed.ifPresent(StartedNode::close);
  }

  Optional<Channel> manager() {
    return running.flatMap(StartedNode::manager);
  }

  @Override
  public String toString() {
    return plan.name();
  }
}

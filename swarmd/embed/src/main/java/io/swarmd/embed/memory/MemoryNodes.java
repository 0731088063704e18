package io.swarmd.embed.memory;

import io.grpc.Channel;
import io.swarmd.agent.Agent;
import io.swarmd.agent.AgentListener;
import io.swarmd.agent.AgentSettings;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.dispatch.GrpcDispatcherClient;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.embed.start.Deadline;
import io.swarmd.embed.start.NodePlan;
import io.swarmd.embed.start.NodeStarter;
import io.swarmd.embed.start.StartedNode;
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Starts the nodes of a swarm whose managers keep their state in memory. */
public final class MemoryNodes implements NodeStarter {

  private final Environment environment = new RealEnvironment();
  private final Cluster cluster;
  private final Managers managers;

  /** @param nodes all nodes that will be started */
  public MemoryNodes(List<NodePlan> nodes) {
    cluster = new Cluster(environment, nodes);
    managers = new Managers(environment, cluster,
        nodes.stream().filter(NodePlan::isManager).map(NodePlan::name).toList());
  }

  @Override
  public StartedNode start(NodePlan plan, TaskExecutor executor) {
    if (plan.isManager()) {
      managers.start(plan.name());
    }
    MemoryNode node = new MemoryNode(environment, cluster, managers, plan, executor);
    try {
      node.awaitReady();
      return node;
    } catch (RuntimeException failed) {
      node.close();
      throw failed;
    }
  }

  @Override
  public void close() {
    managers.close();
  }

  /** A node of a swarm in memory: an agent, and on a manager a channel to it. */
  private static final class MemoryNode implements StartedNode {

    private static final Duration FINAL_REPORT_TIMEOUT = Duration.ofSeconds(2);

    private final String id;
    private final Managers managers;
    private final NodePlan plan;
    private final TaskExecutor executor;
    private final Agent agent;

    MemoryNode(Environment environment, Cluster cluster, Managers managers, NodePlan plan, TaskExecutor executor) {
      this.id = cluster.nodeId(plan.name());
      this.managers = managers;
      this.plan = plan;
      this.executor = executor;
      this.agent = new Agent(environment, AgentSettings.defaults().withHostname(plan.name()).withTlsInfo(cluster::tlsInfo),
          callbacks -> new GrpcDispatcherClient(CallerHeader.of(id, managers.any()), callbacks, served -> {}),
          executor, new MemoryTaskDatabase(), AgentListener.NONE);
    }

    void awaitReady() {
      agent.start(managers.firstElection());
      Deadline.await(agent.ready(), "the managers to let " + plan.name() + " in");
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public Optional<Channel> manager() {
      return plan.isManager() ? managers.channel(plan.name()) : Optional.empty();
    }

    @Override
    public void stop() {
      end(agent.stop(FINAL_REPORT_TIMEOUT));
    }

    @Override
    public void close() {
      end(agent.detach());
    }

    private void end(CompletableFuture<Void> agentStopped) {
      try {
        Deadline.await(agentStopped, "the tasks of " + plan.name() + " to stop");
      } finally {
        executor.close();
        if (plan.isManager()) {
          managers.stop(plan.name());
        }
      }
    }
  }
}

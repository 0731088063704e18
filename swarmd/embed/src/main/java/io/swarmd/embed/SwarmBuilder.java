package io.swarmd.embed;

import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.hollow.HollowExecutor;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.embed.disk.DiskNodes;
import io.swarmd.embed.memory.MemoryNodes;
import io.swarmd.embed.start.Deadline;
import io.swarmd.embed.start.NodePlan;
import io.swarmd.embed.start.NodeStarter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Configures and starts a swarm. Not thread-safe; may start several swarms. */
public final class SwarmBuilder {

  /** More than any service reserves: the scheduler's own tests cover nodes that are full. */
  private static final int CPUS = 1024;
  private static final long MEMORY_BYTES = 1L << 44;

  private int managers = 1;
  private int workers;
  private Optional<TaskRunner> runner = Optional.empty();
  private Optional<Path> directory = Optional.empty();

  SwarmBuilder() {}

  /**
   * The number of managers; the default is one.
   *
   * @throws IllegalArgumentException for less than one
   */
  public SwarmBuilder managers(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("managers: " + count + " is invalid: a swarm needs at least one");
    }
    managers = count;
    return this;
  }

  /**
   * The number of workers in addition to the managers, which also run tasks; the default is none.
   *
   * @throws IllegalArgumentException for a negative number
   */
  public SwarmBuilder workers(int count) {
    if (count < 0) {
      throw new IllegalArgumentException("workers: " + count + " must not be negative");
    }
    workers = count;
    return this;
  }

  /** Runs the tasks of all nodes. Without a runner, tasks do nothing, and count as running until they are stopped. */
  public SwarmBuilder runner(TaskRunner tasks) {
    runner = Optional.of(tasks);
    return this;
  }

  /**
   * Makes the managers store their state in this directory, replicated by Raft, for the next swarm that is started with it.
   * Without it everything is in memory and lost with the swarm.
   *
   * @param path used by one swarm at a time; created if missing
   */
  public SwarmBuilder directory(Path path) {
    directory = Optional.of(path);
    return this;
  }

  /**
   * Starts the swarm and waits until all its nodes are ready.
   *
   * @throws IllegalArgumentException if the directory cannot be used
   * @throws IllegalStateException with a one-line message if a node fails to start; the swarm is then cleaned up
   */
  public Swarm start() {
    List<NodePlan> plans = Stream.concat(
        IntStream.rangeClosed(1, managers).mapToObj(number -> new NodePlan("manager-" + number, true)),
        IntStream.rangeClosed(1, workers).mapToObj(number -> new NodePlan("worker-" + number, false))).toList();
    NodeStarter starter = directory.<NodeStarter>map(path -> new DiskNodes(path, plans)).orElseGet(() -> new MemoryNodes(plans));
    Optional<TaskRunner> tasks = runner;
    Swarm swarm = new Swarm(starter,
        plans.stream().map(plan -> new SwarmNode(plan, starter, () -> executor(plan, tasks))).toList());
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      startAll(swarm.nodes(), each);
      awaitReady(swarm);
      return swarm;
    } catch (RuntimeException | Error failed) {
      swarm.close();
      throw failed;
    }
  }

  /** Nodes wait for one another, so when one fails to start, the others are cancelled. */
  private static void startAll(List<SwarmNode> nodes, ExecutorService each) {
    List<CompletableFuture<Void>> starts = nodes.stream().map(node -> CompletableFuture.runAsync(node::start, each)).toList();
    CompletableFuture<Void> all = CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new));
    starts.forEach(start -> start.whenComplete((started, failure) -> {
      if (failure != null) {
        all.completeExceptionally(failure);
      }
    }));
    try {
      Deadline.await(all, "all nodes to start");
    } catch (RuntimeException failed) {
      each.shutdownNow();
      throw failed;
    }
  }

  private static TaskExecutor executor(NodePlan plan, Optional<TaskRunner> tasks) {
    return tasks.<TaskExecutor>map(given -> new RunnerExecutor(plan.name(), given, CPUS, MEMORY_BYTES))
        .orElseGet(() -> new HollowExecutor(plan.name(), CPUS, MEMORY_BYTES));
  }

  /** Clients see a node as ready slightly after it was admitted. */
  private static void awaitReady(Swarm swarm) {
    ControlGrpc.ControlBlockingStub control = ControlGrpc.newBlockingStub(swarm.control());
    Deadline.until(() -> control.listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count() == swarm.nodes().size(),
        "all nodes to be ready");
  }
}

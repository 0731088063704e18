package io.swarmd.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.simulation.machine.SimulatedTunnel;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** Configures a simulated swarm. Not thread-safe. Each call of {@link #start} starts an identical swarm. */
public final class SimulatedSwarmBuilder {

  private static final int CPUS = 4;
  private static final int MEMORY_GIB = 8;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private record Machine(int cpus, int memoryGib, Map<String, String> labels) {}

  private final long seed;
  private int managers = 1;
  private int workers;
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private TaskBehavior behavior = TaskBehavior.CALM;

  SimulatedSwarmBuilder(long seed) {
    this.seed = seed;
  }

  /**
   * Sets the number of managers, which also run tasks. They are named {@code manager-1} and so on. The default is 1.
   *
   * @throws IllegalArgumentException if the number is less than 1
   */
  public SimulatedSwarmBuilder managers(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("managers: " + count + " is invalid: a swarm needs at least one");
    }
    managers = count;
    return this;
  }

  /**
   * Sets the number of workers. They are named {@code worker-1} and so on, and have 4 CPUs and 8 GiB of memory each.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  public SimulatedSwarmBuilder workers(int count) {
    if (count < 0) {
      throw new IllegalArgumentException("workers: " + count + " must not be negative");
    }
    workers = count;
    return this;
  }

  /**
   * Adds a worker, or changes the hardware of an existing node.
   *
   * @param name also its host name
   * @param labels for constraints such as {@code node.labels.disk==ssd}
   */
  public SimulatedSwarmBuilder node(String name, int cpus, int memoryGib, Map<String, String> labels) {
    machines.put(name, new Machine(cpus, memoryGib, Map.copyOf(labels)));
    return this;
  }

  /**
   * Sets the longest time that a task takes to start, including the download of its image. Each task takes a random part of it.
   * The default is 2 s.
   */
  public SimulatedSwarmBuilder startsWithin(Duration maxDuration) {
    behavior = new TaskBehavior(maxDuration, Duration.ZERO, behavior.stop(), 0, 0, 0, 0, 0, behavior.lifetime(), behavior.work(),
        0);
    return this;
  }

  /** Starts the swarm, and advances the time until all its nodes are ready. */
  public SimulatedSwarm start() {
    Map<String, Machine> all = new LinkedHashMap<>();
    Machine usual = new Machine(CPUS, MEMORY_GIB, Map.of());
    IntStream.rangeClosed(1, managers).forEach(number -> all.put("manager-" + number, usual));
    IntStream.rangeClosed(1, workers).forEach(number -> all.put("worker-" + number, usual));
    all.putAll(machines);
    SimulatedEnvironment environment = new SimulatedEnvironment(seed);
    History history = new History(environment);
    Cluster cluster = new Cluster(environment, managers, new Machines(all), LogFaults.NONE, history);
    cluster.network().conditions(Conditions.GOOD);
    all.keySet().forEach(name -> cluster.addWorker(name).machine().behavior(behavior));
    cluster.start();
    while (!isReady(cluster)) {
      environment.runFor(POLL_INTERVAL);
    }
    history.begin();
    return new SimulatedSwarm(environment, cluster, history);
  }

  private static boolean isReady(Cluster cluster) {
    return cluster.leader().flatMap(SimulatedManager::store).filter(store -> store.view().all(Table.NODE).stream()
        .allMatch(node -> node.getStatus().getState() == NodeStatus.State.READY)).isPresent();
  }

  private record Machines(Map<String, Machine> machines) implements Cluster.Machines {

    @Override
    public NodeDescription describe(String nodeId) {
      Machine machine = machines.get(nodeId);
      NodeDescription.Builder description = MachineDescription.of(
          "simulated", "simulated", machine.cpus(), (long) machine.memoryGib() << 30).toBuilder().setHostname(nodeId);
      description.getEngineBuilder().putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
      SimulatedTunnel.describe(description, keyOf(nodeId), SimulatedMachine.ADDRESS);
      return description.build();
    }

    private static ByteString keyOf(String nodeId) {
      try {
        return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(nodeId.getBytes(UTF_8)));
      } catch (NoSuchAlgorithmException impossible) {
        throw new IllegalStateException(impossible);
      }
    }

    @Override
    public Map<String, String> labels(String nodeId) {
      return machines.get(nodeId).labels();
    }
  }
}

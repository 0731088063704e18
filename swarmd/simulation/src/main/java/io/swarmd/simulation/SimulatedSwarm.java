package io.swarmd.simulation;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.ServiceSpec;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A swarm in simulated time. Time advances only in {@link #pass} and in methods that wait for a response, such as {@link #ask}.
 * Not thread-safe. Need not be closed.
 */
public final class SimulatedSwarm {

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private final SimulatedEnvironment environment;
  private final Cluster cluster;
  private final History history;
  private final Elections elections;

  SimulatedSwarm(SimulatedEnvironment environment, Cluster cluster, History history) {
    this.environment = environment;
    this.cluster = cluster;
    this.history = history;
    this.elections = new Elections(environment, cluster, history);
  }

  /** Configures a new swarm. The seed determines all random events. */
  public static SimulatedSwarmBuilder withSeed(long seed) {
    return new SimulatedSwarmBuilder(seed);
  }

  /** Advances the simulated time. */
  public void pass(Duration span) {
    environment.runFor(span);
  }

  /** The time since the swarm was ready. */
  public Duration now() {
    return history.now();
  }

  /** Creates a service with this number of tasks. */
  public void createService(String name, int replicas) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage(name);
    createService(spec.build());
  }

  /**
   * Creates a service.
   *
   * @throws io.grpc.StatusRuntimeException if the managers reject it
   */
  public void createService(ServiceSpec spec) {
    CreateServiceRequest request = CreateServiceRequest.newBuilder().setSpec(spec).build();
    this.<CreateServiceResponse>ask((control, answer) -> control.createService(request, answer));
  }

  /**
   * Calls the control API and advances the time until the response arrives.
   *
   * @param call such as {@code (control, response) -> control.updateNode(request, response)}
   * @throws io.grpc.StatusRuntimeException if the managers reject the call or have no leader
   */
  public <A> A ask(BiConsumer<ControlGrpc.AsyncService, StreamObserver<A>> call) {
    Duration limit = now().plus(CALL_TIMEOUT);
    while (cluster.leader().isEmpty()) {
      advanceOrTimeOut(limit);
    }
    Answer<A> answer = new Answer<>();
    call.accept(cluster.leader().flatMap(SimulatedManager::control).orElseThrow(), answer);
    while (!answer.isDone()) {
      advanceOrTimeOut(limit);
    }
    return answer.get();
  }

  private void advanceOrTimeOut(Duration limit) {
    if (now().compareTo(limit) > 0) {
      throw Status.UNAVAILABLE.withDescription("no manager has answered for " + CALL_TIMEOUT.toSeconds() + " s")
          .asRuntimeException();
    }
    pass(POLL_INTERVAL);
  }

  /**
   * Cuts the power of a node. All its processes end without notice to the others.
   *
   * @throws IllegalArgumentException if there is no such node
   */
  public void kill(String node) {
    Optional<SimulatedManager> manager = manager(node);
    history.addEvent(node + " is killed");
    cluster.loseMachine(node);
    manager.ifPresent(killed -> elections.scheduleElection());
  }

  /** Starts a node after {@link #kill}: its agent, and its manager if it has one. */
  public void start(String node) {
    Optional<SimulatedManager> manager = manager(node);
    history.addEvent(node + " is started");
    cluster.network().reconnect(node);
    manager.ifPresent(started -> {
      cluster.start(started);
      elections.scheduleElection();
    });
    cluster.workers().stream().filter(worker -> worker.nodeId().equals(node)).forEach(cluster::start);
  }

  /** Disconnects a node from all others. Its tasks keep running. */
  public void cutOff(String node) {
    Optional<SimulatedManager> manager = manager(node);
    history.addEvent(node + " is cut off");
    cluster.cutOff(node);
    manager.ifPresent(elections::cutOff);
  }

  /** Connects a node again after {@link #cutOff}. */
  public void reconnect(String node) {
    Optional<SimulatedManager> manager = manager(node);
    history.addEvent(node + " is reconnected");
    cluster.network().reconnect(node);
    manager.ifPresent(elections::reconnected);
  }

  /** The manager on this node, if any. */
  private Optional<SimulatedManager> manager(String node) {
    if (cluster.workers().stream().noneMatch(worker -> worker.nodeId().equals(node))) {
      throw new IllegalArgumentException("there is no node " + node + ", but "
          + cluster.workers().stream().map(worker -> worker.nodeId()).toList());
    }
    return cluster.managers().stream().filter(manager -> manager.place().equals(node)).findFirst();
  }

  /** How many tasks of the service run now. */
  public long running(String service) {
    return history.service(service).running();
  }

  /**
   * The total time that the service ran fewer tasks than desired. The initial start is excluded, unless the tasks never all ran.
   */
  public Duration shortage(String service) {
    return history.service(service).shortage(now());
  }

  /** The number of tasks of the service over time. */
  public List<TaskCount> taskCounts(String service) {
    return history.service(service).counts();
  }

  /** All events since the swarm was ready. */
  public List<Event> events() {
    return history.events();
  }
}

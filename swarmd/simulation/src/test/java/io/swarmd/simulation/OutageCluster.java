package io.swarmd.simulation;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.simulation.check.Checks;
import io.swarmd.simulation.check.Convergence;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.Hardware;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Equal machines that each run an agent, with one network. Managers elect leaders as Raft does. */
final class OutageCluster {

  private static final int MAX_CONVERGENCE_SECONDS = 600;

  final Cluster cluster;
  final SimulatedEnvironment environment;
  private final Checks checks;
  private final Set<String> disconnected = new TreeSet<>();

  OutageCluster(long seed, int managers, int workers) {
    environment = new SimulatedEnvironment(seed);
    checks = new Checks(environment).withRunningCopies();
    NodeDescription hardware = Hardware.any(new Random(1)).describe();
    cluster = new Cluster(environment, managers, id -> hardware.toBuilder().setHostname(id).build(), LogFaults.NONE, checks);
    cluster.places().forEach(cluster::addWorker);
    IntStream.rangeClosed(1, workers).forEach(number -> cluster.addWorker("w" + number));
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> worker.machine().behavior(TaskBehavior.CALM));
    cluster.onHandOver(member -> {
      boolean isPossible = disconnected.isEmpty() && cluster.managers().get(member).isRunning();
      if (isPossible) {
        cluster.group().elect(member);
      }
      return isPossible;
    });
    cluster.start();
    advance(2);
    NetworkSpec.Builder network = NetworkSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName("app"));
    // Few addresses, so that a freed one is soon given out again.
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.9.0.0/26");
    control().orElseThrow().createNetwork(CreateNetworkRequest.newBuilder().setSpec(network).build(), ignored());
    advance(1);
  }

  private static <R> StreamObserver<R> ignored() {
    return new Answers().then(_ -> { });
  }

  Optional<ControlService> control() {
    return cluster.leader().flatMap(SimulatedManager::control);
  }

  StoreView view() {
    return checks.commits().latest().orElseThrow();
  }

  /** Creates a service, by default with one replica. */
  void create(String name, Consumer<ServiceSpec.Builder> settings) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name));
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:1");
    spec.getTaskBuilder().addNetworksBuilder().setTarget(view().byName(Table.NETWORK, "app").iterator().next().getId());
    settings.accept(spec);
    control().orElseThrow().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), ignored());
  }

  static Consumer<ServiceSpec.Builder> label(String name, String value) {
    return spec -> spec.getAnnotationsBuilder().putLabels(name, value);
  }

  /** One service of each kind that an outage treats differently. */
  List<String> createAllKinds() {
    create("web", spec -> spec.getReplicatedBuilder().setReplicas(3));
    create("global", ServiceSpec.Builder::getGlobalBuilder);
    create("sticky", label(Sticky.LABEL, "true"));
    create("waiting", label(NodeLoss.LABEL, "wait"));
    create("single", label(NodeLoss.LABEL, "at-most-one").andThen(spec -> spec.getReplicatedBuilder().setReplicas(2)));
    converge();
    return List.of("web", "global", "sticky", "waiting", "single");
  }

  Service service(String name) {
    return view().byName(Table.SERVICE, name).iterator().next();
  }

  /** Does nothing without a leader. */
  void update(String name, Consumer<ServiceSpec.Builder> change) {
    Service service = service(name);
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    change.accept(spec);
    control().ifPresent(api -> api.updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build(), ignored()));
  }

  void setAvailability(String nodeId, Availability availability) {
    Node node = view().get(Table.NODE, nodeId).orElseThrow();
    control().ifPresent(api -> api.updateNode(UpdateNodeRequest.newBuilder().setNodeId(nodeId)
        .setNodeVersion(node.getMeta().getVersion()).setSpec(node.getSpec().toBuilder().setAvailability(availability)).build(),
        ignored()));
  }

  Collection<Task> tasks(String service) {
    return view().find(Index.TASK_BY_SERVICE, service(service).getId());
  }

  /** The tasks of a service that really run. */
  List<Task> running(String service) {
    return tasks(service).stream()
        .filter(task -> !task.getNodeId().isEmpty())
        .filter(task -> node(task.getNodeId()).machine().running().contains(task.getId())).toList();
  }

  Map<String, Set<String>> runningByNode() {
    Map<String, Set<String>> running = new TreeMap<>();
    cluster.workers().forEach(worker -> running.put(worker.nodeId(), worker.machine().running()));
    return running;
  }

  SimulatedWorker node(String id) {
    return cluster.workers().stream().filter(worker -> worker.nodeId().equals(id)).findFirst().orElseThrow();
  }

  private Optional<SimulatedManager> manager(String id) {
    return cluster.managers().stream().filter(manager -> manager.place().equals(id)).findFirst();
  }

  /** Pulls the cable. An agent still reaches the manager on its own machine. */
  void disconnect(String id) {
    disconnected.add(id);
    cluster.workers().stream().map(SimulatedWorker::nodeId).filter(other -> !other.equals(id))
        .forEach(other -> cluster.network().cut(id, other));
    manager(id).filter(_ -> cluster.managers().size() > 1).ifPresent(manager -> cluster.group().isolate(manager.member()));
  }

  void reconnect(String id) {
    if (!disconnected.remove(id)) {
      return;
    }
    cluster.network().reconnect(id);
    // The simulated network does not retransmit, so a stream that lost a message would stay silent beside working heartbeats.
    cluster.network().breakConnections(id);
    manager(id).ifPresent(manager -> cluster.group().heal(manager.member()));
    List.copyOf(disconnected).forEach(this::disconnect);
  }

  /** Kills the daemon, and with a power loss its tasks. */
  void crash(String id, boolean power) {
    checks.commits().cluster().left(id);
    manager(id).ifPresent(cluster::crash);
    cluster.crash(node(id), power);
  }

  void start(String id) {
    manager(id).ifPresent(cluster::start);
    cluster.start(node(id));
  }

  void advance(int seconds) {
    for (int second = 0; second < seconds; second++) {
      environment.runFor(Duration.ofSeconds(1));
      checks.violations().throwIfAny();
      elect();
    }
  }

  private void elect() {
    int all = cluster.managers().size();
    List<SimulatedManager> voters = cluster.managers().stream()
        .filter(manager -> manager.isRunning() && (all == 1 || !disconnected.contains(manager.place()))).toList();
    if (2 * voters.size() <= all) {
      cluster.group().depose();
    } else if (voters.stream().noneMatch(SimulatedManager::isLeader)) {
      cluster.group().depose();
      cluster.group().elect(voters.getFirst().member());
    }
  }

  /** Waits until the machines run exactly what the services ask for. */
  void converge() {
    Optional<String> missing = Optional.empty();
    for (int waited = 0; waited < MAX_CONVERGENCE_SECONDS; waited += 5) {
      advance(5);
      missing = new Convergence(view(), checks.commits().claims()).missing(runningByNode());
      if (missing.isEmpty()) {
        return;
      }
    }
    throw new AssertionError("no convergence: " + missing.orElseThrow());
  }
}

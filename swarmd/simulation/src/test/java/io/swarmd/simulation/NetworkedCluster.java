package io.swarmd.simulation;

import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.controlapi.ControlService;
import io.swarmd.dispatcher.network.NeededItems;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.check.MessageCount;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster of many nodes with many small networks, which measures the network messages to each node. */
final class NetworkedCluster {

  private static final int SERVICES_PER_NETWORK = 2;
  private static final int REPLICAS = 10;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private final SimulatedEnvironment environment;
  private final Random random;
  private final CheckedCluster cluster;
  private final Answers answers = new Answers();
  private final int services;

  /** @param services each with ten tasks; the first publishes a port */
  NetworkedCluster(long seed, int nodes, int services) {
    this.environment = new SimulatedEnvironment(seed);
    this.random = new Random(seed);
    this.cluster = new CheckedCluster(environment, nodes, LogFaults.NONE);
    this.services = services;
  }

  void start() {
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> worker.machine().behavior(TaskBehavior.CALM));
    cluster.start();
    advance(POLL_INTERVAL);
    for (int network = 0; network < services / SERVICES_PER_NETWORK; network++) {
      NetworkSpec.Builder spec = NetworkSpec.newBuilder();
      spec.getAnnotationsBuilder().setName("net-" + network);
      control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build(), answers.then(created -> { }));
    }
    advance(POLL_INTERVAL);
    for (int service = 0; service < services; service++) {
      control().createService(CreateServiceRequest.newBuilder().setSpec(spec(service)).build(),
          answers.then(created -> { }));
    }
    awaitConvergence();
  }

  private ServiceSpec spec(int number) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("service-" + number);
    spec.getReplicatedBuilder().setReplicas(REPLICAS);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:1");
    Network network = view().byName(Table.NETWORK, "net-" + number / SERVICES_PER_NETWORK).iterator().next();
    spec.getTaskBuilder().addNetworks(NetworkAttachmentConfig.newBuilder().setTarget(network.getId()));
    if (number == 0) {
      spec.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080));
    }
    return spec.build();
  }

  private SimulatedManager leader() {
    return cluster.leader().orElseThrow();
  }

  private ControlService control() {
    return leader().control().orElseThrow();
  }

  StoreView view() {
    return leader().store().orElseThrow().view();
  }

  Service service(int number) {
    return view().byName(Table.SERVICE, "service-" + number).iterator().next();
  }

  void scale(Service service, int replicas) {
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    spec.getReplicatedBuilder().setReplicas(replicas);
    update(service, spec);
  }

  /** Replaces all tasks of a service at once. */
  void replaceTasks(Service service) {
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:2");
    spec.getUpdateBuilder().setParallelism(0);
    update(service, spec);
  }

  private void update(Service service, ServiceSpec.Builder spec) {
    control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build(), answers.then(updated -> { }));
  }

  void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  /** Changes leaders, delays managers, restarts nodes and scales services, and then repairs everything. */
  void injectFaults(int steps) {
    Chaos chaos = new Chaos(cluster, random);
    cluster.network().conditions(Conditions.BAD);
    for (int step = 0; step < steps; step++) {
      chaos.act();
      if (cluster.leader().isPresent()) {
        view().all(Table.SERVICE).stream().skip(random.nextInt(services)).findFirst()
            .ifPresent(service -> scale(service, 1 + random.nextInt(2 * REPLICAS)));
      }
      advance(Duration.ofMillis(random.nextInt(6000)));
    }
    chaos.stop();
    awaitConvergence();
  }

  /** Waits until all tasks run and every node has exactly the network state it needs. */
  void awaitConvergence() {
    long began = environment.monotonicNanos();
    Optional<String> missing = Optional.of("nothing was looked at");
    while (missing.isPresent()) {
      if (environment.monotonicNanos() - began > TIMEOUT.toNanos()) {
        throw new AssertionError("after " + TIMEOUT + " still " + missing.get());
      }
      advance(POLL_INTERVAL);
      missing = cluster.leader().isEmpty() ? Optional.of("there is no leader") : missing();
    }
  }

  private Optional<String> missing() {
    long running = running().count();
    long wanted = view().all(Table.SERVICE).stream()
        .mapToLong(service -> service.getSpec().getReplicated().getReplicas()).sum();
    if (view().all(Table.SERVICE).size() != services || running != wanted) {
      return Optional.of(running + " tasks run and not " + wanted);
    }
    NeededItems needed = new NeededItems(view());
    return cluster.workers().stream().filter(worker -> !knows(worker, needed.of(worker.nodeId())))
        .map(worker -> worker.nodeId() + " knows something else than it needs").findFirst();
  }

  private boolean knows(SimulatedWorker worker, Set<NetworkChange> needed) {
    return cluster.networks(worker).items().equals(needed);
  }

  private Stream<Task> running() {
    return view().all(Table.TASK).stream().filter(task -> TaskStates.onAgent(task) && TaskStates.wanted(task));
  }

  /** The networks of the service's tasks. */
  Set<String> networksOf(Service service) {
    return service.getSpec().getTask().getNetworksList().stream().map(NetworkAttachmentConfig::getTarget)
        .collect(Collectors.toSet());
  }

  /** The networks of the tasks on a node. */
  Set<String> networksOn(String nodeId) {
    return running().filter(task -> task.getNodeId().equals(nodeId)).flatMap(NetworkedCluster::networks)
        .collect(Collectors.toSet());
  }

  /** The nodes with tasks in one of the networks, and the gossip relays. */
  Set<String> nodesIn(Set<String> networkIds) {
    return Stream.concat(relaysOf(networkIds),
            running().filter(task -> networks(task).anyMatch(networkIds::contains)).map(Task::getNodeId))
        .collect(Collectors.toSet());
  }

  /** The two gossip relays also have the networks that Docker Engines are in, which their own tasks need not use. */
  private Stream<String> relaysOf(Set<String> networkIds) {
    return cluster.workers().stream()
        .filter(worker -> knownNetworks(worker)
            .anyMatch(id -> !id.equals("ingress") && !networksOn(worker.nodeId()).contains(id)))
        .sorted(Comparator.comparing(SimulatedWorker::nodeId)).limit(2)
        .filter(relay -> knownNetworks(relay).anyMatch(networkIds::contains)).map(SimulatedWorker::nodeId);
  }

  private Stream<String> knownNetworks(SimulatedWorker worker) {
    return cluster.networks(worker).items().stream().filter(NetworkChange::hasNetwork)
        .map(item -> item.getNetwork().getNetworkId());
  }

  private static Stream<String> networks(Task task) {
    return task.getNetworksList().stream().map(attachment -> attachment.getNetwork().getId());
  }

  /** Counts the network messages that each node receives within a time after the event. Nodes without messages are left out. */
  Map<String, MessageCount> messagesAfter(Runnable event, Duration span) {
    Map<String, MessageCount> before = messageCounts();
    event.run();
    advance(span);
    Map<String, MessageCount> after = messageCounts();
    after.replaceAll((nodeId, messageCounts) -> messageCounts.since(before.get(nodeId)));
    after.values().removeIf(messageCounts -> messageCounts.messages() == 0);
    return after;
  }

  private Map<String, MessageCount> messageCounts() {
    return cluster.workers().stream().collect(Collectors.toMap(
        SimulatedWorker::nodeId, worker -> cluster.networks(worker).count(), (one, other) -> one, TreeMap::new));
  }

  /** Cuts the power of the node. */
  void lose(String nodeId) {
    cluster.workers().stream().filter(worker -> worker.nodeId().equals(nodeId)).toList()
        .forEach(worker -> cluster.crash(worker, true));
  }
}

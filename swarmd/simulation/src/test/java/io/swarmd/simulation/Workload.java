package io.swarmd.simulation;

import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceRequest.Rollback;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.controlapi.ControlService;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.update.SpecChange;
import io.swarmd.simulation.check.RolloutRules;
import io.swarmd.simulation.check.WriteRequests;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends users' requests to the control API of any manager that considers itself the leader, and records the answers. Names of
 * services are never used twice.
 */
final class Workload {

  private static final int SERVICES = 5;
  private static final int NETWORKS = 3;
  private static final int NODES = 6;

  private final CheckedCluster cluster;
  private final Random random;
  private final ServiceSpecs specs;
  private final WriteRequests<ServiceSpec> services;
  private final WriteRequests<NodeSpec> nodes;
  private final Answers answers = new Answers();
  private final VolumeWorkload volumes;
  private final ConfigWorkload configs;
  private final StickyWorkload sticky;
  private int named;

  Workload(CheckedCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
    this.specs = new ServiceSpecs(random);
    this.volumes = new VolumeWorkload(random, answers);
    this.configs = new ConfigWorkload(random, answers);
    this.sticky = new StickyWorkload(random, answers);
    this.services = new WriteRequests<>("service", cluster.violations());
    this.nodes = new WriteRequests<>("node", cluster.violations());
    cluster.commits().onChangeByManagers(this::changedByManagers);
  }

  /** Sends a random request. */
  void act() {
    any(cluster.managers().stream().filter(SimulatedManager::isLeader).toList()).ifPresent(leader -> {
      StoreView view = leader.store().orElseThrow().view();
      ControlService control = leader.control().orElseThrow();
      switch (random.nextInt(30)) {
        case 0, 1, 2, 3 -> create(view, control);
        case 4, 5, 6, 7, 8, 9, 10 -> any(view.all(Table.SERVICE)).ifPresent(service -> update(service, view, control));
        case 11, 12 -> any(view.all(Table.SERVICE)).ifPresent(service -> rollBack(service, view, control));
        case 13 -> any(view.all(Table.SERVICE)).ifPresent(service -> remove(service, control));
        case 14 -> exchangeNode(control);
        case 15 -> addNode(leader);
        case 24 -> unusual(leader);
        case 25, 26, 27, 28, 29 -> volumes.act(view, control);
        case 19 -> configs.change(view, control);
        case 16, 17 -> createNetwork(view, control);
        case 18 -> any(userNetworks(view)).ifPresent(network -> remove(network, control));
        default -> any(view.all(Table.NODE)).ifPresent(node -> setNode(node, availability(), zone(), control));
      }
    });
  }

  /** Sends a random request about two services with canaries or blue-green, or about a node. */
  void actCarefully() {
    any(cluster.managers().stream().filter(SimulatedManager::isLeader).toList()).ifPresent(leader -> {
      StoreView view = leader.store().orElseThrow().view();
      ControlService control = leader.control().orElseThrow();
      if (view.all(Table.SERVICE).size() < 2) {
        create(specs.createCareful("service-" + named++), control);
        return;
      }
      Service service = any(view.all(Table.SERVICE)).orElseThrow();
      switch (random.nextInt(12)) {
        case 0 -> rollBack(service, view, control);
        case 1, 2 -> promote(service, service.getSpec(), control);
        case 3 -> addNode(leader);
        case 4 -> any(view.all(Table.NODE)).ifPresent(node -> setNode(node, availability(), zone(), control));
        case 5, 6 -> { }
        default -> {
          ServiceSpec spec = specs.changeCareful(service.getSpec());
          update(service, spec, UpdateServiceRequest.newBuilder().setSpec(spec), control);
        }
      }
    });
  }

  private void unusual(SimulatedManager leader) {
    if (random.nextInt(3) == 0) {
      cluster.rotateRoot(leader);
    } else if (random.nextBoolean()) {
      sticky.forgetSome(leader.store().orElseThrow().view(), leader.homes().orElseThrow());
    } else {
      cluster.joinWithoutConnecting(leader);
    }
  }

  private Availability availability() {
    return Availability.forNumber(Math.max(0, random.nextInt(5) - 2));
  }

  private String zone() {
    return random.nextInt(3) == 0 ? "far" : TaskSpecs.USUAL_ZONE;
  }

  private <T> Optional<T> any(Collection<T> things) {
    return things.isEmpty() ? Optional.empty()
        : Optional.of(List.copyOf(things).get(random.nextInt(things.size())));
  }

  private void create(StoreView view, ControlService control) {
    if (view.all(Table.SERVICE).size() >= SERVICES) {
      return;
    }
    create(configs.use(sticky.use(specs.create("service-" + named++, networkIds(view)), 2), view), control);
  }

  private void create(ServiceSpec spec, ControlService control) {
    WriteRequests<ServiceSpec>.Ask ask = services.ask(spec.getAnnotations().getName(), 0, Optional.of(spec));
    control.createService(CreateServiceRequest.newBuilder().setSpec(spec).build(),
        answers.then(response -> ask.acknowledged(Table.SERVICE.version(response.getService()))));
  }

  private void update(Service service, StoreView view, ControlService control) {
    ServiceSpec changed = sticky.use(specs.change(service.getSpec(), networkIds(view)), 12);
    ServiceSpec spec = random.nextInt(3) == 0 ? configs.use(changed, view) : changed;
    if (service.getRollout().hasTrial() && random.nextInt(3) == 0) {
      promote(service, random.nextInt(4) == 0 ? spec : service.getSpec(), control);
    } else {
      update(service, spec, UpdateServiceRequest.newBuilder().setSpec(spec), control);
    }
  }

  private void promote(Service service, ServiceSpec spec, ControlService control) {
    ServiceSpec.Builder asked = spec.toBuilder();
    asked.getAnnotationsBuilder().putLabels(RolloutRules.PROMOTED_AT, Long.toString(Table.SERVICE.version(service)));
    ServiceSpec stored = asked.build();
    asked.getAnnotationsBuilder().putLabels(RolloutPolicy.PROMOTE, "true");
    update(service, stored, UpdateServiceRequest.newBuilder().setSpec(asked), control);
  }

  private void rollBack(Service service, StoreView view, ControlService control) {
    List<ServiceVersion> versions = ServiceHistory.of(service, view.get(Table.RESOURCE, service.getId()));
    ServiceVersion version = versions.get(random.nextInt(versions.size()));
    // For others, managers choose newer configs.
    if (random.nextBoolean() && version.getNumber() != versions.getLast().getNumber()
        && version.getSpec().getTask().getContainer().getConfigsCount() == 0) {
      update(service, ServiceHistory.rollbackSpec(service.getSpec(), version.getSpec()),
          UpdateServiceRequest.newBuilder().setSpec(service.getSpec()).setRollbackTo(version.getNumber()), control);
    } else if (service.hasPreviousSpec()) {
      update(service, SpecChange.rollbackSpec(service),
          UpdateServiceRequest.newBuilder().setSpec(service.getSpec()).setRollback(Rollback.PREVIOUS), control);
    }
  }

  private void update(
      Service service, ServiceSpec result, UpdateServiceRequest.Builder request, ControlService control) {
    WriteRequests<ServiceSpec>.Ask ask = services.ask(name(service), Table.SERVICE.version(service), Optional.of(result));
    control.updateService(
        request.setServiceId(service.getId()).setServiceVersion(service.getMeta().getVersion()).build(),
        answers.then(response -> ask.acknowledged(Table.SERVICE.version(response.getService()))));
  }

  /** Records a spec that managers changed by themselves like an acknowledged update of a user. */
  private void changedByManagers(Change.Updated<Service> change) {
    services.ask(name(change.object()), Table.SERVICE.version(change.old()), Optional.of(change.object().getSpec()))
        .acknowledged(Table.SERVICE.version(change.object()));
  }

  private static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }

  /** A removal has no version, so it may follow any change. */
  private void remove(Service service, ControlService control) {
    WriteRequests<ServiceSpec>.Ask ask = services.ask(name(service), Long.MAX_VALUE, Optional.empty());
    control.removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build(),
        answers.then(response -> ask.acknowledged(Long.MAX_VALUE)));
  }

  private void setNode(Node node, Availability availability, String zone, ControlService control) {
    NodeSpec.Builder changed = node.getSpec().toBuilder().setAvailability(availability);
    changed.getAnnotationsBuilder().putLabels(TaskSpecs.ZONE, zone);
    NodeSpec spec = changed.build();
    WriteRequests<NodeSpec>.Ask ask = nodes.ask(node.getId(), Table.NODE.version(node), Optional.of(spec));
    control.updateNode(UpdateNodeRequest.newBuilder().setNodeId(node.getId())
            .setNodeVersion(node.getMeta().getVersion()).setSpec(spec).build(),
        answers.then(response -> ask.acknowledged(Table.NODE.version(response.getNode()))));
  }

  /** Removes a node, whether it runs or not. */
  private void exchangeNode(ControlService control) {
    if (cluster.workers().size() > 1) {
      SimulatedWorker worker = any(cluster.workers()).orElseThrow();
      cluster.remove(worker, random.nextBoolean());
      remove(worker.nodeId(), control);
    }
  }

  private void addNode(SimulatedManager leader) {
    if (cluster.workers().size() < NODES) {
      cluster.join();
      cluster.admit(leader);
    }
  }

  private void remove(String nodeId, ControlService control) {
    WriteRequests<NodeSpec>.Ask ask = nodes.ask(nodeId, Long.MAX_VALUE, Optional.empty());
    control.removeNode(RemoveNodeRequest.newBuilder().setNodeId(nodeId).setForce(true).build(),
        answers.then(response -> ask.acknowledged(Long.MAX_VALUE)));
  }

  private static List<Network> userNetworks(StoreView view) {
    return view.all(Table.NETWORK).stream().filter(network -> !network.getSpec().getIngress()).toList();
  }

  private static List<String> networkIds(StoreView view) {
    return userNetworks(view).stream().map(Network::getId).toList();
  }

  /** Some networks are small enough to become full, or request a subnet that an earlier one had. */
  private void createNetwork(StoreView view, ControlService control) {
    if (userNetworks(view).size() >= NETWORKS) {
      return;
    }
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.setIpv6Enabled(named % 3 == 0).getAnnotationsBuilder().setName("network-" + named++);
    if (random.nextBoolean()) {
      spec.getIpamBuilder().addConfigsBuilder().setSubnet("192.168." + random.nextInt(NETWORKS) + ".0/28");
    }
    if (random.nextInt(4) == 0) {
      spec.getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "");
    }
    control.createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build(), answers.then(response -> { }));
  }

  private void remove(Network network, ControlService control) {
    control.removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(network.getId()).build(),
        answers.then(response -> { }));
  }

  /** Requests the final set of nodes: exactly those that exist, none of them paused, and at least one active. */
  void settleNodes() {
    SimulatedManager leader = cluster.leader().orElseThrow();
    ControlService control = leader.control().orElseThrow();
    StoreView view = leader.store().orElseThrow().view();
    Set<String> machines = cluster.workers().stream().map(SimulatedWorker::nodeId).collect(Collectors.toSet());
    cluster.admit(leader);
    sticky.forget(view, leader.homes().orElseThrow(), home -> !machines.contains(home.nodeId()));
    boolean first = true;
    for (Node node : view.all(Table.NODE)) {
      if (!machines.contains(node.getId())) {
        remove(node.getId(), control);
        continue;
      }
      boolean drained = node.getSpec().getAvailability() == Availability.DRAIN && !first;
      setNode(node, drained ? Availability.DRAIN : Availability.ACTIVE,
          first ? TaskSpecs.USUAL_ZONE : zone(), control);
      first = false;
    }
  }

  /** Requests that all volumes can be used again. */
  void settleVolumes() {
    SimulatedManager leader = cluster.leader().orElseThrow();
    volumes.settle(leader.store().orElseThrow().view(), leader.control().orElseThrow());
  }

  /** Requests the removal of all services, networks and volumes. */
  void removeAll() {
    SimulatedManager leader = cluster.leader().orElseThrow();
    ControlService control = leader.control().orElseThrow();
    StoreView view = leader.store().orElseThrow().view();
    view.all(Table.SERVICE).forEach(service -> remove(service, control));
    userNetworks(view).forEach(network -> remove(network, control));
    volumes.removeAll(view, control);
  }

  /** Compares the state with the acknowledged requests. */
  void check(StoreView view) {
    services.checkAll(name -> view.byName(Table.SERVICE, name).stream().findFirst().map(Service::getSpec));
    nodes.checkAll(id -> view.get(Table.NODE, id).map(Node::getSpec));
  }

  int acknowledged() {
    return answers.good();
  }
}

package io.swarmd.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.controlapi.ControlService;
import io.swarmd.identity.certificate.LocalHostAuthority;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.RouteHealth;
import io.swarmd.routes.certificate.OrderRules;
import io.swarmd.simulation.check.ReceivedNetworks;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteHost;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.Optional;

/** A simulated cluster whose one worker can run a proxy. */
class RoutedCluster {

  static final String HOST = "shop.example.com";
  static final String WILDCARD = "*.example.com";

  final SimulatedEnvironment environment;
  final CheckedCluster cluster;
  final Answers answers = new Answers();

  RoutedCluster(long seed) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 1, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(RoutedCluster::allowProxies);
    cluster.start();
    advance(Duration.ofSeconds(10));
    // Heartbeats are most of the events of a year.
    Cluster settings = view().all(Table.CLUSTER).iterator().next();
    UpdateClusterRequest.Builder calm = UpdateClusterRequest.newBuilder().setClusterId(settings.getId())
        .setClusterVersion(settings.getMeta().getVersion()).setSpec(settings.getSpec());
    calm.getSpecBuilder().getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(Duration.ofMinutes(30)));
    control().updateCluster(calm.build(), answers.then(_ -> { }));
    NetworkSpec.Builder front = NetworkSpec.newBuilder();
    front.getAnnotationsBuilder().setName("front");
    control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(front).build(), answers.then(_ -> { }));
    advance(Duration.ofSeconds(1));
  }

  static void allowProxies(SimulatedWorker worker) {
    worker.machine().behavior(TaskBehavior.CALM);
    NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
    machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "simulated").putLabels(RouteProxy.HAPROXY_LABEL, "true")
        .putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    worker.changeHardware(machine.build());
  }

  void deploy() {
    deploy("shop", HOST);
  }

  /** Simulated managers run no tasks, so the proxy may run anywhere. */
  void deploy(String name, String routes) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name).putLabels(Route.LABEL, routes);
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/shop:1");
    spec.getTaskBuilder().addNetworksBuilder().setTarget(view().byName(Table.NETWORK, "front").iterator().next().getId());
    view().byName(Table.SERVICE, name).stream().findFirst().ifPresentOrElse(
        old -> control().updateService(UpdateServiceRequest.newBuilder().setServiceId(old.getId())
            .setServiceVersion(old.getMeta().getVersion()).setSpec(spec).build(), answers.then(_ -> { })),
        () -> control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(_ -> { })));
    advance(Duration.ofSeconds(1));
    RouteTable.proxy(view()).ifPresent(proxy -> {
      ServiceSpec.Builder anywhere = proxy.getSpec().toBuilder();
      anywhere.getTaskBuilder().getPlacementBuilder().clearConstraints();
      control().updateService(UpdateServiceRequest.newBuilder().setServiceId(proxy.getId())
          .setServiceVersion(proxy.getMeta().getVersion()).setSpec(anywhere).build(), answers.then(_ -> { }));
    });
    advance(Duration.ofMillis(100));
  }

  void electAnother(Duration then) {
    cluster.group().elect((cluster.leader().orElseThrow().member() + 1) % cluster.managers().size());
    advance(then);
  }

  void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  HostCertificate stored() {
    return ProxySecrets.certificate(view().get(Table.SECRET, ProxySecrets.idOf(HOST)));
  }

  RouteStatus status() {
    return new RouteHealth(view(), environment.now()).routes().stream()
        .filter(route -> route.getName().equals(HOST)).findFirst().orElseThrow();
  }

  ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }

  void remove(String name) {
    view().byName(Table.SERVICE, name).forEach(service ->
        control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build(), answers.then(_ -> { })));
    advance(Duration.ofSeconds(1));
  }

  /** Stores a certificate that is valid for 90 days, and returns it. */
  IssuedChain createCertificate(String secretName, String host) {
    String pem = LocalHostAuthority.issue(LocalHostAuthority.create(environment.now()).build(), host, environment.now());
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().setData(ByteString.copyFromUtf8(pem)).getAnnotationsBuilder().setName(secretName);
    control().createSecret(request.build(), answers.then(_ -> { }));
    advance(Duration.ofSeconds(1));
    return RouteHost.read(view().byName(Table.SECRET, secretName).iterator().next());
  }

  /** Managers reject the removal of the others. */
  void removeUnusedSecrets() {
    view().all(Table.SECRET).stream().filter(secret -> !secret.getInternal()).forEach(secret ->
        control().removeSecret(RemoveSecretRequest.newBuilder().setSecretId(secret.getId()).build(), answers.then(_ -> { })));
    advance(Duration.ofSeconds(1));
  }

  void put(String id, Message content) {
    cluster.leader().flatMap(SimulatedManager::store).orElseThrow().update(tx -> {
      Records.put(tx, Table.SECRET, InternalSecrets.with(id, content, tx.get(Table.SECRET, id)));
      return null;
    });
    advance(Duration.ofSeconds(1));
  }

  void retry() {
    HostCertificate next = OrderRules.retried(stored(), environment.now());
    if (next.equals(stored())) {
      advance(Duration.ofSeconds(1));
    } else {
      put(ProxySecrets.idOf(HOST), next);
    }
  }

  ReceivedNetworks proxyNode() {
    return cluster.networks(cluster.workers().getFirst());
  }

  /** The certificate that the proxy's node has for this exact name. */
  Optional<String> servedPem(String host) {
    return proxyNode().items().stream().map(NetworkChange::getCertificate).filter(item -> item.getHost().equals(host))
        .map(DoorCertificate::getPem).findFirst();
  }
}

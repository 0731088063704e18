package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.RouteHealth;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The certificate of a route, from a CA whose certificates last 45 days, and the proxies that serve it. */
@Tag("longer")
class RouteCertificatesTest {

  private static final String HOST = "shop.example.com";
  private static final Failure DOWN = new Failure("the CA is down", false, Optional.empty());

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final CheckedCluster cluster = new CheckedCluster(environment, 1, LogFaults.NONE);
  private final Answers answers = new Answers();

  RouteCertificatesTest() {
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(RouteCertificatesTest::allowProxies);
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

  private static void allowProxies(SimulatedWorker worker) {
    worker.machine().behavior(TaskBehavior.CALM);
    NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
    machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "simulated").putLabels(RouteProxy.HAPROXY_LABEL, "true")
        .putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    worker.changeHardware(machine.build());
  }

  @Test
  @Tag("routes-21")
  void nameWithoutAnAddressIsOrderedSoonAfterItGetsOne() {
    cluster.acme().setReach(HOST, Reachability.NO_ADDRESS);
    deploy();
    advance(Duration.ofHours(5));
    assertThat(cluster.acme().orders()).isEmpty();
    assertThat(status().getProblem()).startsWith("no public certificate yet: " + HOST + " has no address");
    assertThat(status().getReason()).isEqualTo("CERTIFICATE");

    cluster.acme().setReach(HOST, Reachability.PROXY);
    advance(Duration.ofMinutes(2));
    assertThat(status().getProblem()).isEmpty();
  }

  @Test
  @Tag("routes-22")
  void nextLeaderFinishesTheSameOrder() {
    deploy();
    for (int step = 0; step < 1000 && stored().getOrderUrl().isEmpty(); step++) {
      advance(Duration.ofMillis(100));
    }
    assertThat(stored().getOrderUrl()).isNotEmpty();
    for (int change = 0; change < 4; change++) {
      electAnother(Duration.ofMillis(400));
    }
    advance(Duration.ofMinutes(5));

    assertThat(cluster.acme().orders()).hasSize(1);
    assertThat(cluster.acme().certificates()).containsExactly(stored().getIssued());
  }

  @Test
  @Tag("routes-23")
  void retryScheduleSurvivesLeaderChange() {
    cluster.acme().fail(Optional.of(DOWN));
    deploy();
    for (int change = 0; change < 12; change++) {
      electAnother(Duration.ofMinutes(10));
    }
    assertThat(cluster.acme().orders()).extracting(at -> Duration.between(cluster.acme().orders().getFirst(), at).toMinutes())
        .containsExactly(0L, 1L, 11L, 111L);

    Instant limit = environment.now().plus(Duration.ofDays(4));
    cluster.acme().fail(Optional.of(new Failure("too many orders", false, Optional.of(limit))));
    advance(Duration.ofDays(1));
    cluster.acme().fail(Optional.empty());
    electAnother(Duration.ofDays(4));
    assertThat(cluster.acme().orders()).hasSize(6).last().matches(at -> !at.isBefore(limit));
    assertThat(status().getProblem()).isEmpty();
  }

  @Test
  @Tag("routes-24")
  void noCertificateExpiresInAYear() {
    deploy();
    advance(Duration.ofMinutes(2));
    Random random = new Random(1);
    for (int day = 0; day < 365; day++) {
      cluster.acme().fail(Optional.of(DOWN).filter(_ -> random.nextInt(3) == 0));
      if (day % 100 == 50) {
        String before = stored().getIssued().getPem();
        cluster.acme().fail(Optional.empty());
        cluster.acme().requestEarlyRenewal();
        advance(Duration.ofDays(2));
        assertThat(stored().getIssued().getPem()).isNotEqualTo(before);
      } else if (random.nextInt(20) == 0) {
        electAnother(Duration.ofMinutes(1));
      }
      assertThat(WireTime.instant(stored().getIssued().getNotAfter())).isAfter(environment.now().plus(Duration.ofDays(5)));
      assertThat(stored().getIssued().getAcmeUrl()).isNotEmpty();
      advance(Duration.ofDays(1));
    }
    assertThat(cluster.acme().certificates()).hasSizeBetween(12, 16);
  }

  @Test
  void certificateOutlivesItsRouteByThirtyDaysAndTheProxiesDoNot() {
    assertThat(RouteTable.proxy(view())).isEmpty();
    for (int days : new int[] {1, 31}) {
      deploy();
      advance(Duration.ofMinutes(2));
      view().byName(Table.SERVICE, "shop").forEach(shop ->
          control().removeService(RemoveServiceRequest.newBuilder().setServiceId(shop.getId()).build(), answers.then(_ -> { })));
      advance(Duration.ofDays(days));
      assertThat(RouteTable.proxy(view())).isEmpty();
      assertThat(stored().hasIssued()).isEqualTo(days == 1);
    }
    assertThat(cluster.acme().orders()).hasSize(1);
  }

  @Test
  void lastProxySurvivesADrainAndARebootUntilAnotherRuns() {
    deploy();
    advance(Duration.ofMinutes(1));
    Task first = openProxies().getFirst();
    setAvailability(first.getNodeId(), NodeSpec.Availability.DRAIN);
    electAnother(Duration.ofMinutes(1));
    assertThat(openProxies()).extracting(Task::getId).containsExactly(first.getId());
    assertThat(proxyWarning().orElseThrow()).contains("keeps the last proxy");

    SimulatedWorker drained = cluster.workers().getFirst();
    cluster.crash(drained, true);
    cluster.start(drained);
    advance(Duration.ofMinutes(1));
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly(first.getNodeId());

    powerOffUntilDown(drained);
    electAnother(Duration.ofDays(2));
    cluster.start(drained);
    advance(Duration.ofMinutes(1));
    assertThat(openProxies()).singleElement().matches(proxy -> drained.machine().running().contains(proxy.getId()));

    SimulatedWorker added = cluster.addWorker("added");
    allowProxies(added);
    cluster.admit(cluster.leader().orElseThrow());
    cluster.start(added);
    advance(Duration.ofMinutes(1));
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly("added");
    assertThat(proxyWarning().orElseThrow()).startsWith("only node ");

    setAvailability(first.getNodeId(), NodeSpec.Availability.ACTIVE);
    assertThat(proxyWarning()).isEmpty();
    setAvailability("added", NodeSpec.Availability.DRAIN);
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly(first.getNodeId());

    setAvailability(first.getNodeId(), NodeSpec.Availability.DRAIN);
    powerOffUntilDown(drained);
    setAvailability("added", NodeSpec.Availability.ACTIVE);
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly("added");
  }

  private void powerOffUntilDown(SimulatedWorker worker) {
    cluster.crash(worker, true);
    advance(Duration.ofHours(2));
    assertThat(view().get(Table.NODE, worker.nodeId()).orElseThrow()).matches(NodeFitness::down);
  }

  private List<Task> openProxies() {
    return view().all(Table.TASK).stream().filter(RouteProxy::isOpen).toList();
  }

  private Optional<String> proxyWarning() {
    return new RouteHealth(view(), environment.now()).singleProxyWarning();
  }

  private void setAvailability(String nodeId, NodeSpec.Availability availability) {
    Node node = view().get(Table.NODE, nodeId).orElseThrow();
    control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(nodeId).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setAvailability(availability)).build(), answers.then(_ -> { }));
    advance(Duration.ofMinutes(1));
  }

  /** Simulated managers run no tasks, so the proxy may run anywhere. */
  private void deploy() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("shop").putLabels(Route.LABEL, HOST);
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/shop:1");
    spec.getTaskBuilder().addNetworksBuilder().setTarget(view().byName(Table.NETWORK, "front").iterator().next().getId());
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(_ -> { }));
    advance(Duration.ofSeconds(1));
    RouteTable.proxy(view()).ifPresent(proxy -> {
      ServiceSpec.Builder anywhere = proxy.getSpec().toBuilder();
      anywhere.getTaskBuilder().getPlacementBuilder().clearConstraints();
      control().updateService(UpdateServiceRequest.newBuilder().setServiceId(proxy.getId())
          .setServiceVersion(proxy.getMeta().getVersion()).setSpec(anywhere).build(), answers.then(_ -> { }));
    });
    advance(Duration.ofMillis(100));
  }

  private void electAnother(Duration then) {
    cluster.group().elect((cluster.leader().orElseThrow().member() + 1) % cluster.managers().size());
    advance(then);
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  private HostCertificate stored() {
    return ProxySecrets.certificate(view().get(Table.SECRET, ProxySecrets.idOf(HOST)));
  }

  private RouteStatus status() {
    return new RouteHealth(view(), environment.now()).routes().getFirst();
  }

  private ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  private StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }
}

package io.swarmd.network.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.PathFault;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.Cluster;
import io.swarmd.network.liveness.ProbeTransport.Destination;
import io.swarmd.network.overlay.Beacons;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The view of node n1. Each of n1 to n3 has a task of a plain and of an encrypted service, and a share of one port. */
class PeerMonitorTest {

  private static final PortRange PORT = new PortRange(PortConfig.Protocol.TCP, 80);
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Leaves time to write the rules within the 2 s that the manual promises. */
  private static final Duration DETECTION = Duration.ofMillis(1400);

  private final Cluster cluster = new Cluster().with(Cluster.ingress(9)).with(Cluster.network(7)).with(Cluster.encrypted(8));
  private Set<PortRange> ownPorts = Set.of(PORT);
  private SimulatedEnvironment environment;
  private SimulatedProbes network;
  private PeerMonitor monitor;
  private int reports;

  @BeforeEach
  void createCluster() {
    for (int number = 1; number <= 3; number++) {
      cluster.node(node(number).build()).share(80, "n" + number).task("web" + number, 7, "web", "n" + number, 10 + number, true)
          .task("db" + number, 8, "db", "n" + number, 10 + number, true);
    }
    createMonitor(1);
  }

  private void createMonitor(long seed) {
    environment = new SimulatedEnvironment(seed);
    network = new SimulatedProbes(environment);
    monitor = new PeerMonitor(environment, environment.newLoop("networks"), "n1", network, network, () -> reports++);
  }

  private static NetworkNode.Builder node(int number) {
    return NetworkNode.newBuilder().setNodeId("n" + number).setReady(true).setAnswersProbes(true)
        .addIngressAddresses("10.9." + number / 256 + "." + number % 256 + "/16");
  }

  private void announce(Cluster state) {
    monitor.update(state.state(), node(1).getIngressAddressesList());
  }

  private void settle(Cluster state) {
    announce(state);
    environment.runFor(SECOND.multipliedBy(2));
  }

  private void drop(Predicate<Destination> probes) {
    network.drops = (to, _) -> probes.test(to);
    environment.runFor(DETECTION);
  }

  private void heal() {
    network.drops = (_, _) -> false;
    environment.runFor(SECOND.multipliedBy(2));
  }

  private static Predicate<Destination> to(String nodeId) {
    return destination -> destination.nodeId().equals(nodeId);
  }

  private ClusterNetworks view() {
    return monitor.view(ownPorts);
  }

  /** The tasks and shares that get no new connections. */
  private List<String> avoided() {
    List<String> avoided = new ArrayList<>(targets(cluster.state(), _ -> true));
    avoided.removeAll(targets(view(), view()::isReady));
    return avoided;
  }

  private static List<String> targets(ClusterNetworks state, Predicate<String> nodes) {
    return Stream.concat(state.shares().get(PORT).keySet().stream().filter(nodes),
        state.networks().values().stream().flatMap(members -> members.endpoints().values().stream())
            .filter(task -> task.getServing() && nodes.test(task.getNodeId())).map(NetworkEndpoint::getTaskId)).sorted().toList();
  }

  static long[] seeds() {
    return Seeds.first(3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(Seeds.TAG)
  void packetLossAndLatencyChangeNothingButADeadNodeIsFound(long seed) {
    createMonitor(seed);
    network.lossEachWay = 0.02;
    network.maxRoundTrip = Duration.ofMillis(300);
    settle(cluster);
    List<String> everAvoided = new ArrayList<>();
    monitor.onVerdictChange(() -> everAvoided.addAll(avoided()));
    environment.runFor(Duration.ofMinutes(10).plusMillis(environment.random().nextInt(1000)));
    assertThat(everAvoided).isEmpty();

    drop(to("n2"));
    assertThat(avoided()).containsExactly("db2", "n2", "web2");
  }

  @Test
  void deadNodeKeepsItsConnectionsAndIsUsedAgainAfterSeveralReplies() {
    settle(cluster);
    network.drops = (to, _) -> to.nodeId().equals("n2");
    environment.runFor(SECOND);
    assertThat(avoided()).containsExactly("db2", "n2", "web2");
    assertThat(view().isReady("n2")).isTrue();

    network.drops = (_, _) -> false;
    environment.runFor(PeerMonitor.ROUND.multipliedBy(3));
    assertThat(avoided()).containsExactly("db2", "n2", "web2");
    heal();
    assertThat(avoided()).isEmpty();
  }

  @Test
  void plainAndEncryptedPathsFailSeparately() {
    settle(cluster);
    drop(to("n2").and(to -> to.networkId().equals("net8")).or(to("n3").and(to -> !to.networkId().equals("net8"))));
    assertThat(avoided()).containsExactly("db2", "n3", "web3");
    assertThat(reports).isZero();

    environment.runFor(PathReport.DELAY);
    assertThat(monitor.brokenPaths()).isEqualTo(Map.of("n2", PathFault.TUNNEL, "n3", PathFault.VXLAN));
    heal();
    assertThat(monitor.brokenPaths()).isEmpty();
    assertThat(reports).isEqualTo(4);
  }

  @Test
  void lossOfLargePacketsIsReportedButAvoidedOnlyIfTheyPassedBefore() {
    network.drops = (to, large) -> large && to.nodeId().equals("n3");
    settle(cluster);
    network.drops = (_, large) -> large;
    environment.runFor(DETECTION);
    assertThat(avoided()).containsExactly("db2", "n2", "web2");

    environment.runFor(PathReport.DELAY);
    assertThat(monitor.brokenPaths()).isEqualTo(Map.of("n2", PathFault.MTU, "n3", PathFault.MTU));
  }

  @Test
  void deadTasksAndPortsOfLiveNodesAreAvoidedUntilTheyAreBack() {
    settle(cluster);
    drop(to -> to.to().address().equals(to.nodeId().equals("n2") ? Beacons.ofTask("web2") : Beacons.ofPort(PORT)));
    assertThat(avoided()).containsExactly("n3", "web2");
    environment.runFor(PathReport.DELAY);
    assertThat(reports).isZero();

    heal();
    assertThat(avoided()).isEmpty();
  }

  @Test
  void lastTargetsAreNeverRemoved() {
    settle(cluster.task("only", 7, "single", "n2", 20, true).task("web1", 7, "web", "n1", 11, false));
    ownPorts = Set.of();
    drop(_ -> true);
    assertThat(avoided()).containsExactly("db2", "db3");
    assertThat(view().members("net7").suspects()).contains("only");
  }

  @Test
  void peerThatNeverAnsweredIsSuspectedOnlyIfItIsKnownToAnswer() {
    network.drops = (_, _) -> true;
    settle(cluster.node(node(3).setAnswersProbes(false).build()));
    environment.runFor(PathReport.DELAY);
    assertThat(avoided()).containsExactly("db2", "n2", "web2");
    assertThat(monitor.brokenPaths()).containsOnlyKeys("n2");
  }

  @Test
  void engineIsReachableWhileAnyOfItsTasksAnswers() {
    settle(cluster.node(node(3).setAnswersProbes(false).setEngine(true).build()).task("web4", 7, "web", "n3", 14, true));
    for (String address : List.of("10.0.7.13", "10.0.7.14")) {
      drop(to -> to.to().address().toString().equals(address));
      assertThat(avoided()).isEmpty();
    }
    drop(to("n3"));
    assertThat(avoided()).containsExactly("db3", "n3", "web3", "web4");
  }

  @Test
  void successorOfAnAnsweringTaskMayIgnoreProbes() {
    settle(cluster);
    network.drops = (to, _) -> to.to().address().toString().equals("10.0.8.30");
    settle(cluster.task("db2", 8, "db", "n2", 12, false).task("next", 8, "db", "n2", 30, true));
    assertThat(avoided()).isEmpty();
  }

  @Test
  void probesThatWereNotSentProveNothing() {
    settle(cluster);
    network.canSend = false;
    environment.runFor(PathReport.DELAY);
    assertThat(avoided()).isEmpty();
  }

  @Test
  void silentNodeKeepsItsTrafficWhileItAnswersAndItsTasksServe() {
    settle(cluster);
    IntStream.rangeClosed(1, 3).forEach(number -> cluster.node(node(number).setReady(false).setSilent(true).build()));
    announce(cluster);
    assertThat(avoided()).isEmpty();

    settle(cluster.task("db2", 8, "db", "n2", 12, false));
    assertThat(view().members("net8").endpoints()).containsOnlyKeys("db1", "db3");
    drop(to("n3"));
    assertThat(Stream.of("n1", "n2", "n3").filter(view()::isReady)).containsExactly("n1", "n2");
    environment.runFor(PathReport.DELAY);
    assertThat(reports).isZero();
  }

  @Test
  void costIsBoundedInALargeCluster() {
    IntStream.range(4, 1000).forEach(number -> cluster.node(node(number).build()).share(80, "n" + number));
    announce(cluster);
    environment.runFor(SECOND.multipliedBy(15));
    assertThat(network.sent).isLessThanOrEqualTo(15 * 400);

    drop(to("n777"));
    environment.runFor(SECOND.multipliedBy(6));
    assertThat(avoided()).containsExactly("n777");

    network.sent = 0;
    network.drops = (_, _) -> true;
    environment.runFor(SECOND.multipliedBy(5));
    assertThat(network.sent).isLessThanOrEqualTo(5 * 1200);
  }

  @Test
  void withoutTrafficItWakesTwiceInFiveSecondsAndStillFindsFailures() {
    network.hasSteadyTraffic = false;
    settle(cluster);
    network.reads = 0;
    environment.runFor(Duration.ofMinutes(1));
    assertThat(network.reads).isBetween(20, 24);

    network.drops = (to, large) -> (large && to.nodeId().equals("n3")) || to.to().address().equals(Beacons.ofTask("web2"));
    environment.runFor(PeerMonitor.PAUSE.plus(DETECTION));
    assertThat(avoided()).containsExactly("db3", "n3", "web2", "web3");
    heal();
    assertThat(avoided()).isEmpty();
  }

  @Test
  void firstPacketAfterASilentLossEndsThePause() {
    network.hasSteadyTraffic = false;
    settle(cluster);
    drop(to("n2"));
    assertThat(avoided()).isEmpty();

    network.sendOnePacket();
    environment.runFor(SECOND);
    assertThat(avoided()).containsExactly("db2", "n2", "web2");
  }

  @Test
  void withoutTrafficALargeClusterIsStillProbedCompletely() {
    network.hasSteadyTraffic = false;
    IntStream.range(4, 200).forEach(number -> cluster.node(node(number).build()).share(80, "n" + number));
    announce(cluster);
    environment.runFor(SECOND.multipliedBy(15));

    drop(to -> to.nodeId().equals("n177") && to.to().address().equals(Beacons.ofPort(PORT)));
    environment.runFor(PeerMonitor.PAUSE.plusSeconds(3));
    assertThat(avoided()).containsExactly("n177");
  }

  @Test
  void nodeWithoutRemoteTargetsDoesNotWakeUp() {
    settle(new Cluster().with(Cluster.ingress(9)).node(node(1).build()).node(node(2).build()).share(80, "n1"));
    environment.runFor(Duration.ofHours(1));
    assertThat(network.sent).isZero();
    assertThat(network.reads).isOne();
  }
}

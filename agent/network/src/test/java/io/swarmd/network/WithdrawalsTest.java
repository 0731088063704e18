package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.ClientConnection;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WithdrawalsTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeNamespace namespace = new FakeKernel().create("task");
  private final Cluster cluster = new Cluster().node("here", "192.0.2.1", true).node("other", "192.0.2.2", true)
      .with(Cluster.network(7)).task(7, "web", "here", 5, false).task(7, "db", "other", 9, true);

  private Duration stalled = Duration.ZERO;
  private final Withdrawals withdrawals =
      new Withdrawals(environment.newLoop("networks"), () -> environment.monotonicNanos() + stalled.toNanos());

  private CompletableFuture<Void> withdraw(ClusterNetworks state) {
    return withdrawals.begin(task(), state);
  }

  private OpenTask task() {
    Task.Builder task = Task.newBuilder().setId("task5").setServiceId("web");
    task.addNetworksBuilder().setNetwork(Cluster.network(7)).addAllAddresses(Cluster.addresses(7, 5));
    task.getEndpointBuilder().addPortsBuilder().setPublishedPort(8080).setTargetPort(80);
    return new OpenTask(task.build(), namespace, new OutsideLink("", List.of(ip("172.18.0.5"))), Optional.empty());
  }

  private static IpAddress ip(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private void assertWaitsHalfASecond(ClusterNetworks state) {
    assertCompletesAfter(Duration.ofMillis(500), withdraw(state));
  }

  private void assertCompletesAfter(Duration time, CompletableFuture<Void> withdrawn) {
    environment.runFor(time.minusMillis(10));
    assertThat(withdrawn).isNotDone();
    environment.runFor(Duration.ofMillis(20));
    assertThat(withdrawn).isDone();
  }

  @Test
  void onlyReplicaStopsAtOnce() {
    CompletableFuture<Void> withdrawn = withdraw(cluster.task(7, "web", "here", 6, false).state());

    environment.runDue();

    assertThat(withdrawn).isDone();
  }

  @Test
  void onlyReplicaFinishesItsRequests() {
    namespace.setActiveClients(true);
    CompletableFuture<Void> withdrawn = withdraw(cluster.state());
    environment.runFor(Duration.ofMillis(200));
    assertThat(withdrawn).isNotDone();

    namespace.setActiveClients(false);
    environment.runFor(Duration.ofMillis(30));

    assertThat(withdrawn).isDone();
  }

  @Test
  void busyConnectionDelaysStopOnlyBriefly() {
    namespace.setActiveClients(true);

    assertWaitsHalfASecond(cluster.state());
  }

  @Test
  void waitsForReplicaInNetwork() {
    assertWaitsHalfASecond(cluster.task(7, "web", "other", 6, true).state());
  }

  @Test
  void waitsForReplicaBehindPort() {
    assertWaitsHalfASecond(cluster.share(8080, "other").state());
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.7.5", "fd00:7::5", "172.18.0.5"})
  void taskWithRecentClientsWaitsTwoSeconds(String ownAddress) {
    namespace.setInboundConnections(Map.of(1, ip(ownAddress)));
    assertCompletesAfter(Duration.ofSeconds(2), withdraw(cluster.task(7, "web", "other", 6, true).state()));
  }

  private void connectOnceASecond(int times) {
    for (int id = 0; id < times; id++) {
      namespace.setInboundConnections(Map.of(id, ip("10.0.7.5")));
      environment.runFor(Duration.ofSeconds(1));
    }
  }

  @Test
  void waitsWhileSlowNodeSendsNewConnections() {
    CompletableFuture<Void> withdrawn = withdraw(cluster.task(7, "web", "other", 6, true).state());
    connectOnceASecond(4);
    assertCompletesAfter(Duration.ofSeconds(1), withdrawn);
  }

  @Test
  void clientsThatKeepConnectingDelayStopByEightSeconds() {
    CompletableFuture<Void> withdrawn = withdraw(cluster.task(7, "web", "other", 6, true).state());
    connectOnceASecond(7);
    assertThat(withdrawn).isNotDone();
    connectOnceASecond(2);
    assertThat(withdrawn).isDone();
  }

  @Test
  void singleNodeDoesNotWaitForOthers() {
    connectOnceASecond(1);
    assertWaitsHalfASecond(new Cluster().node("here", "192.0.2.1", true).with(Cluster.network(7))
        .task(7, "web", "here", 5, false).task(7, "web", "here", 6, true).state());
  }

  @Test
  void waitsForProxyThatHoldsRequests() {
    connectOnceASecond(1);
    NetworksMessage.Builder proxy = NetworksMessage.newBuilder();
    proxy.addChangesBuilder().getEndpointBuilder().setTaskId("proxy").setNetworkId("net7").setNodeId("other").setDoor(true)
        .addAllAddresses(Cluster.addresses(7, 20));

    assertWaitsHalfASecond(cluster.state().after(proxy.build()));
  }

  private static ClientConnection client(long receivedMillis, long sentMillis) {
    return client("198.51.100.1", receivedMillis, sentMillis);
  }

  private static ClientConnection client(String address, long receivedMillis, long sentMillis) {
    return new ClientConnection(ip(address),
        Optional.of(Duration.ofMillis(receivedMillis)), Optional.of(Duration.ofMillis(sentMillis)), false);
  }

  @Test
  void requestAtAPortDelaysStopByTheGracePeriodHoweverSlowPollsAre() {
    namespace.setClients(client(100, 200));
    CompletableFuture<Void> withdrawn = withdraw(cluster.share(8080, "other").state());
    environment.runFor(Duration.ofSeconds(2));
    assertThat(withdrawn).isNotDone();
    stalled = Duration.ofSeconds(9);
    environment.runFor(Duration.ofMillis(100));
    assertThat(withdrawn).isDone();
  }

  @Test
  void pooledConnectionsDoNotDelayStop() {
    namespace.setClients(client(20, 10), client(9000, 3000));
    assertWaitsHalfASecond(cluster.share(8080, "other").state());
  }

  private ClusterNetworks supersede() {
    ClusterNetworks state = cluster.task(7, "web", "other", 6, true).state();
    NetworksMessage.Builder kept = NetworksMessage.newBuilder();
    kept.addChangesBuilder().setEndpoint(state.members("net7").endpoints().get("task5").toBuilder().setSuperseded(true));
    withdrawals.trackSwitches(List.of(task()), state.after(kept.build()));
    return state;
  }

  @Test
  void supersededTaskIsKeptForTheUploadOfAnotherTaskButNotForItsPool() {
    namespace.setClients(client("10.0.7.9", 10, 5000));
    CompletableFuture<Void> withdrawn = withdraw(supersede());
    environment.runFor(Duration.ofSeconds(30));
    assertThat(withdrawn).isNotDone();

    namespace.setClients(client("10.0.7.9", 20, 10));
    environment.runFor(Duration.ofSeconds(1));

    assertThat(withdrawn).isDone();
  }

  @Test
  void supersededTaskKeepsItsClientsForAMinuteAfterTheSwitch() {
    ClusterNetworks state = supersede();
    namespace.setClients(client(20, 10));
    environment.runFor(Duration.ofSeconds(5));
    CompletableFuture<Void> withdrawn = withdraw(state);
    environment.runFor(Duration.ofSeconds(54));
    assertThat(withdrawn).isNotDone();
    environment.runFor(Duration.ofSeconds(2));
    assertThat(withdrawn).isDone();
  }
}

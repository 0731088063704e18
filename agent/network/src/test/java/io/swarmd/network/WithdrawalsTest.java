package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WithdrawalsTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeNamespace namespace = new FakeKernel().create("task");
  private final Cluster cluster = new Cluster().node("here", "192.0.2.1", true).node("other", "192.0.2.2", true)
      .with(Cluster.network(7)).task(7, "web", "here", 5, false).task(7, "db", "other", 9, true);

  private CompletableFuture<Void> withdraw(ClusterNetworks state) {
    Task.Builder task = Task.newBuilder().setId("task5").setServiceId("web");
    task.addNetworksBuilder().setNetwork(Cluster.network(7));
    task.getEndpointBuilder().addPortsBuilder().setPublishedPort(8080).setTargetPort(80);
    return new Withdrawals(environment.newLoop("networks"))
        .begin(new OpenTask(task.build(), namespace, new OutsideLink("", List.of()), Optional.empty()), state);
  }

  private void assertWaitsHalfASecond(ClusterNetworks state) {
    CompletableFuture<Void> withdrawn = withdraw(state);
    environment.runFor(Duration.ofMillis(490));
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

  @Test
  void waitsForProxyThatHoldsRequests() {
    NetworksMessage.Builder proxy = NetworksMessage.newBuilder();
    proxy.addChangesBuilder().getEndpointBuilder().setTaskId("proxy").setNetworkId("net7").setNodeId("other").setDoor(true)
        .addAllAddresses(Cluster.addresses(7, 20));

    assertWaitsHalfASecond(cluster.state().after(proxy.build()));
  }
}

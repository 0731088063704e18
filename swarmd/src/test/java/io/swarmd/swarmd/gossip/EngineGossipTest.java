package io.swarmd.swarmd.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.Driver;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.dispatcher.network.NetworkFeed;
import io.swarmd.dispatcher.network.NetworkLimits;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.store.Store;
import io.swarmd.store.simulated.StoreFixture;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a manager takes part in the gossip, and what it announces. */
class EngineGossipTest {

  private static final Network BACK =
      Network.newBuilder().setId("back").setDriverState(Driver.newBuilder().setName("overlay")).build();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private RecordingGossip member;
  private int started;

  @BeforeEach
  void aManagerOfASwarmWithoutEngines() {
    Cluster.Builder cluster = Cluster.newBuilder().setId("cluster");
    for (int time = 1; time <= 3; time++) {
      cluster.addNetworkBootstrapKeys(EncryptionKey.newBuilder().setSubsystem("networking:gossip").setLamportTime(time));
    }
    store.commit(cluster.build(), BACK, node("s1", "192.0.2.1", State.READY, false));
    start(store.store());
    environment.runFor(Duration.ofSeconds(1));
  }

  private void start(Store known) {
    new EngineGossip(environment, known, new NetworkFeed(environment, initiallyStale(), NetworkLimits.standard()),
        (besideEngine, listener) -> {
          assertThat(besideEngine).isFalse();
          started++;
          member = new RecordingGossip();
          return member;
        }).start();
  }

  /** The store of a manager that has started and has not heard from the others yet: it cannot know how old its state is. */
  private Store initiallyStale() {
    AtomicBoolean asked = new AtomicBoolean();
    return (Store) Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, given) ->
        method.getName().equals("readBarrier") && !asked.getAndSet(true)
            ? CompletableFuture.failedFuture(new IllegalStateException("no leader")) : method.invoke(store.store(), given));
  }

  private static Node node(String id, String address, State state, boolean engine) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getStatusBuilder().setState(state).setAddr(address);
    if (engine) {
      node.getDescriptionBuilder().getEngineBuilder().addPluginsBuilder().setType("Network").setName("overlay");
      node.addAttachments(in("10.0.1.9/24"));
    } else {
      node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    }
    return node.build();
  }

  private static NetworkAttachment in(String address) {
    return NetworkAttachment.newBuilder().setNetwork(BACK).addAddresses(address).build();
  }

  private void setEngineState(State state) {
    store.commit(node("e1", "192.0.2.9", state, true));
    environment.runFor(Duration.ofSeconds(1));
  }

  @Test
  void itBeginsWithTheFirstEngineAndEndsWithTheLast() {
    assertThat(started).isZero();
    setEngineState(State.READY);
    assertThat(member.engines).containsExactly(IpAddress.parse("192.0.2.9").orElseThrow());
    assertThat(member.keys.ring()).isNotEmpty();

    setEngineState(State.DOWN);
    assertThat(member.closed).isTrue();
    setEngineState(State.READY);
    assertThat(started).isEqualTo(2);
  }

  @Test
  void laggingManagerDoesNotUseStaleKeys() {
    setEngineState(State.READY);
    start(initiallyStale());

    environment.runFor(Duration.ofMillis(900));
    assertThat(started).isEqualTo(1);
    environment.runFor(Duration.ofSeconds(1));
    assertThat(started).isEqualTo(2);
  }

  @Test
  void tasksOnOtherNodesAreAnnouncedToEnginesInTheirNetworks() {
    Task.Builder task = Task.newBuilder().setId("t").setNodeId("s1").setDesiredState(TaskState.RUNNING)
        .addNetworks(in("10.0.1.7/24"));
    task.getStatusBuilder().setState(TaskState.RUNNING);
    store.commit(task.build());
    setEngineState(State.READY);
    environment.runFor(Duration.ofSeconds(1));
    assertThat(member.networks.get("back").endpoints()).containsOnlyKeys("t");
  }
}

package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.Beacons;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node 1 follows faults of node 2 without any message from managers. */
@Tag("longer")
class FailoverTest extends OverlayMachines {

  private static final String REMOTE = "10.0.7.6";

  private NetworkNamespace client;

  private void announce(boolean ready) {
    Cluster cluster = new Cluster().with(Cluster.ingress(9)).with(Cluster.network(7)).service(7, "web", 100);
    places.forEach((host, node) -> cluster.task(7, "web", machines.id(node), host, true));
    nodes.forEach((number, node) -> {
      String leg = "10.0.9." + (10 + number) + "/24";
      cluster.node(NetworkNode.newBuilder().setNodeId(machines.id(number)).setDataAddress(Machines.address(number).toString())
          .addIngressAddresses(leg).setReady(ready).setSilent(!ready).setAnswersProbes(true).build());
      node.configure(Node.newBuilder().setId(machines.id(number))
          .addAttachments(NetworkAttachment.newBuilder().setNetwork(Cluster.ingress(9)).addAddresses(leg)).build());
    });
    nodes.values().forEach(node -> node.update(cluster.message()));
  }

  /** Starts with nodes that count as down, so the remote task is in use only once probes are answered. */
  @BeforeEach
  void startTasks() {
    client = run(1, 5);
    run(2, 6);
    announce(false);
    awaitRemoteInUse(true);
    announce(true);
  }

  private void awaitRemoteInUse(boolean expected) {
    await().until(() -> client.listTable("ip", "swarmd").contains(REMOTE) == expected);
  }

  private SocketChannel connectToRemote() throws IOException {
    SocketChannel channel;
    do {
      channel = Greeter.connect(client, VIRTUAL);
      open.add(channel);
    } while (!Greeter.query(channel).equals("6"));
    return channel;
  }

  @Test
  void unansweredConnectionsMoveAndEstablishedOnesSurviveAOneWayFault() throws IOException {
    SocketChannel established = connectToRemote();
    machines.drop("ip saddr 10.0.1.2 udp dport 4789");
    for (int request = 0; request < 20; request++) {
      assertThat(Greeter.query(client, VIRTUAL)).isEqualTo("5");
    }

    machines.heal();
    awaitRemoteInUse(true);
    assertThat(Greeter.query(established)).isEqualTo("6");
  }

  @Test
  void avoidsADeadTaskUntilItIsBackAndThenAPathThatDropsLargePackets() {
    nodes.get(2).setDown("task6", true);
    awaitRemoteInUse(false);
    nodes.get(2).setDown("task6", false);
    awaitRemoteInUse(true);

    machines.drop("ip length > 1400");
    awaitRemoteInUse(false);
  }

  @Test
  void restartedDaemonKeepsItsBeaconsUntilItKnowsItsTasks() {
    nodes.get(2).close();
    nodes.put(2, machines.start(2, kernels.get(2), recorder));
    nodes.get(2).expect("task6");
    announce(true);
    run(2, 7);
    try (NetworkNamespace ingress = kernels.get(2).create(new KernelNames(machines.id(2)).overlay("net9"))) {
      await().until(() -> ingress.read().contains(new LinkAddress("br0", Beacons.ofTask("task7"), 32)));
      assertThat(ingress.read()).contains(new LinkAddress("br0", Beacons.ofTask("task6"), 32));
    }

    nodes.get(2).release("task6");
    awaitRemoteInUse(false);
  }
}

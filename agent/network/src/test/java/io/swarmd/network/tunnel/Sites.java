package io.swarmd.network.tunnel;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.TunnelEnd;
import java.util.List;

/** Nodes in different places, as managers describe them. Node 3 has the address 100.64.0.3 in the tunnels, and key 3. */
final class Sites {

  private Sites() {}

  /** Returns a node that all others can connect to. */
  static NetworkNode open(int number) {
    return node(number, end(number).setOutsideEndpoint("198.51.100." + number + ":51820"));
  }

  /** Returns a relay that all others can connect to. */
  static NetworkNode relay(int number) {
    return node(number, end(number).setOutsideEndpoint("198.51.100." + number + ":51820").setRelay(true));
  }

  /** Returns a node behind a router that forwards no port. */
  static NetworkNode behind(String router, int number) {
    return node(number, end(number).setSite(router));
  }

  private static TunnelEnd.Builder end(int number) {
    return TunnelEnd.newBuilder().setPublicKey(FakeWireGuard.key(number).bytes()).setAddress("100.64.0." + number)
        .setInsideEndpoint("192.0.2." + number + ":51820");
  }

  private static NetworkNode node(int number, TunnelEnd.Builder end) {
    return NetworkNode.newBuilder().setNodeId("n" + number).setDataAddress("192.0.2." + number).setReady(true).setTunnel(end)
        .build();
  }

  /** Returns the node after it has reported that others do not answer. */
  static NetworkNode missing(NetworkNode node, Integer... others) {
    return node.toBuilder().setTunnel(node.getTunnel().toBuilder()
        .addAllUnreachableNodeIds(List.of(others).stream().map(other -> "n" + other).toList())).build();
  }
}

package io.swarmd.network.names;

import io.swarmd.agent.system.Descriptors;
import io.swarmd.agent.system.Sockets;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.List;

/** The UDP and TCP sockets for queries to one address. */
record QuerySockets(InetSocketAddress address, DatagramChannel packets, ServerSocketChannel connections) {

  /** Opens both sockets or none. An earlier daemon's standby may still listen on the address. */
  static QuerySockets open(NetworkNamespace namespace, InetSocketAddress address) {
    DatagramChannel packets = namespace.sharedDatagram(address);
    try {
      return new QuerySockets(address, packets, namespace.sharedListener(address));
    } catch (RuntimeException refused) {
      Sockets.close(packets);
      throw refused;
    }
  }

  /** Takes over copies of another process's IPv4 sockets. Java uses only channels that it has bound itself. */
  static QuerySockets adopt(InetSocketAddress address, int udp, int tcp) throws IOException {
    return new QuerySockets(address, Descriptors.adopt(udp, DatagramChannel.open(StandardProtocolFamily.INET).bind(null)),
        Descriptors.adopt(tcp, ServerSocketChannel.open(StandardProtocolFamily.INET).bind(null)));
  }

  List<SelectableChannel> channels() {
    return List.of(packets, connections);
  }
}

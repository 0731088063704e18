package io.swarmd.network.names;

import io.swarmd.agent.system.Sockets;
import io.swarmd.network.kernel.NetworkNamespace;
import java.net.InetSocketAddress;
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

  List<SelectableChannel> channels() {
    return List.of(packets, connections);
  }
}

package io.swarmd.network.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Opens real sockets on this machine's loopback address, on any port. */
final class LoopbackSockets {

  private interface Opening<C> {
    C open() throws IOException;
  }

  private LoopbackSockets() {}

  static DatagramChannel datagram() {
    return bound(DatagramChannel::open);
  }

  static SocketChannel stream() {
    return bound(SocketChannel::open);
  }

  static ServerSocketChannel server() {
    return bound(ServerSocketChannel::open);
  }

  private static <C extends NetworkChannel> C bound(Opening<C> opening) {
    SocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try {
      C channel = opening.open();
      channel.bind(anyPort);
      return channel;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}

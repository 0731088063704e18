package io.swarmd.network.names.outside;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The network namespace from which other DNS servers are queried. */
public interface Origin {

  /** The node's own namespace. The node's DNS servers are reached from here, even one on the loopback interface. */
  Origin NODE = new Origin() {
    @Override
    public DatagramChannel datagram(InetAddress to) throws IOException {
      return DatagramChannel.open();
    }

    @Override
    public SocketChannel stream(InetAddress to) throws IOException {
      return SocketChannel.open();
    }
  };

  /** Opens a UDP socket for queries to a server. */
  DatagramChannel datagram(InetAddress to) throws IOException;

  /** Ends the use of a socket from {@link #datagram}. */
  default void release(InetAddress to, DatagramChannel channel) throws IOException {
    channel.close();
  }

  /** Opens a TCP socket for queries to a server. */
  SocketChannel stream(InetAddress to) throws IOException;

  /** Returns a task's namespace, from which DNS servers that are tasks can be reached. */
  static Origin in(NetworkNamespace namespace) {
    return in(namespace, to -> InetAddress.ofLiteral(to instanceof Inet4Address ? "0.0.0.0" : "::"));
  }

  /** Returns a task's namespace with a fixed source address, by which packet rules recognise the queries. */
  static Origin in(NetworkNamespace namespace, String address) {
    return in(namespace, to -> InetAddress.ofLiteral(address));
  }

  private static Origin in(NetworkNamespace namespace, UnaryOperator<InetAddress> own) {
    return new Origin() {
      @Override
      public DatagramChannel datagram(InetAddress to) throws IOException {
        return opened(() -> namespace.datagram(new InetSocketAddress(own.apply(to), 0)));
      }

      @Override
      public SocketChannel stream(InetAddress to) throws IOException {
        return opened(() -> namespace.stream(new InetSocketAddress(own.apply(to), 0)));
      }
    };
  }

  private static <C> C opened(Supplier<C> opening) throws IOException {
    try {
      return opening.get();
    } catch (KernelException | IllegalStateException gone) { // the task has just ended
      throw new IOException(gone);
    }
  }
}

package io.swarmd.network.tunnel;

import io.swarmd.http.Closeables;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges datagrams with the daemons of other nodes inside the tunnel, on the route that VXLAN packets take. Unlike a kernel's
 * reply to a ping, a daemon's reply shows that its networks accept traffic from the tunnel. WireGuard authenticates the sender's
 * address. Never blocks. Not thread-safe.
 */
final class TunnelEcho implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(TunnelEcho.class);
  /** That of the echo protocol. It exists only in the tunnel's namespace, and cannot be a data path port. */
  private static final int PORT = 7;
  private static final int IP_AND_UDP_HEADER_BYTES = 28;
  private static final int MAX_PACKET_BYTES = 65_000;
  private static final int MAX_READS = 1024;
  /** The first byte of a datagram. */
  private static final byte REQUEST = 1;
  private static final byte REPLY = 2;
  /** The second byte, if the sender sends no more clear text to the receiver. The rest is padding. */
  private static final byte SWITCHED = 1;

  /**
   * @param replied the peers whose replies have arrived
   * @param switched the peers that say that they send only through the tunnel
   */
  record Received(Set<IpAddress> replied, Set<IpAddress> switched) {}

  private final NetworkNamespace namespace;
  private final DatagramChannel channel;
  private final ByteBuffer received = ByteBuffer.allocate(MAX_PACKET_BYTES);

  TunnelEcho(NetworkNamespace namespace) {
    this.namespace = namespace;
    this.channel = namespace.datagram(new InetSocketAddress("0.0.0.0", PORT));
    try {
      channel.configureBlocking(false);
    } catch (IOException failure) {
      close();
      throw new KernelException("cannot open a socket in the tunnel: " + failure.getMessage(), 0);
    }
  }

  boolean isIn(NetworkNamespace other) {
    return namespace == other;
  }

  /**
   * @param packetBytes the size of the IP packet, and of the reply
   * @param switched whether this node sends to the peer only through the tunnel
   */
  void request(IpAddress peer, int packetBytes, boolean switched) {
    send(withHeader(ByteBuffer.allocate(Math.min(packetBytes, MAX_PACKET_BYTES) - IP_AND_UDP_HEADER_BYTES), REQUEST, switched),
        new InetSocketAddress(InetAddress.ofLiteral(peer.toString()), PORT));
  }

  private static ByteBuffer withHeader(ByteBuffer datagram, byte type, boolean switched) {
    return datagram.put(0, type).put(1, switched ? SWITCHED : 0);
  }

  private void send(ByteBuffer datagram, InetSocketAddress to) {
    try {
      channel.send(datagram, to);
    } catch (IOException refused) {
      log.debug("cannot test the tunnel to {}: {}", to, refused.toString());
    }
  }

  /**
   * Reads the waiting datagrams of these peers, and answers their requests.
   *
   * @param switchedTo whether this node sends to a peer only through the tunnel
   */
  Received exchange(Set<IpAddress> peers, Predicate<IpAddress> switchedTo) {
    Set<IpAddress> replied = new HashSet<>();
    Set<IpAddress> switched = new HashSet<>();
    try {
      for (int reads = 0; reads < MAX_READS && channel.receive(received.clear()) instanceof InetSocketAddress sender; reads++) {
        Optional<IpAddress> peer = IpAddress.parse(sender.getAddress().getHostAddress()).filter(peers::contains);
        if (peer.isEmpty() || received.position() < 2) {
          continue;
        }
        if (received.get(1) == SWITCHED) {
          switched.add(peer.get());
        }
        if (received.get(0) == REQUEST) {
          send(withHeader(received.flip(), REPLY, switchedTo.test(peer.get())), sender);
        } else if (received.get(0) == REPLY) {
          replied.add(peer.get());
        }
      }
    } catch (IOException failure) {
      log.debug("cannot read the tests of the tunnel: {}", failure.toString());
    }
    return new Received(replied, switched);
  }

  @Override
  public void close() {
    Closeables.closeQuietly(channel);
  }
}

package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Terminates connections to and from addresses that no longer exist, and notifies waiting endpoints. */
final class LostConnections {

  private static final Logger log = LoggerFactory.getLogger(LostConnections.class);

  private LostConnections() {}

  static void end(LinuxNamespace namespace, NetlinkSocket tracking, Collection<IpAddress> sentTo) {
    List<Connections.Tracked> lost = Connections.sentTo(tracking, sentTo);
    if (lost.isEmpty()) {
      return;
    }
    Set<ConnectionTuple> original = lost.stream().map(Connections.Tracked::original).collect(Collectors.toSet());
    closeSockets(namespace, original::contains);
    Connections.forget(tracking, lost);
    List<ConnectionTuple> waiting =
        lost.stream().filter(Connections.Tracked::waiting).map(Connections.Tracked::original).toList();
    if (!waiting.isEmpty()) {
      namespace.inside(() -> StrayAcknowledgement.sendToAll(waiting));
    }
  }

  /** A server would otherwise keep the sessions of these clients, and their locks, until its keepalive fails after hours. */
  static void endFrom(LinuxNamespace namespace, NetlinkSocket tracking, Set<IpAddress> clients) {
    List<Connections.Tracked> lost =
        Connections.establishedFrom(tracking, clients.stream().map(Family::of).distinct().toList(), clients::contains);
    if (!lost.isEmpty()) {
      closeSockets(namespace, ends -> clients.contains(ends.other()));
    }
  }

  /** Closes the sockets of local programs. If the kernel does not support that, they notice the end on their own. */
  private static void closeSockets(LinuxNamespace namespace, Predicate<ConnectionTuple> matches) {
    try (NetlinkSocket sockets = namespace.inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      ProgramSockets.close(sockets, matches);
    } catch (KernelException unable) {
      log.debug("cannot notify programs of their closed connections: {}", unable.getMessage());
    }
  }

  /**
   * Notifies remote clients that a forwarded connection has ended. A client waiting for a response sends nothing that could be
   * rejected, so it gets an unexpected TCP ACK. Its kernel replies with its current state, and this machine, which no longer
   * tracks the connection, responds with a reset.
   */
  private static final class StrayAcknowledgement {

    private static final int HEADER_BYTES = 20;
    /** The segment has one byte of invalid data, because kernels limit their replies to segments without data. */
    private static final int BYTES = HEADER_BYTES + 1;
    private static final int CHECKSUM_AT = 16;
    private static final byte HEADER_WORDS = 5 << 4;
    private static final byte ACKNOWLEDGES = 0x10;
    private static final int HALF = 0xFFFF;

    private StrayAcknowledgement() {}

    /** Notifies clients that connected to an address of the calling thread's namespace. Other connections are skipped. */
    static Void sendToAll(List<ConnectionTuple> connections) {
      connections.forEach(StrayAcknowledgement::send);
      return null;
    }

    private static void send(ConnectionTuple connection) {
      int socket = SystemCalls.rawSocket(Family.of(connection.own()), Connections.TCP);
      if (socket < 0) {
        return;
      }
      try (Arena arena = Arena.ofConfined()) {
        if (SystemCalls.bind(socket, name(connection.other())) >= 0
            && SystemCalls.connect(socket, name(connection.own())) >= 0) {
          SystemCalls.send(socket, arena.allocateFrom(ValueLayout.JAVA_BYTE, segment(connection)));
        }
      } finally {
        SystemCalls.close(socket);
      }
    }

    /** Returns an address without a port in the format of system calls (sockaddr). */
    private static byte[] name(IpAddress address) {
      ByteBuffer name = ByteBuffer.allocate(address.isIpv4() ? 16 : 28).order(ByteOrder.nativeOrder());
      name.putShort((short) Family.of(address)).position(address.isIpv4() ? 4 : 8).put(address.bytes());
      return name.array();
    }

    static byte[] segment(ConnectionTuple connection) {
      ByteBuffer segment = ByteBuffer.allocate(BYTES)
          .putShort((short) connection.otherPort()).putShort((short) connection.ownPort())
          .putInt(ThreadLocalRandom.current().nextInt()).putInt(0).put(HEADER_WORDS).put(ACKNOWLEDGES);
      long sum = Connections.TCP + BYTES + sum(segment.array())
          + sum(connection.own().bytes()) + sum(connection.other().bytes());
      while (sum > HALF) {
        sum = (sum & HALF) + (sum >> 16);
      }
      return segment.putShort(CHECKSUM_AT, (short) ~sum).array();
    }

    /** Returns the sum of the 16-bit words. The last byte is skipped if it has no partner: it is zero. */
    private static long sum(byte[] bytes) {
      ByteBuffer words = ByteBuffer.wrap(bytes);
      long sum = 0;
      while (words.remaining() > 1) {
        sum += words.getShort() & HALF;
      }
      return sum;
    }
  }
}

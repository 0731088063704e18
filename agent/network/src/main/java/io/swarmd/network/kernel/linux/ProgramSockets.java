package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The sockets of programs in one namespace. */
final class ProgramSockets {

  private static final int LIST = 20;
  private static final int DESTROY = 21;
  /** The TCP states in which the peer may still send data: SYN_SENT, ESTABLISHED, FIN_WAIT1 and FIN_WAIT2. */
  private static final int RECEIVING = 1 << 1 | 1 << 2 | 1 << 4 | 1 << 5;
  private static final int ESTABLISHED = 1 << 1;
  private static final int LISTENING = 1 << 10;
  /** The state of unconnected UDP sockets, which accept datagrams from any address. */
  private static final int UNCONNECTED = 1 << 7;
  private static final int KEY_AT = 4;
  private static final int KEY_BYTES = 48;
  private static final int ADDRESS_BYTES = 16;

  private record Open(int family, byte[] key) {

    ConnectionTuple ends() {
      ByteBuffer fields = ByteBuffer.wrap(key).order(ByteOrder.BIG_ENDIAN);
      return new ConnectionTuple(address(fields, 4), fields.getShort(0) & 0xFFFF,
          address(fields, 4 + ADDRESS_BYTES), fields.getShort(2) & 0xFFFF);
    }

    private IpAddress address(ByteBuffer fields, int at) {
      return family == Family.IPV4
          ? IpAddress.ofIpv4(fields.getInt(at)) : new IpAddress(fields.getLong(at), fields.getLong(at + 8));
    }
  }

  private ProgramSockets() {}

  /** Returns whether a program accepts clients on a port. A source port of an outgoing connection does not count. */
  static boolean isServed(NetlinkSocket socket, int protocol, int port) {
    int states = protocol == Connections.TCP ? LISTENING : UNCONNECTED;
    return Stream.of(Family.IPV4, Family.IPV6).flatMap(family -> open(socket, family, protocol, states).stream())
        .anyMatch(open -> open.ends().ownPort() == port);
  }

  static boolean isConnected(NetlinkSocket socket, Set<IpAddress> peers) {
    return Stream.of(Family.IPV4, Family.IPV6).flatMap(family -> open(socket, family, Connections.TCP, ESTABLISHED).stream())
        .anyMatch(open -> peers.contains(open.ends().other()));
  }

  /**
   * Closes the matching TCP connections. Their programs get an error at once, instead of waiting for a missing peer until their
   * own timeout. Kernels without support for this ignore the request.
   */
  static void close(NetlinkSocket socket, Predicate<ConnectionTuple> matches) {
    socket.send(Stream.of(Family.IPV4, Family.IPV6).flatMap(family -> open(socket, family, Connections.TCP, RECEIVING).stream())
        .filter(open -> matches.test(open.ends()))
        .map(open -> request(DESTROY, Message.ACKNOWLEDGE, open.family(), Connections.TCP, RECEIVING, open.key())).toList());
  }

  private static List<Open> open(NetlinkSocket socket, int family, int protocol, int states) {
    return socket.dump(request(LIST, Message.DUMP, family, protocol, states, new byte[KEY_BYTES]), (data, found) -> {
      byte[] key = new byte[KEY_BYTES];
      data.body().get(KEY_AT, key);
      found.accept(new Open(family, key));
    });
  }

  private static Message request(int type, int flags, int family, int protocol, int states, byte[] key) {
    return new Message(type, flags).bytes(family, protocol, 0, 0).integers(states).raw(key);
  }
}

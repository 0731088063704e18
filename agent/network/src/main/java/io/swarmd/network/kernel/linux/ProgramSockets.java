package io.swarmd.network.kernel.linux;

import com.google.common.collect.Range;
import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.time.WireTime;
import io.swarmd.network.kernel.ClientConnection;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sockets of programs in one namespace. */
final class ProgramSockets {

  private static final int LIST = 20;
  private static final int DESTROY = 21;
  /** The TCP states in which the peer may still send data: SYN_SENT, ESTABLISHED, FIN_WAIT1 and FIN_WAIT2. */
  private static final int RECEIVING = 1 << 1 | 1 << 2 | 1 << 4 | 1 << 5;
  private static final int ESTABLISHED = 1 << 1;
  private static final int CLOSE_WAIT = 1 << 8;
  private static final int LISTENING = 1 << 10;
  /** The state of unconnected UDP sockets, which accept datagrams from any address. */
  private static final int UNCONNECTED = 1 << 7;
  private static final int KEY_AT = 4;
  private static final int KEY_BYTES = 48;
  private static final int ADDRESS_BYTES = 16;
  private static final int HEADER_BYTES = 72;
  private static final int INET_DIAG_INFO = 2;

  /** Offsets in {@code struct tcp_info}. */
  private static final int LAST_DATA_SENT_AT = 44;
  private static final int LAST_DATA_RECEIVED_AT = 52;
  private static final int LAST_ACK_RECEIVED_AT = 56;
  private static final int DATA_SEGMENTS_IN_AT = 152;
  private static final int DATA_SEGMENTS_OUT_AT = 156;
  private static final int UNACKNOWLEDGED_AT = 24;
  private static final int UNSENT_AT = 144;
  /** A later one is the reply to a keepalive. */
  private static final Range<Duration> DELAYED_ACK = Range.closed(Duration.ofMillis(20), Duration.ofMillis(500));

  /** @param info the {@code struct tcp_info} of a TCP socket; else empty */
  private record Open(int family, byte[] key, ByteBuffer info) {

    /** The time since the connection last carried data. */
    Duration idle() {
      return info.limit() == 0 ? Duration.ZERO : Collections.min(List.of(time(LAST_DATA_SENT_AT), time(LAST_DATA_RECEIVED_AT)));
    }

    ClientConnection asClient() {
      return new ClientConnection(ends().other(),
          Optional.of(time(LAST_DATA_RECEIVED_AT)).filter(_ -> info.getInt(DATA_SEGMENTS_IN_AT) != 0),
          Optional.of(time(LAST_DATA_SENT_AT)).filter(_ -> info.getInt(DATA_SEGMENTS_OUT_AT) != 0),
          info.getInt(UNACKNOWLEDGED_AT) != 0 || info.getInt(UNSENT_AT) != 0);
    }

    /**
     * A client often sends its next request in the tick of the last response. A server that is busy with it acknowledges late.
     */
    TaskWork.Connection asServer() {
      boolean hasSent = info.getInt(DATA_SEGMENTS_OUT_AT) != 0;
      int order = time(LAST_DATA_SENT_AT).compareTo(time(LAST_DATA_RECEIVED_AT));
      boolean hasDelayedAck = DELAYED_ACK.contains(time(LAST_DATA_SENT_AT).minus(time(LAST_ACK_RECEIVED_AT)));
      boolean isWaiting = hasSent && (order < 0 || (order == 0 && hasDelayedAck));
      return TaskWork.Connection.newBuilder().setServer(ends().other().toString()).setOwnPort(ends().ownPort())
          .setIdle(WireTime.span(isWaiting ? Duration.ZERO : idle())).setMayBeWaiting(hasSent && order == 0).build();
    }

    private Duration time(int offset) {
      return Duration.ofMillis(Integer.toUnsignedLong(info.getInt(offset)));
    }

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
    return listeners(socket, protocol).containsKey(port);
  }

  static Map<Integer, Set<IpAddress>> listeners(NetlinkSocket socket, int protocol) {
    int states = protocol == Connections.TCP ? LISTENING : UNCONNECTED;
    return Stream.of(Family.IPV4, Family.IPV6).flatMap(family -> open(socket, family, protocol, states).stream()).map(Open::ends)
        .collect(Collectors.groupingBy(ConnectionTuple::ownPort, Collectors.mapping(ConnectionTuple::own, Collectors.toSet())));
  }

  static Set<Integer> ipv4OnlyPorts(NetlinkSocket socket) {
    Map<Boolean, Set<Integer>> byIpv4 = tcp(socket, LISTENING).map(Open::ends).collect(Collectors.partitioningBy(
        ends -> ends.own().isIpv4(), Collectors.mapping(ConnectionTuple::ownPort, Collectors.toSet())));
    return byIpv4.get(true).stream().filter(port -> !byIpv4.get(false).contains(port)).collect(Collectors.toSet());
  }

  static boolean isConnected(NetlinkSocket socket, Set<IpAddress> peers) {
    return tcp(socket, ESTABLISHED).anyMatch(open -> peers.contains(open.ends().other()));
  }

  static boolean hasActiveClients(NetlinkSocket socket, Duration within) {
    return accepted(socket, ESTABLISHED | CLOSE_WAIT).anyMatch(open -> open.idle().compareTo(within) < 0);
  }

  static List<ClientConnection> clients(NetlinkSocket socket) {
    return accepted(socket, ESTABLISHED).filter(open -> !open.ends().other().isLoopback()).map(Open::asClient).toList();
  }

  static List<TaskWork.Connection> servers(NetlinkSocket socket) {
    Set<Integer> ports = listeners(socket, Connections.TCP).keySet();
    return tcp(socket, ESTABLISHED).filter(open -> !ports.contains(open.ends().ownPort()) && !open.ends().other().isLoopback())
        .map(Open::asServer).toList();
  }

  private static Stream<Open> accepted(NetlinkSocket socket, int states) {
    Set<Integer> ports = tcp(socket, LISTENING).map(open -> open.ends().ownPort()).collect(Collectors.toSet());
    return tcp(socket, states).filter(open -> ports.contains(open.ends().ownPort()));
  }

  private static Stream<Open> tcp(NetlinkSocket socket, int states) {
    return Stream.of(Family.IPV4, Family.IPV6).flatMap(family -> open(socket, family, Connections.TCP, states).stream());
  }

  /**
   * Closes the matching TCP connections. Their programs get an error at once, instead of waiting for a missing peer until their
   * own timeout. Kernels without support for this ignore the request.
   */
  static void close(NetlinkSocket socket, Predicate<ConnectionTuple> matches) {
    socket.send(tcp(socket, RECEIVING).filter(open -> matches.test(open.ends()))
        .map(open -> request(DESTROY, Message.ACKNOWLEDGE, open.family(), Connections.TCP, RECEIVING, open.key())).toList());
  }

  private static List<Open> open(NetlinkSocket socket, int family, int protocol, int states) {
    return socket.dump(request(LIST, Message.DUMP, family, protocol, states, new byte[KEY_BYTES]), (data, found) -> {
      byte[] key = new byte[KEY_BYTES];
      data.body().get(KEY_AT, key);
      found.accept(new Open(family, key, tcpInfo(new Attributes(data.body(), HEADER_BYTES))));
    });
  }

  private static ByteBuffer tcpInfo(Attributes socket) {
    return ByteBuffer.wrap(socket.has(INET_DIAG_INFO) ? socket.raw(INET_DIAG_INFO) : new byte[0]).order(ByteOrder.nativeOrder());
  }

  private static Message request(int type, int flags, int family, int protocol, int states, byte[] key) {
    int extensions = protocol == Connections.TCP ? 1 << (INET_DIAG_INFO - 1) : 0;
    return new Message(type, flags).bytes(family, protocol, extensions, 0).integers(states).raw(key);
  }
}

package io.swarmd.network.kernel.linux;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.kernel.linux.Exchange.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The connection tracking table of one namespace. */
final class Connections {

  static final int TCP = 6;
  static final int UDP = 17;
  private static final int SCTP = 132;
  private static final Set<Integer> TRANSPORTS = Set.of(TCP, UDP, SCTP);

  private static final int GET = 0x101;
  private static final int DELETE = 0x102;
  private static final int GET_COUNT = 0x105;
  private static final int HEADER_BYTES = 4;
  private static final int CTA_STATS_GLOBAL_ENTRIES = 1;
  private static final int CTA_TUPLE_ORIG = 1;
  private static final int CTA_TUPLE_REPLY = 2;
  private static final int CTA_PROTOINFO = 4;
  private static final int CTA_ID = 12;
  private static final int CTA_ZONE = 18;
  private static final int CTA_TUPLE_IP = 1;
  private static final int CTA_TUPLE_PROTO = 2;
  private static final int CTA_TUPLE_ZONE = 3;
  private static final int CTA_PROTO_NUM = 1;
  private static final int CTA_PROTO_SRC_PORT = 2;
  private static final int CTA_PROTO_DST_PORT = 3;
  private static final int CTA_PROTOINFO_TCP = 1;
  private static final int CTA_PROTOINFO_TCP_STATE = 1;
  private static final int SYN_SENT = 1;
  private static final int ESTABLISHED = 3;
  private static final int CTA_IP_V4_SRC = 1;
  private static final int CTA_IP_V6_SRC = 3;

  /**
   * A tracked connection.
   *
   * @param original its addresses and ports as the client sees them, before translation
   * @param waiting whether it is an established TCP connection that did not enter through another node of the cluster. Its
   *     client may be waiting for an answer
   * @param unanswered whether it is a TCP connection whose SYN has had no reply
   * @param deletion the request that deletes the entry
   */
  record Tracked(int protocol, ConnectionTuple original, boolean waiting, boolean unanswered, Message deletion) {}

  private Connections() {}

  /** Returns the connections whose packets go to one of these addresses after translation. */
  static List<Tracked> sentTo(NetlinkSocket socket, Collection<IpAddress> addresses) {
    Set<IpAddress> wanted = new HashSet<>(addresses);
    List<Tracked> found = new ArrayList<>();
    for (int family : wanted.stream().map(Family::of).distinct().toList()) {
      each(socket, family, (validTargets, connection) -> {
        if (wanted.contains(validTargets)) {
          found.add(read(connection, family));
        }
      });
    }
    return found;
  }

  /** Returns the ids of the connections to these addresses from others. Pings do not count. */
  static Set<Integer> inbound(NetlinkSocket socket, Set<IpAddress> own) {
    Set<Integer> ids = new HashSet<>();
    for (int family : own.stream().map(Family::of).distinct().toList()) {
      each(socket, family, (destination, connection) -> {
        Attributes original = connection.nested(CTA_TUPLE_ORIG);
        IpAddress client = original.nested(CTA_TUPLE_IP).address(source(family)).orElseThrow();
        int protocol = original.nested(CTA_TUPLE_PROTO).integer(CTA_PROTO_NUM);
        if (own.contains(destination) && !own.contains(client) && TRANSPORTS.contains(protocol)) {
          ids.add(connection.integer(CTA_ID));
        }
      });
    }
    return ids;
  }

  /** Returns the established TCP connections of some clients. */
  static List<Tracked> establishedFrom(NetlinkSocket socket, List<Integer> families, Predicate<IpAddress> clients) {
    List<Tracked> found = new ArrayList<>();
    for (int family : families) {
      each(socket, family, (_, connection) -> connection.nested(CTA_TUPLE_ORIG).nested(CTA_TUPLE_IP).address(source(family))
          .filter(clients).map(_ -> read(connection, family)).filter(Tracked::waiting).ifPresent(found::add));
    }
    return found;
  }

  /**
   * Returns datagram flows to ports of this machine that were translated to no target or to an invalid one. Of SCTP associations,
   * it returns only those without a target, because established ones must end properly.
   */
  static List<Tracked> misdirected(
      NetlinkSocket socket, Predicate<IpAddress> isOwn, Map<PortRange, Set<IpAddress>> validTargets) {
    NavigableSet<PortRange> ranges = new TreeSet<>(validTargets.keySet());
    List<Tracked> found = new ArrayList<>();
    for (int family : List.of(Family.IPV4, Family.IPV6)) {
      each(socket, family, (reached, connection) -> {
        Attributes asked = connection.nested(CTA_TUPLE_ORIG);
        Attributes ports = asked.nested(CTA_TUPLE_PROTO);
        int protocol = ports.integer(CTA_PROTO_NUM);
        Set<IpAddress> right = protocol != UDP && protocol != SCTP ? null
            : new PortRange(protocol == UDP ? Protocol.UDP : Protocol.SCTP, ports.port(CTA_PROTO_DST_PORT)).findIn(ranges)
                .map(validTargets::get).orElse(null);
        if (right != null && !right.contains(reached)) {
          IpAddress called = asked.nested(CTA_TUPLE_IP).address(source(family) + 1).orElseThrow();
          if (isOwn.test(called) && (protocol == UDP || called.equals(reached))) {
            found.add(read(connection, family));
          }
        }
      });
    }
    return found;
  }

  /** Returns all addresses that packets are sent to after translation. */
  static Set<IpAddress> trackedDestinations(NetlinkSocket socket) {
    Set<IpAddress> partners = new HashSet<>();
    each(socket, Family.IPV4, (validTargets, connection) -> partners.add(validTargets));
    each(socket, Family.IPV6, (validTargets, connection) -> partners.add(validTargets));
    return partners;
  }

  /**
   * Returns whether the namespace has any entries. The kernel stores the entries of all namespaces in one table and scans all of
   * it for a listing, so this check saves time.
   */
  private static boolean any(NetlinkSocket socket) {
    boolean[] found = {true};
    socket.get(header(GET_COUNT, Message.ACKNOWLEDGE, 0), data ->
        found[0] = new Attributes(data.body(), HEADER_BYTES).integer(CTA_STATS_GLOBAL_ENTRIES) != 0);
    return found[0];
  }

  /** Passes each connection to the reader, with its reply source address. */
  private static void each(NetlinkSocket socket, int family, BiConsumer<IpAddress, Attributes> reader) {
    if (!any(socket)) {
      return;
    }
    socket.dump(header(GET, Message.DUMP, family), (data, found) -> {
      Attributes connection = new Attributes(data.body(), HEADER_BYTES);
      connection.nested(CTA_TUPLE_REPLY).nested(CTA_TUPLE_IP).address(source(family))
          .ifPresent(validTargets -> reader.accept(validTargets, connection));
    });
  }

  /** Returns the attribute of the source address. The destination has the next number. */
  private static int source(int family) {
    return family == Family.IPV4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC;
  }

  private static Tracked read(Attributes connection, int family) {
    Attributes asked = connection.nested(CTA_TUPLE_ORIG);
    Attributes addresses = asked.nested(CTA_TUPLE_IP);
    Attributes ports = asked.nested(CTA_TUPLE_PROTO);
    ConnectionTuple ends = new ConnectionTuple(addresses.address(source(family)).orElseThrow(), ports.port(CTA_PROTO_SRC_PORT),
        addresses.address(source(family) + 1).orElseThrow(), ports.port(CTA_PROTO_DST_PORT));
    int state = connection.nested(CTA_PROTOINFO).nested(CTA_PROTOINFO_TCP).integer(CTA_PROTOINFO_TCP_STATE);
    boolean waiting = state == ESTABLISHED && !asked.has(CTA_TUPLE_ZONE);
    return new Tracked(ports.integer(CTA_PROTO_NUM), ends, waiting, state == SYN_SENT, deletion(connection, family));
  }

  /** Includes the entry's id, because another connection may use the same ports by then. */
  private static Message deletion(Attributes connection, int family) {
    Message message = header(DELETE, Message.ACKNOWLEDGE, family)
        .nested(CTA_TUPLE_ORIG, tuple -> tuple.raw(connection.raw(CTA_TUPLE_ORIG)))
        .attribute(CTA_ID, connection.raw(CTA_ID));
    return connection.has(CTA_ZONE) ? message.attribute(CTA_ZONE, connection.raw(CTA_ZONE)) : message;
  }

  /** Deletes the entries. Later packets of these connections count as new ones. */
  static void forget(NetlinkSocket socket, List<Tracked> connections) {
    for (Response response : socket.send(connections.stream().map(Tracked::deletion).toList())) {
      response.checkIgnoring(Errno.ENOENT, "delete a conntrack entry");
    }
  }

  private static Message header(int type, int flags, int family) {
    return new Message(type, flags).bytes(family, 0, 0, 0);
  }
}

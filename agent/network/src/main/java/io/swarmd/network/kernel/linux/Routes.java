package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.kernel.linux.Links.LinkInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Routes of all tables. */
final class Routes {

  private static final int HEADER_BYTES = 12;
  private static final int NEW = 24;
  private static final int DELETE = 25;
  private static final int GET = 26;
  private static final int RTA_DST = 1;
  private static final int RTA_OIF = 4;
  private static final int RTA_GATEWAY = 5;
  private static final int RTA_PRIORITY = 6;
  private static final int RTA_METRICS = 8;
  private static final int RTA_TABLE = 15;
  private static final int RTAX_MTU = 2;
  private static final int UNICAST = 1;
  private static final int KERNEL = 2;
  private static final int STATIC = 4;
  private static final int IPV6_METRIC = 256;
  private static final int SCOPE_ANYWHERE = 0;
  private static final int SCOPE_LINK = 253;
  private static final int SCOPE_UNSPECIFIED = 255;
  /** The origins of routes that nobody configured: redirects, the kernel's routes for addresses, and router advertisements. */
  private static final Set<Integer> AUTOMATIC_PROTOCOLS = Set.of(1, 2, 9);

  private Routes() {}

  /** Returns the configured routes that use a single interface. */
  static List<Route> all(NetlinkSocket socket, Map<Integer, LinkInfo> links, boolean ipv6) {
    Message question = new Message(GET, Message.DUMP).bytes(Family.of(ipv6), 0, 0, 0, 0, 0, 0, 0).integers(0);
    return socket.dump(question, (data, found) -> {
      LinkInfo link = links.get(new Attributes(data.body(), HEADER_BYTES).integer(RTA_OIF));
      boolean put = data.body().get(0) == Family.of(ipv6) && data.body().get(7) == UNICAST
          && !AUTOMATIC_PROTOCOLS.contains(data.body().get(5) & 0xFF);
      if (link != null && put) {
        found.accept(read(data.body(), link.name(), ipv6));
      }
    });
  }

  static List<Request> put(Route route, Lookup lookup) {
    int scope = route.via().isPresent() || !route.destination().isIpv4() ? SCOPE_ANYWHERE : SCOPE_LINK;
    return List.of(Request.of(
        message(NEW, Message.ACKNOWLEDGE | Message.CREATE | Message.REPLACE, route, scope, lookup)));
  }

  /** Restores the kernel's route for an address, unless it exists. Returns whether it was added. */
  static boolean restore(LinkAddress address, NetlinkSocket socket) {
    Subnet subnet = Subnet.parse(address.address() + "/" + address.prefixLength()).orElseThrow();
    Message message = new Message(NEW, Message.ACKNOWLEDGE | Message.CREATE | Message.EXCLUSIVE)
        .bytes(Family.of(subnet.base()), subnet.prefixLength(), 0, 0, 0, KERNEL, subnet.isIpv4() ? SCOPE_LINK : SCOPE_ANYWHERE,
            UNICAST).integers(0)
        .attribute(RTA_TABLE, Route.MAIN).attribute(RTA_OIF, new Lookup(socket).index(address.link()))
        .attribute(RTA_DST, subnet.base()).attribute(RTA_PRIORITY, subnet.isIpv4() ? 0 : IPV6_METRIC);
    return socket.get(message, data -> { }).errno() == 0;
  }

  static List<Request> remove(Route route, Lookup lookup) {
    return List.of(Request.of(
        message(DELETE, Message.ACKNOWLEDGE, route, SCOPE_UNSPECIFIED, lookup), Errno.ESRCH, Errno.ENODEV));
  }

  private static Message message(int type, int flags, Route route, int scope, Lookup lookup) {
    Subnet destination = route.destination();
    Message message = new Message(type, flags)
        .bytes(Family.of(destination.base()), destination.prefixLength(), 0, 0, 0, STATIC, scope, UNICAST).integers(0)
        .attribute(RTA_TABLE, route.table())
        .attribute(RTA_OIF, lookup.index(route.link()));
    if (destination.prefixLength() > 0) {
      message.attribute(RTA_DST, destination.base());
    }
    route.via().ifPresent(via -> message.attribute(RTA_GATEWAY, via));
    if (route.mtu() > 0) {
      message.nested(RTA_METRICS, metrics -> metrics.attribute(RTAX_MTU, route.mtu()));
    }
    return message;
  }

  private static Route read(ByteBuffer body, String link, boolean ipv6) {
    Attributes attributes = new Attributes(body, HEADER_BYTES);
    IpAddress base = attributes.address(RTA_DST).orElse(ipv6 ? new IpAddress(0, 0) : IpAddress.ofIpv4(0));
    return new Route(attributes.integer(RTA_TABLE), new Subnet(base, body.get(1) & 0xFF),
        attributes.address(RTA_GATEWAY), link, attributes.nested(RTA_METRICS).integer(RTAX_MTU));
  }
}

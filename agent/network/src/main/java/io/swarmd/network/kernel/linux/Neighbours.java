package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.linux.Links.LinkInfo;
import java.util.List;
import java.util.Map;

/** Permanent entries of the IPv4 and IPv6 neighbour tables. */
final class Neighbours {

  static final int HEADER_BYTES = 12;
  static final int NEW = 28;
  static final int DELETE = 29;
  static final int GET = 30;
  static final int NDA_DST = 1;
  static final int NDA_LLADDR = 2;
  static final int PERMANENT = 0x80;

  private Neighbours() {}

  static List<Neighbour> all(NetlinkSocket socket, Map<Integer, LinkInfo> links, boolean ipv6) {
    return socket.dump(header(GET, Message.DUMP, Family.of(ipv6), 0, 0, 0), (data, found) -> {
      LinkInfo link = links.get(data.body().getInt(4));
      Attributes attributes = new Attributes(data.body(), HEADER_BYTES);
      if (link != null && data.body().get(0) == Family.of(ipv6) && (data.body().getShort(8) & PERMANENT) != 0) {
        attributes.mac(NDA_LLADDR).ifPresent(mac ->
            found.accept(new Neighbour(link.name(), attributes.address(NDA_DST).orElseThrow(), mac)));
      }
    });
  }

  static List<Request> put(Neighbour neighbour, Lookup lookup) {
    int flags = Message.ACKNOWLEDGE | Message.CREATE | Message.REPLACE;
    return List.of(Request.of(
        header(NEW, flags, Family.of(neighbour.address()), lookup.index(neighbour.link()), PERMANENT, 0)
            .attribute(NDA_DST, neighbour.address())
            .attribute(NDA_LLADDR, neighbour.mac().bytes())));
  }

  static List<Request> remove(Neighbour neighbour, Lookup lookup) {
    int family = Family.of(neighbour.address());
    return List.of(Request.of(
        header(DELETE, Message.ACKNOWLEDGE, family, lookup.index(neighbour.link()), 0, 0)
            .attribute(NDA_DST, neighbour.address()), Errno.ENOENT, Errno.ENODEV));
  }

  /** Starts a message about a neighbour entry or a bridge's forwarding entry. */
  static Message header(int type, int flags, int family, int link, int state, int entryFlags) {
    return new Message(type, flags).bytes(family, 0, 0, 0).integers(link)
        .shorts(state).bytes(entryFlags, 0);
  }
}

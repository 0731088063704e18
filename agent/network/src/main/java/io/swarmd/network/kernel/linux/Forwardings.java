package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.linux.Links.LinkInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Forwarding entries of VXLAN interfaces. Each consists of two kernel entries: the VXLAN interface maps the MAC address to a
 * node, and its bridge, if any, binds the address to this port. Without the second, a task could claim the address and receive
 * another task's traffic.
 */
final class Forwardings {

  private static final int NDA_MASTER = 9;
  private static final int NTF_SELF = 0x02;
  private static final int NTF_MASTER = 0x04;
  /** The entry does not expire. In a bridge, "permanent" would mean the bridge's own addresses. */
  private static final int STATIC = 0x40;
  /** The entry also stays on its port when frames with this source address arrive on another. */
  private static final int STICKY = 0x40;
  private static final long GROUP_BIT = 1L << 40;

  private record Entry(LinkInfo link, MacAddress mac, boolean ofTheBridge, Optional<IpAddress> node) {}

  private record EntryKey(int link, MacAddress mac) {}

  private Forwardings() {}

  /** Returns entries only if both halves exist. So an incomplete entry is written again. */
  static List<Forwarding> all(NetlinkSocket socket, Map<Integer, LinkInfo> links) {
    List<Entry> entries = socket.dump(
        Neighbours.header(Neighbours.GET, Message.DUMP, Family.BRIDGE, 0, 0, 0), (data, found) -> {
          Attributes attributes = new Attributes(data.body(), Neighbours.HEADER_BYTES);
          boolean ofTheBridge = attributes.has(NDA_MASTER);
          boolean stays = (data.body().getShort(8) & (ofTheBridge ? STATIC : Neighbours.PERMANENT)) != 0;
          LinkInfo link = links.get(data.body().getInt(4));
          if (stays && link != null) {
            attributes.mac(Neighbours.NDA_LLADDR).ifPresent(mac -> found.accept(
                new Entry(link, mac, ofTheBridge, attributes.address(Neighbours.NDA_DST))));
          }
        });
    Set<EntryKey> bridged = entries.stream().filter(Entry::ofTheBridge)
        .map(entry -> new EntryKey(entry.link().index(), entry.mac())).collect(Collectors.toSet());
    return entries.stream().filter(entry -> !entry.ofTheBridge() && entry.node().isPresent())
        .filter(entry -> entry.link().master() == 0 || isMulticastOrZero(entry.mac())
            || bridged.contains(new EntryKey(entry.link().index(), entry.mac())))
        .map(entry -> new Forwarding(entry.link().name(), entry.mac(), entry.node().get())).toList();
  }

  /** Returns the requests to add an entry. Group addresses may have several nodes; other addresses have only the latest. */
  static List<Request> put(Forwarding forwarding, Lookup lookup) {
    boolean forMany = isMulticastOrZero(forwarding.mac());
    int flags = Message.ACKNOWLEDGE | Message.CREATE | (forMany ? Message.APPEND : Message.REPLACE);
    Request ofTheInterface = Request.of(
        message(Neighbours.NEW, flags, forwarding, Neighbours.PERMANENT, NTF_SELF, lookup)
            .attribute(Neighbours.NDA_DST, forwarding.node()));
    return forMany ? List.of(ofTheInterface) : List.of(ofTheInterface, Request.of(
        message(Neighbours.NEW, flags, forwarding, STATIC, NTF_MASTER | STICKY, lookup), Errno.EOPNOTSUPP));
  }

  static List<Request> remove(Forwarding forwarding, Lookup lookup) {
    Message ofTheInterface = message(Neighbours.DELETE, Message.ACKNOWLEDGE, forwarding, 0, NTF_SELF, lookup);
    if (isMulticastOrZero(forwarding.mac())) {
      return List.of(Request.of(
          ofTheInterface.attribute(Neighbours.NDA_DST, forwarding.node()), Errno.ENOENT, Errno.ENODEV));
    }
    return List.of(Request.of(ofTheInterface, Errno.ENOENT, Errno.ENODEV), Request.of(
        message(Neighbours.DELETE, Message.ACKNOWLEDGE, forwarding, 0, NTF_MASTER, lookup),
        Errno.ENOENT, Errno.ENODEV, Errno.EOPNOTSUPP));
  }

  /** Returns whether the address is a group address or zero, which stands for frames to unknown addresses. */
  private static boolean isMulticastOrZero(MacAddress mac) {
    return mac.bits() == 0 || (mac.bits() & GROUP_BIT) != 0;
  }

  private static Message message(int type, int flags, Forwarding forwarding, int state, int half, Lookup lookup) {
    return Neighbours.header(type, flags, Family.BRIDGE, lookup.index(forwarding.link()), state, half)
        .attribute(Neighbours.NDA_LLADDR, forwarding.mac().bytes());
  }
}

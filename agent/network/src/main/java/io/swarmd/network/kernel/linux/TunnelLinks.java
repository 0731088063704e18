package io.swarmd.network.kernel.linux;

import java.util.Optional;

/**
 * Manages WireGuard interfaces whose UDP socket is in another namespace. The kernel does not report which one, so it is recorded
 * in the interface's alias, which {@code ip link} shows.
 */
final class TunnelLinks {

  private static final int IFLA_IFALIAS = 20;
  private static final String NOTE = "UDP socket in net:";

  private TunnelLinks() {}

  /** Returns whether an interface of this kind exists whose socket is in the node's namespace. */
  static boolean exists(LinuxNamespace own, LinuxNamespace inside, String link, String kind) {
    boolean[] isOurs = new boolean[1];
    inside.withLinks((links, file) -> Links.query(links, link, body -> {
      Attributes attributes = new Attributes(body, Links.HEADER_BYTES);
      isOurs[0] = attributes.nested(Links.IFLA_LINKINFO).text(Links.IFLA_INFO_KIND).equals(Optional.of(kind))
          && attributes.text(IFLA_IFALIAS).equals(Optional.of(note(own)));
    }));
    return isOurs[0];
  }

  /** Returns the request to bring up an interface, with the note. */
  static Message up(NetlinkSocket links, String link, LinuxNamespace own) {
    return Links.header(Links.NEW, Message.ACKNOWLEDGE, new Lookup(links).index(link), 1).attribute(IFLA_IFALIAS, note(own));
  }

  private static String note(LinuxNamespace own) {
    return NOTE + "[" + own.identity() + "]";
  }
}

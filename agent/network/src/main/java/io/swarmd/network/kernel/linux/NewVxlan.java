package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.Vxlan;
import java.util.Optional;

/** Creates VXLAN interfaces in one namespace whose UDP traffic passes through another. */
final class NewVxlan {

  private static final int ID = 1;
  private static final int LOCAL = 4;
  private static final int LEARNING = 7;
  private static final int PROXY = 11;
  private static final int PORT = 15;
  private static final int LOCAL_IPV6 = 17;

  private NewVxlan() {}

  /**
   * Creates an interface, unless it exists with these settings. One with other settings is replaced.
   *
   * @param here the namespace that its UDP traffic passes through
   * @param there the namespace of the interface
   * @param namespaceThere its file descriptor
   */
  static boolean create(NetlinkSocket here, NetlinkSocket there, int namespaceThere, Vxlan vxlan) {
    Optional<Integer> present = Links.index(there, vxlan.name());
    if (present.isPresent() && matches(vxlan, there)) {
      check(there.get(Links.header(Links.NEW, Message.ACKNOWLEDGE, present.get(), 0)
          .attribute(Links.IFLA_MTU, vxlan.mtu()), data -> { }), "set the MTU of", vxlan);
      return false;
    }
    if (present.isPresent()) {
      check(there.get(Links.deletion(vxlan.name()), data -> { }), "replace", vxlan);
    }
    check(here.get(message(vxlan, namespaceThere), data -> { }), "create", vxlan);
    return true;
  }

  private static void check(Exchange.Response response, String action, Vxlan vxlan) {
    if (response.errno() != 0) {
      throw Errno.exception(action + " the VXLAN interface " + vxlan.name(), response.errno(),
          "number " + vxlan.id() + " on port "
          + vxlan.port() + (response.reason().isEmpty() ? "" : ", " + response.reason()));
    }
  }

  private static Message message(Vxlan vxlan, int namespace) {
    byte[] port = {(byte) (vxlan.port() >> 8), (byte) vxlan.port()};
    return NewLinks.message("vxlan", vxlan.name(), data -> data
        .attribute(ID, vxlan.id())
        .attribute(local(vxlan), vxlan.local())
        .attribute(LEARNING, new byte[] {0})
        .attribute(PROXY, new byte[] {1})
        .attribute(PORT, port))
        .attribute(Links.IFLA_MTU, vxlan.mtu())
        .attribute(NewLinks.IFLA_NET_NS_FD, namespace);
  }

  private static boolean matches(Vxlan vxlan, NetlinkSocket there) {
    boolean[] alike = new boolean[1];
    Links.query(there, vxlan.name(), body -> {
      Attributes info = new Attributes(body, Links.HEADER_BYTES).nested(Links.IFLA_LINKINFO);
      Attributes data = info.nested(Links.IFLA_INFO_DATA);
      alike[0] = info.text(Links.IFLA_INFO_KIND).equals(Optional.of("vxlan"))
          && data.integer(ID) == vxlan.id()
          && data.port(PORT) == vxlan.port()
          && data.address(local(vxlan)).equals(Optional.of(vxlan.local()))
          && data.integer(LEARNING) == 0
          && data.integer(PROXY) == 1;
    });
    return alike[0];
  }

  private static int local(Vxlan vxlan) {
    return vxlan.local().isIpv4() ? LOCAL : LOCAL_IPV6;
  }
}

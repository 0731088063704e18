package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.MacAddress;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Creates interfaces. */
final class NewLinks {

  /** The attribute for the interface's namespace, as a file descriptor. */
  static final int IFLA_NET_NS_FD = 28;

  private static final int VETH_PEER = 1;

  /** The first bytes of bridges' MAC addresses, which differ from those of tasks. */
  private static final long BRIDGES = 0x0273L << 32;
  private static final long LOW_HALF = 0xFFFF_FFFFL;

  private NewLinks() {}

  /**
   * Creates a bridge, unless an interface with this name exists. The bridge gets a fixed MAC address. Otherwise it would use that
   * of a port and change it with the ports, and neighbours with the old address would lose contact for half a minute.
   */
  static Void bridge(NetlinkSocket socket, String name) {
    Exchange.Response response = socket.get(message("bridge", name, data -> { }).attribute(
        Links.IFLA_ADDRESS, new MacAddress(BRIDGES | ThreadLocalRandom.current().nextInt() & LOW_HALF).bytes()), data -> { });
    return response.errno() == Errno.EEXIST ? null : check(response, "the bridge " + name);
  }

  /**
   * Creates a veth pair with its peer in another namespace, unless it exists. An interface with either name that belongs to
   * another pair is replaced: its peer is in a namespace that has ended or is about to end.
   *
   * @param namespaceThere the file descriptor of the other namespace
   */
  static Void veth(
      NetlinkSocket here, String name, NetlinkSocket there, int namespaceThere, String otherName, int mtu) {
    Message message = message("veth", name, data -> data.nested(VETH_PEER, peer -> peer.integers(0, 0, 0, 0)
        .attribute(Links.IFLA_IFNAME, otherName)
        .attribute(Links.IFLA_MTU, mtu)
        .attribute(IFLA_NET_NS_FD, namespaceThere)))
        .attribute(Links.IFLA_MTU, mtu);
    Exchange.Response response = here.get(message, data -> { });
    if (response.errno() == Errno.EEXIST) {
      if (LinkTargets.isPair(here, name, there, namespaceThere, otherName)) {
        return null;
      }
      removeVeth(here, name);
      removeVeth(there, otherName);
      response = here.get(message, data -> { });
    }
    return check(response, "the pair of interfaces " + name + " and " + otherName);
  }

  /** Deletes a veth interface and its peer. An interface of another kind is kept, because another program created it. */
  private static void removeVeth(NetlinkSocket socket, String name) {
    boolean[] isVeth = new boolean[1];
    Links.query(socket, name, body -> isVeth[0] = new Attributes(body, Links.HEADER_BYTES).nested(Links.IFLA_LINKINFO)
        .text(Links.IFLA_INFO_KIND).equals(Optional.of("veth")));
    if (isVeth[0]) {
      socket.get(Links.deletion(name), data -> { });
    }
  }

  private static Void check(Exchange.Response response, String description) {
    response.check("create " + description);
    return null;
  }

  /** Returns the request to create an interface, with the data of its kind. */
  static Message message(String kind, String name, Consumer<Message> data) {
    return Links.header(Links.NEW, Message.ACKNOWLEDGE | Message.CREATE | Message.EXCLUSIVE, 0, 0)
        .attribute(Links.IFLA_IFNAME, name)
        .nested(Links.IFLA_LINKINFO, info -> info.attribute(Links.IFLA_INFO_KIND, kind)
            .nested(Links.IFLA_INFO_DATA, data));
  }
}

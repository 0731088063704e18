package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.Link;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds, lists, changes and deletes network interfaces. {@link NewLinks} creates them. */
final class Links {

  static final int HEADER_BYTES = 16;
  static final int NEW = 16;
  static final int DELETE = 17;
  static final int IFLA_ADDRESS = 1;
  static final int IFLA_IFNAME = 3;
  static final int IFLA_MTU = 4;
  static final int IFLA_LINK = 5;
  static final int IFLA_LINKINFO = 18;
  static final int IFLA_INFO_KIND = 1;
  static final int IFLA_INFO_DATA = 2;
  static final int IFLA_LINK_NETNSID = 37;

  static final String LOOPBACK = "lo";

  private static final int GET = 18;
  private static final int IFLA_MASTER = 10;
  private static final int IFLA_EXT_MASK = 29;
  private static final int WITHOUT_STATISTICS = 8;
  private static final int UP = 1;

  /**
   * An interface as the kernel describes it.
   *
   * @param master the index of the bridge it is a port of, or zero
   */
  record LinkInfo(int index, String name, boolean up, Link link, int master) {}

  private Links() {}

  /** Returns all interfaces by index. */
  static Map<Integer, LinkInfo> all(NetlinkSocket socket) {
    Message question = header(GET, Message.DUMP, 0, 0).attribute(IFLA_EXT_MASK, WITHOUT_STATISTICS);
    return socket.<LinkInfo>dump(question, (data, found) -> found.accept(read(data.body())))
        .stream().collect(Collectors.toMap(LinkInfo::index, found -> found));
  }

  /** Returns the kernel's numbers of the namespaces that interfaces lead to. */
  static List<Integer> peerNamespaceIds(NetlinkSocket socket) {
    Message question = header(GET, Message.DUMP, 0, 0).attribute(IFLA_EXT_MASK, WITHOUT_STATISTICS);
    return socket.dump(question, (data, found) -> {
      Attributes attributes = new Attributes(data.body(), HEADER_BYTES);
      if (attributes.has(IFLA_LINK_NETNSID)) {
        found.accept(attributes.integer(IFLA_LINK_NETNSID));
      }
    });
  }

  /** Reads one interface. Returns false when it does not exist. */
  static boolean query(NetlinkSocket socket, String name, Consumer<ByteBuffer> each) {
    Message question = header(GET, Message.ACKNOWLEDGE, 0, 0)
        .attribute(IFLA_IFNAME, name).attribute(IFLA_EXT_MASK, WITHOUT_STATISTICS);
    Exchange.Response response = socket.get(question, data -> each.accept(data.body()));
    response.checkIgnoring(Errno.ENODEV, "look up the interface " + name);
    return response.errno() == 0;
  }

  /** Returns an interface by name. */
  static Optional<LinkInfo> find(NetlinkSocket socket, String name) {
    LinkInfo[] found = new LinkInfo[1];
    return query(socket, name, body -> found[0] = read(body)) ? Optional.of(found[0]) : Optional.empty();
  }

  /** Returns the index of an interface. */
  static Optional<Integer> index(NetlinkSocket socket, String name) {
    return find(socket, name).map(LinkInfo::index);
  }

  /** Returns the interfaces that are up, except the loopback interface. */
  static List<Link> configured(Map<Integer, LinkInfo> all) {
    return all.values().stream().filter(found -> found.up() && !found.name().equals(LOOPBACK))
        .map(found -> new Link(found.name(), found.link().mtu(), found.link().mac(),
            Optional.ofNullable(all.get(found.master())).map(LinkInfo::name)))
        .toList();
  }

  /**
   * Returns the request to change an interface. It sets the MAC address only if it differs, because setting it deletes the
   * interface's neighbour entries.
   */
  static List<Request> put(Link link, Lookup lookup) {
    Message message = header(NEW, Message.ACKNOWLEDGE, lookup.index(link.name()), UP);
    if (link.mtu() > 0) {
      message.attribute(IFLA_MTU, link.mtu());
    }
    if (!lookup.link(link.name()).link().mac().equals(link.mac())) {
      link.mac().ifPresent(mac -> message.attribute(IFLA_ADDRESS, mac.bytes()));
    }
    message.attribute(IFLA_MASTER, link.bridge().map(lookup::index).orElse(0));
    return List.of(Request.of(message));
  }

  static List<Request> remove(Link link, Lookup lookup) {
    return List.of(Request.of(header(DELETE, Message.ACKNOWLEDGE, lookup.index(link.name()), 0), Errno.ENODEV));
  }

  static Void rename(NetlinkSocket socket, String name, String newName) {
    int index = new Lookup(socket).index(name);
    // Before Linux 6.2, only an interface that is down can be renamed.
    Message down = new Message(NEW, Message.ACKNOWLEDGE).bytes(Family.ANY, 0, 0, 0).integers(index, 0, UP);
    for (Message message : List.of(down, header(NEW, Message.ACKNOWLEDGE, index, 0).attribute(IFLA_IFNAME, newName))) {
      Exchange.Response response = socket.get(message, data -> { });
      response.check("rename the interface " + name + " to " + newName);
    }
    return null;
  }

  static Message deletion(String name) {
    return header(DELETE, Message.ACKNOWLEDGE, 0, 0).attribute(IFLA_IFNAME, name);
  }

  /** Returns the request that brings up the loopback interface of a new namespace, which always has index 1. */
  static Message loopbackUp() {
    return header(NEW, Message.ACKNOWLEDGE, 1, UP);
  }

  /**
   * Starts a message about an interface.
   *
   * @param up 1 to bring the interface up, 0 to leave its state
   */
  static Message header(int type, int flags, int index, int up) {
    return new Message(type, flags).bytes(Family.ANY, 0, 0, 0).integers(index, up, up);
  }

  static LinkInfo read(ByteBuffer body) {
    Attributes attributes = new Attributes(body, HEADER_BYTES);
    String name = attributes.text(IFLA_IFNAME).orElseThrow();
    Link link = new Link(name, attributes.integer(IFLA_MTU), attributes.mac(IFLA_ADDRESS), Optional.empty());
    return new LinkInfo(body.getInt(4), name, (body.getInt(8) & UP) != 0, link, attributes.integer(IFLA_MASTER));
  }
}

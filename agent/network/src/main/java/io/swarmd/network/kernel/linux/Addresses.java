package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.linux.Links.LinkInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Addresses of interfaces. */
final class Addresses {

  private static final int HEADER_BYTES = 8;
  private static final int NEW = 20;
  private static final int DELETE = 21;
  private static final int GET = 22;
  private static final int IFA_ADDRESS = 1;
  private static final int IFA_LOCAL = 2;
  private static final int IFA_FLAGS = 8;
  private static final int NO_DUPLICATE_DETECTION = 0x02;
  private static final int SCOPE_ANYWHERE = 0;
  private static final Subnet LOOPBACK = Subnet.parse("127.0.0.0/8").orElseThrow();

  private Addresses() {}

  /** Returns all addresses with global scope. The kernel adds the others on its own. */
  static List<LinkAddress> all(NetlinkSocket socket, Map<Integer, LinkInfo> links) {
    return socket.dump(dumpRequest(), (data, found) -> {
      LinkInfo link = links.get(data.body().getInt(4));
      if (link != null && data.body().get(3) == SCOPE_ANYWHERE) {
        found.accept(read(data.body(), link.name()));
      }
    });
  }

  /** Returns a test for addresses of this machine, of any scope. */
  static Predicate<IpAddress> own(NetlinkSocket socket) {
    Set<IpAddress> own = Set.copyOf(socket.dump(dumpRequest(), (data, found) ->
        found.accept(read(data.body(), "").address())));
    return address -> own.contains(address) || LOOPBACK.contains(address);
  }

  private static Message dumpRequest() {
    return new Message(GET, Message.DUMP).bytes(Family.ANY, 0, 0, 0).integers(0);
  }

  /**
   * Returns the requests to set an address. The same address with another prefix length is removed first, because the kernel
   * would keep both.
   */
  static List<Request> put(LinkAddress address, Lookup lookup) {
    Stream<Request> others = lookup.addresses().stream()
        .filter(other -> other.link().equals(address.link()) && other.address().equals(address.address()))
        .filter(other -> other.prefixLength() != address.prefixLength())
        .flatMap(other -> remove(other, lookup).stream());
    Message message = message(NEW, Message.ACKNOWLEDGE | Message.CREATE | Message.REPLACE, address, lookup)
        .attribute(IFA_FLAGS, NO_DUPLICATE_DETECTION);
    return Stream.concat(others, Stream.of(Request.of(message))).toList();
  }

  static List<Request> remove(LinkAddress address, Lookup lookup) {
    return List.of(Request.of(
        message(DELETE, Message.ACKNOWLEDGE, address, lookup), Errno.EADDRNOTAVAIL, Errno.ENODEV));
  }

  private static Message message(int type, int flags, LinkAddress address, Lookup lookup) {
    return new Message(type, flags)
        .bytes(Family.of(address.address()), address.prefixLength(), 0, SCOPE_ANYWHERE)
        .integers(lookup.index(address.link()))
        .attribute(IFA_LOCAL, address.address())
        .attribute(IFA_ADDRESS, address.address());
  }

  private static LinkAddress read(ByteBuffer body, String link) {
    Attributes attributes = new Attributes(body, HEADER_BYTES);
    return new LinkAddress(link, attributes.address(IFA_LOCAL).or(() -> attributes.address(IFA_ADDRESS)).orElseThrow(),
        body.get(1) & 0xFF);
  }
}

package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.linux.Exchange.Response;
import java.util.List;
import java.util.Optional;

/** Finds the namespaces that interfaces lead to. The kernel identifies them by numbers that are different in each namespace. */
final class LinkTargets {

  private static final int GET_NUMBER = 90;
  private static final int HEADER_BYTES = 4;
  private static final int NETNSA_NSID = 1;
  private static final int NETNSA_FD = 3;
  private static final int NOT_ASSIGNED = -1;
  private static final int NOWHERE = -2;

  private LinkTargets() {}

  /** Returns whether an interface leads to the namespace with this file descriptor. */
  static boolean leadTo(NetlinkSocket socket, int namespace) {
    // List the interfaces first: the kernel numbers a namespace when an interface that leads there is first listed.
    List<Integer> namespaceIds = Links.peerNamespaceIds(socket);
    return namespaceIds.contains(number(socket, namespace));
  }

  /** Returns whether two interfaces are the ends of one veth pair. */
  static boolean isPair(NetlinkSocket here, String name, NetlinkSocket there, int namespaceThere, String otherName) {
    int[] end = new int[2];
    boolean isHere = Links.query(here, name, body -> {
      Attributes attributes = new Attributes(body, Links.HEADER_BYTES);
      end[0] = attributes.integer(Links.IFLA_LINK);
      end[1] = attributes.integer(Links.IFLA_LINK_NETNSID);
    });
    return isHere && end[1] == number(here, namespaceThere) && Links.index(there, otherName).equals(Optional.of(end[0]));
  }

  /**
   * Returns the number of a namespace. The kernel gives the same value for all namespaces without a number and all that are about
   * to end, so it is replaced by one that matches nothing.
   */
  private static int number(NetlinkSocket socket, int namespace) {
    int[] number = {NOT_ASSIGNED};
    Message question = new Message(GET_NUMBER, Message.ACKNOWLEDGE).bytes(Family.ANY, 0, 0, 0).attribute(NETNSA_FD, namespace);
    Response response = socket.get(question, data -> number[0] = new Attributes(data.body(), HEADER_BYTES).integer(NETNSA_NSID));
    response.check("query the peer namespaces of interfaces");
    return number[0] == NOT_ASSIGNED ? NOWHERE : number[0];
  }
}

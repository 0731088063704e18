package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.PolicyRule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The state of a namespace that is needed to build the requests of one change. Each part is read at most once. */
final class Lookup {

  private final NetlinkSocket socket;
  private final Map<String, Links.LinkInfo> links = new HashMap<>();
  private List<LinkAddress> addresses;
  private List<PolicyRule> rules;

  Lookup(NetlinkSocket socket) {
    this.socket = socket;
  }

  /**
   * Returns the index of an interface.
   *
   * @throws KernelException when it does not exist
   */
  int index(String link) {
    return link(link).index();
  }

  /** Returns an interface as it was before the change. */
  Links.LinkInfo link(String link) {
    return links.computeIfAbsent(link, name -> Links.find(socket, name)
        .orElseThrow(() -> new KernelException("there is no interface " + name, Errno.ENODEV)));
  }

  List<LinkAddress> addresses() {
    if (addresses == null) {
      addresses = Addresses.all(socket, Links.all(socket));
    }
    return addresses;
  }

  List<PolicyRule> rules() {
    if (rules == null) {
      rules = Stream.of(false, true).flatMap(ipv6 -> PolicyRules.all(socket, ipv6).stream()).toList();
    }
    return rules;
  }
}

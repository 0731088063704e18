package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.overlay.EngineAddresses;
import java.util.List;
import java.util.Optional;

/**
 * A node in the ingress network.
 *
 * @param address its IPv4 address there
 */
record IngressPeer(String nodeId, IpAddress address) {

  /**
   * The prefix of the nodes' IPv6 addresses for each other. Nodes do not use their addresses of the ingress network in their own
   * namespaces, because machines often use the same ones, such as those of 10.0.0.0/24. Instead, every node derives two addresses
   * for each other node: one in 198.18.0.0/16, a block reserved for device tests, and one with this prefix.
   */
  private static final long IPV6_PREFIX = 0xfd73_7764_696e_6772L;
  private static final int INDEX_MASK = 0xffff;

  /** @param addresses with the prefix length of their subnet */
  static Optional<IngressPeer> of(String nodeId, List<String> addresses) {
    return addresses.stream().flatMap(text -> Subnet.parseAddress(text).stream()).filter(IpAddress::isIpv4).findFirst()
        .map(address -> new IngressPeer(nodeId, address));
  }

  /** Returns whether the address is such a derived one, or belongs to a task on a Docker Engine. */
  static boolean isPeerAddress(IpAddress address) {
    return address.isIpv4() ? EngineAddresses.NODES.contains(address) || EngineAddresses.ENGINES.contains(address)
        : address.high() == IPV6_PREFIX;
  }

  IpAddress address(Family family) {
    return family == Family.IPV4
        ? IpAddress.ofIpv4(EngineAddresses.NODES.base().ipv4Bits() | index()) : new IpAddress(IPV6_PREFIX, address.ipv4Bits());
  }

  /** Returns the node's address with the prefix length that all nodes share. */
  LinkAddress on(String link, Family family) {
    return new LinkAddress(link, address(family), family == Family.IPV4 ? 16 : 64);
  }

  MacAddress mac() {
    return MacAddress.of(address);
  }

  /**
   * Returns the number that marks connections which entered through this node. It is unique in networks of up to 65,536
   * addresses.
   */
  int index() {
    return (int) address.ipv4Bits() & INDEX_MASK;
  }
}

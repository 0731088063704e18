package io.swarmd.model.node;

import io.swarmd.api.Node;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.List;
import java.util.stream.Stream;

/** Detects whether a node is behind NAT, as seen from the managers, and which addresses are public. Pure. */
public final class NodeSite {

  private static final List<Subnet> LOOPBACK = subnets("127.0.0.0/8", "::1/128");
  private static final List<Subnet> PRIVATE = subnets("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10",
      "127.0.0.0/8", "169.254.0.0/16", "fc00::/7", "fe80::/10", "::1/128");

  private NodeSite() {}

  private static List<Subnet> subnets(String... texts) {
    return Stream.of(texts).flatMap(text -> Subnet.parse(text).stream()).toList();
  }

  /** The address of the router that the node is behind; empty if managers see the node at an address of its own. */
  public static String of(Node node) {
    String seen = node.getStatus().getAddr();
    return IpAddress.parse(seen).filter(address -> isTranslated(address, node)).map(IpAddress::toString).orElse("");
  }

  private static boolean isTranslated(IpAddress seen, Node node) {
    List<String> own = node.getDescription().getTunnel().getOwnAddressesList();
    if (own.isEmpty()) {
      // A node without a tunnel reports only the address for its tasks' traffic.
      return !isIn(PRIVATE, seen)
          && isPrivate(node.getDescription().getEngine().getLabelsOrDefault(NetworkLabels.ADDRESS, ""));
    }
    return !isIn(LOOPBACK, seen) && own.stream().flatMap(text -> IpAddress.parse(text).stream()).noneMatch(seen::equals);
  }

  /** Whether the address is unreachable from the internet; false for an invalid address. */
  public static boolean isPrivate(String address) {
    return IpAddress.parse(address).filter(parsed -> isIn(PRIVATE, parsed)).isPresent();
  }

  /** Whether packets for the address may cross the internet; false for an invalid address. */
  public static boolean isPublic(String address) {
    return IpAddress.parse(address).filter(parsed -> !isIn(PRIVATE, parsed)).isPresent();
  }

  private static boolean isIn(List<Subnet> subnets, IpAddress address) {
    return subnets.stream().anyMatch(subnet -> subnet.contains(address));
  }
}

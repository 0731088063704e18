package io.swarmd.allocator.rule;

import io.swarmd.allocator.book.Claim;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.model.port.PortNumber;
import java.util.List;

/** Names of the resources that an object may wait for. The object is decided again when one of them becomes available. */
public final class Lack {

  /** A free subnet, or one that does not overlap others. */
  public static final String SUBNET = "subnet";
  public static final String VXLAN_ID = "vxlan";
  public static final String INGRESS = "ingress";
  /** Nothing that the allocator could provide; the object must be changed. */
  public static final String NOTHING = "nothing";

  private Lack() {}

  /** The allocation of a network. */
  public static String network(String id) {
    return "network/" + id;
  }

  /** The allocation of a service. */
  public static String service(String id) {
    return "service/" + id;
  }

  /** The node's address in a network. */
  public static String node(String id) {
    return "node/" + id;
  }

  /** A free address in a network. */
  public static String address(String networkId) {
    return "address/" + networkId;
  }

  public static String port(PortNumber port) {
    return "port/" + port.protocol() + "/" + port.number();
  }

  /** A free port in the automatic range. */
  public static String anyPort(Protocol protocol) {
    return "port/" + protocol;
  }

  /** The names that a released claim may satisfy. */
  public static List<String> relievedBy(Claim claim) {
    return switch (claim) {
      case Claim.Address address -> List.of(address(address.networkId()));
      case Claim.Port port -> List.of(port(port.port()), anyPort(port.port().protocol()));
    };
  }
}

package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;

/** The address families. Each has its own packet rules and routes. */
enum Family {
  IPV4("ip", "0.0.0.0/0"),
  IPV6("ip6", "::/0");

  private final String table;
  private final String defaultRoute;

  Family(String table, String defaultRoute) {
    this.table = table;
    this.defaultRoute = defaultRoute;
  }

  /** Returns the family's name in packet rules. */
  String table() {
    return table;
  }

  /** Returns the wildcard address. */
  IpAddress any() {
    return this == IPV4 ? IpAddress.ofIpv4(0) : new IpAddress(0, 0);
  }

  /** Returns the destination of a default route. */
  String defaultRoute() {
    return defaultRoute;
  }

  boolean has(IpAddress address) {
    return address.isIpv4() == (this == IPV4);
  }
}

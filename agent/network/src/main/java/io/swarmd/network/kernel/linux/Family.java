package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;

/** The kernel's numbers for address families. */
final class Family {

  static final int ANY = 0;
  static final int IPV4 = 2;
  static final int BRIDGE = 7;
  static final int IPV6 = 10;

  private Family() {}

  static int of(IpAddress address) {
    return of(!address.isIpv4());
  }

  static int of(boolean ipv6) {
    return ipv6 ? IPV6 : IPV4;
  }
}

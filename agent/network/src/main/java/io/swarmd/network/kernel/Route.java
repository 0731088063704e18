package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.Optional;

/**
 * A route.
 *
 * @param table {@link #MAIN} or one of swarmd's own tables
 * @param destination has the prefix length zero for a default route
 * @param via the gateway; empty when the destination is reached directly
 * @param mtu of the path to the destination; zero for that of the interface
 */
public record Route(int table, Subnet destination, Optional<IpAddress> via, String link, int mtu) implements KernelObject {

  /** The main routing table, which applies unless a policy rule selects another. */
  public static final int MAIN = 254;

  public Route(int table, Subnet destination, Optional<IpAddress> via, String link) {
    this(table, destination, via, link, 0);
  }
}

package io.swarmd.network.mesh;

import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.HostAddresses;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The addresses of this node on which a published port listens.
 *
 * @param addresses empty for all addresses; {@code 0.0.0.0} and {@code ::} mean all addresses of their family
 */
record ListenAddresses(Set<IpAddress> addresses) {

  private static final IpAddress LOOPBACK = new IpAddress(0, 1);

  ListenAddresses {
    addresses = Set.copyOf(addresses);
  }

  static ListenAddresses of(Collection<IpAddress> addresses) {
    return new ListenAddresses(Set.copyOf(addresses));
  }

  /** @param service its labels may restrict the addresses */
  static ListenAddresses of(Annotations service, PortConfig port) {
    return of(HostAddresses.of(service, port));
  }

  /** Returns the rule that skips clients of other addresses, or empty if the whole family is served. */
  Optional<String> guard(Family family) {
    Set<IpAddress> allowed = addresses.stream().filter(family::has).collect(Collectors.toCollection(TreeSet::new));
    if (addresses.isEmpty() || allowed.contains(family.any())) {
      return Optional.empty();
    }
    if (family == Family.IPV4 && isLoopback()) {
      allowed.add(LoopbackProxy.UPSTREAM);
    }
    return Optional.of(allowed.isEmpty() ? "return" : allowed.stream().map(IpAddress::toString)
        .collect(Collectors.joining(", ", family.table() + " daddr != { ", " } return")));
  }

  /** Returns whether {@link LoopbackProxy} serves clients of {@code ::1}. */
  boolean isLoopback() {
    return addresses.isEmpty() || addresses.contains(LOOPBACK) || addresses.contains(Family.IPV6.any());
  }
}

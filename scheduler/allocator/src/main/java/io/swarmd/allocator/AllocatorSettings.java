package io.swarmd.allocator;

import io.swarmd.allocator.book.PortRules;
import io.swarmd.model.address.Subnet;
import java.util.List;

/**
 * Addresses and ports that the allocator must not use because of the cluster's machines. The leader's settings apply, so all
 * managers should have the same ones.
 *
 * @param excludedSubnets addresses that no network gets unless its spec names the subnet
 */
public record AllocatorSettings(PortRules ports, List<Subnet> excludedSubnets) {

  public static final AllocatorSettings DEFAULTS = new AllocatorSettings(PortRules.DEFAULTS, List.of());

  public AllocatorSettings {
    excludedSubnets = List.copyOf(excludedSubnets);
  }
}

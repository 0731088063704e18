package io.swarmd.swarmctl.provision;

import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.MachineRoutes;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import java.util.List;

/** The pools for the subnets of a new swarm; none for the default. Pure. */
record AddressPools(List<String> subnets) {

  static final AddressPools DEFAULT = new AddressPools(List.of());
  static final Flag FLAG =
      Flag.list("--default-addr-pool", "range for the subnets of networks; by default 10.0.0.0/8 without the machines' routes");

  /** The ingress network takes the first /24. */
  private static final int MAX_PREFIX_LENGTH = 23;

  static AddressPools parse(List<String> values) {
    return new AddressPools(values.stream().map(value -> Subnet.parse(value.strip())
        .filter(pool -> pool.isIpv4() && !MachineRoutes.isDefault(pool) && pool.prefixLength() <= MAX_PREFIX_LENGTH)
        .orElseThrow(() -> FLAG.refusal(value, "expected an IPv4 range from /8 to /23, such as 10.200.0.0/16")).toString())
        .toList());
  }

  void requireSameAs(SwarmFacts swarm) {
    if (swarm.exists() && !subnets.isEmpty() && !subnets.equals(swarm.cluster().getDefaultAddressPoolList())) {
      throw new CommandException(FLAG.name() + ": the swarm exists already, and its pool cannot change");
    }
  }

  /** Further fields for the JSON of the init request. */
  String requestFields() {
    return subnets.isEmpty() ? "" : ", \"SubnetSize\": 24, \"DefaultAddrPool\": [\"" + String.join("\", \"", subnets) + "\"]";
  }
}

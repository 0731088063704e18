package io.swarmd.network.mesh;

import io.swarmd.model.port.PortRange;
import io.swarmd.network.rules.RuleTable;
import java.util.Map;

/**
 * All packet rules of published ports, for one address family.
 *
 * @param common the rules that all ports share
 * @param ports the rules of each port
 */
record PublishedTable(Family family, RuleTable common, Map<PortRange, RuleTable> ports) {

  PublishedTable {
    ports = Map.copyOf(ports);
  }

  RuleTable whole() {
    return common.with(ports.values());
  }

  /**
   * Returns the nftables commands that turn an earlier state into this one. Their length depends only on what changed. They
   * declare all new chains together, because nft needs half a MiB for each declaration of the table.
   */
  String changeFrom(PublishedTable before) {
    return changedSince(before).changeFrom(before.changedSince(this));
  }

  private RuleTable changedSince(PublishedTable other) {
    return common.with(ports.entrySet().stream().filter(port -> !port.getValue().equals(other.ports.get(port.getKey())))
        .map(Map.Entry::getValue).toList());
  }
}

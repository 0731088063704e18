package io.swarmd.network.mesh;

import io.swarmd.network.rules.RuleTable;
import io.swarmd.network.state.PortKey;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All packet rules of published ports, for one address family.
 *
 * @param common the rules that all ports share
 * @param ports the rules of each port
 */
record PublishedTable(Family family, RuleTable common, Map<PortKey, RuleTable> ports) {

  PublishedTable {
    ports = Map.copyOf(ports);
  }

  RuleTable whole() {
    return common.with(ports.values());
  }

  /** Returns the nftables commands that turn an earlier state into this one. Their length depends only on what changed. */
  String changeFrom(PublishedTable before) {
    Set<PortKey> keys = new HashSet<>(before.ports.keySet());
    keys.addAll(ports.keySet());
    RuleTable none = PortRules.none(family);
    return common.changeFrom(before.common) + keys.stream()
        .map(key -> ports.getOrDefault(key, none).changeFrom(before.ports.getOrDefault(key, none)))
        .collect(Collectors.joining());
  }
}

package io.swarmd.network.mesh;

import io.swarmd.model.port.PortRange;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.rules.Listing;
import io.swarmd.network.rules.RuleTable;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the kernel's tables up to date and writes only what changed. The tables of an earlier daemon are replaced as a whole once
 * the full state is known. Until then, only host-mode ports change in them.
 */
final class RuleWriter {

  private static final Logger log = LoggerFactory.getLogger(RuleWriter.class);
  private static final Pattern CHAIN = Pattern.compile("\"chain\": *\\{[^}]*?\"name\": *\"([^\"]+)\"");

  private final NetworkNamespace node;
  /** The names of the chains that an earlier daemon left. */
  private final List<String> earlier;
  private final Map<Family, PublishedTable> written = new EnumMap<>(Family.class);
  /** The address families whose table still comes from an earlier daemon. */
  private final Set<Family> inherited = EnumSet.noneOf(Family.class);

  RuleWriter(NetworkNamespace node) {
    this.node = node;
    this.earlier = CHAIN.matcher(list(Family.IPV4)).results().map((MatchResult found) -> found.group(1)).toList();
    if (!earlier.isEmpty()) {
      for (Family family : Family.values()) {
        written.put(family, new PublishedTable(family, PortRules.none(family), earlierPorts(family)));
        inherited.add(family);
      }
    }
  }

  private Map<PortRange, RuleTable> earlierPorts(Family family) {
    Map<PortRange, RuleTable> ports = new HashMap<>();
    earlier.forEach(chain -> HostPort.keyIn(chain).ifPresent(key -> ports.put(key, PortRules.earlier(family, key, chain))));
    return ports;
  }

  List<String> earlier() {
    return earlier;
  }

  /** Returns whether any table of an earlier daemon is still in force. */
  boolean areInherited() {
    return !inherited.isEmpty();
  }

  private String list(Family family) {
    return node.listTable(family.table(), MeshRules.TABLE);
  }

  /**
   * Changes host-mode ports in the table of an earlier daemon, and withdraws those without new rules. If the kernel refuses,
   * because the table differs from what is expected, the change waits until the table is replaced.
   */
  void change(Set<PortRange> keys, Family family, Map<PortRange, RuleTable> given) {
    PublishedTable before = written.get(family);
    if (before != null) {
      Map<PortRange, RuleTable> ports = new HashMap<>(before.ports());
      ports.keySet().removeAll(keys);
      keys.stream().filter(given::containsKey).forEach(key -> ports.put(key, given.get(key)));
      try {
        change(before, new PublishedTable(family, before.common(), ports));
      } catch (KernelException rejection) {
        log.warn("publishing host-mode ports is delayed: {}", rejection.getMessage());
      }
    }
  }

  /** Writes a table to the kernel. */
  void write(PublishedTable table) {
    PublishedTable before = written.get(table.family());
    if (before == null || inherited.contains(table.family())) {
      replace(table);
    } else {
      change(before, table);
    }
  }

  private void change(PublishedTable before, PublishedTable table) {
    String change = table.changeFrom(before);
    if (!change.isEmpty()) {
      written.remove(table.family());
      node.filter(change);
    }
    written.put(table.family(), table);
  }

  private void replace(PublishedTable table) {
    written.remove(table.family());
    node.filter(table.whole().replacing());
    inherited.remove(table.family());
    written.put(table.family(), table);
  }

  /** Restores tables that were changed by others. Returns whether there were any. */
  boolean repair() {
    List<PublishedTable> spoiled = written.values().stream()
        .filter(table -> !Listing.matchesTable(table.whole(), list(table.family()))).toList();
    spoiled.forEach(this::replace);
    return !spoiled.isEmpty();
  }

  void erase() {
    for (Family family : Family.values()) {
      String table = family.table() + " " + MeshRules.TABLE + "\n";
      node.filter("table " + table + "delete table " + table);
    }
    written.clear();
    inherited.clear();
  }
}

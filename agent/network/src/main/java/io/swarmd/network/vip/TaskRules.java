package io.swarmd.network.vip;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.rules.Listing;
import io.swarmd.network.rules.RuleTable;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** The virtual IP rules in the namespace of one task. */
final class TaskRules {

  /** Few services have more backends. Rules for more are added when a service needs them. */
  private static final int DEFAULT_BACKENDS = 10;

  private final NetworkNamespace namespace;
  private final FlowResets datagrams;
  private final FlowResets connections;
  private final FlowResets clients;
  /** Whether the rules in the namespace are known. */
  private boolean certain;
  /** Whether connections from before this daemon's start have been checked. */
  private boolean connectionsChecked;
  private int foreignChanges;
  /** The largest number of backends that the rules support. */
  private int maxBackends = DEFAULT_BACKENDS;

  TaskRules(NetworkNamespace namespace, Executor background) {
    this.datagrams = new FlowResets(namespace::forgetDatagrams, background);
    this.connections = new FlowResets(namespace::endConnections, background);
    this.clients = new FlowResets(namespace::endConnectionsFrom, background);
    this.namespace = namespace;
  }

  boolean isIn(NetworkNamespace place) {
    return namespace == place;
  }

  boolean isCertain() {
    return certain;
  }

  void markUncertain() {
    certain = false;
  }

  /**
   * Writes changes by address family.
   *
   * @param backends the most backends that any service has afterwards
   */
  void write(Map<Boolean, MapChange> changes, int backends) {
    if (backends > maxBackends) {
      writeChains(changes.keySet(), backends);
    }
    changes.forEach((ipv4, change) -> change.write(namespace, ipv4));
  }

  private void writeChains(Collection<Boolean> families, int backends) {
    int next = Math.max(maxBackends, backends);
    namespace.filter(families.stream().map(ipv4 -> VipRules.commands(VipRules.table(ipv4, next))).collect(Collectors.joining()));
    maxBackends = next;
  }

  /** Replaces the entries with these, by address family. Correct entries stay in place, so traffic is not interrupted. */
  void replaceEntries(Map<Boolean, List<MapEntry>> wanted, int backends) {
    foreignChanges = namespace.foreignChanges();
    try {
      writeChains(wanted.keySet(), backends);
    } catch (KernelException other) {
      // Another program created a table with this name and different maps.
      wanted.keySet().stream().map(ipv4 -> "table " + (ipv4 ? "ip " : "ip6 ") + VipRules.TABLE + "\n")
          .forEach(table -> namespace.filter(table + "delete " + table));
      writeChains(wanted.keySet(), backends);
    }
    wanted.forEach((ipv4, entries) -> missing(ipv4, entries).write(namespace, ipv4));
    certain = true;
  }

  /**
   * Returns the difference between the current entries and the wanted ones. While the kernel resizes a growing map, its listing
   * misses some entries. So the map is read again while entries seem to be missing.
   */
  private MapChange missing(boolean ipv4, List<MapEntry> wanted) {
    Set<MapEntry> there = new HashSet<>();
    MapChange change;
    int known;
    do {
      known = there.size();
      VipRules.MAPS.forEach(map -> there.addAll(namespace.readMap(VipRules.TABLE, ipv4, map)));
      change = new MapChange(there, wanted);
    } while (!change.isEmpty() && there.size() > known);
    return change;
  }

  /**
   * Returns whether the kernel still has the written rules. They are read only if another program has changed rules in the
   * namespace.
   */
  boolean isAsWritten(Map<Boolean, List<MapEntry>> wanted) {
    int foreign = namespace.foreignChanges();
    if (certain && foreign != foreignChanges) {
      certain = wanted.entrySet().stream().allMatch(family -> {
        RuleTable table = VipRules.table(family.getKey(), maxBackends);
        return Listing.matchesChains(table, namespace.listTable(table.family(), VipRules.TABLE))
            && missing(family.getKey(), family.getValue()).isEmpty();
      });
      foreignChanges = foreign;
    }
    return certain;
  }

  /**
   * Resets flows and connections to addresses that have changed. A steady one-way stream of datagrams would otherwise go to a
   * removed backend forever. Open TCP connections may finish, and are cut only when their peer no longer exists.
   *
   * @param retired the addresses that should get no more datagrams
   */
  void resetConnections(Set<IpAddress> retired, Backends.Change change, Backends backends) {
    datagrams.add(retired);
    // An address may belong to a new task by now.
    connections.retain(backends::gone);
    connections.add(connectionsChecked ? change.gone() : backends.gone(namespace.trackedDestinations()));
    clients.retain(backends::abandoned);
    clients.add(connectionsChecked ? change.abandoned() : backends.abandoned(namespace.trackedSources()));
    connectionsChecked = true;
  }

  /** Lets connections that still wait for one of these backends pick another with their next SYN. */
  void retryUnanswered(Set<IpAddress> backends) {
    namespace.forgetUnanswered(backends, _ -> true);
  }
}

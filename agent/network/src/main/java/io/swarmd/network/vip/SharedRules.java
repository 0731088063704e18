package io.swarmd.network.vip;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.NamespaceGone;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The virtual IP rules shared by all tasks with the same networks and stack. They are computed once and written to each task's
 * namespace.
 */
final class SharedRules {

  private static final Logger log = LoggerFactory.getLogger(SharedRules.class);

  private final List<Boolean> families;
  private final Backends backends;
  private final Executor background;
  private final Map<String, TaskRules> tasks = new HashMap<>();
  private final Set<IpAddress> retired = new HashSet<>();

  /** @param families the address families to write rules for: true for IPv4, false for IPv6 */
  SharedRules(List<Boolean> families, Set<String> networkIds, String stack, Executor background) {
    this.background = background;
    this.families = families;
    this.backends = new Backends(networkIds, stack);
  }

  /** Adds a task. If the namespace already has rules under another id, the task takes them over. */
  void add(String taskId, NetworkNamespace namespace) {
    TaskRules there = tasks.values().stream().filter(rules -> rules.isIn(namespace)).findFirst()
        .orElseGet(() -> new TaskRules(namespace, background));
    tasks.values().remove(there);
    tasks.put(taskId, there);
  }

  /** Removes a task. Returns whether others remain. */
  boolean remove(String taskId) {
    tasks.remove(taskId);
    return !tasks.isEmpty();
  }

  /** Removes the task in this namespace. Returns whether others remain. */
  boolean remove(NetworkNamespace namespace) {
    tasks.values().removeIf(rules -> rules.isIn(namespace));
    return !tasks.isEmpty();
  }

  boolean has(String taskId) {
    return tasks.containsKey(taskId);
  }

  /** Returns whether the rules of any task may differ from those last written. */
  boolean areUncertain() {
    return tasks.values().stream().anyMatch(task -> !task.isCertain());
  }

  /** Writes the changes, or all rules where the current ones are unknown. */
  void update(ClusterNetworks state) {
    Backends.Change change = backends.update(state);
    Map<Boolean, MapChange> changes = families.stream().collect(Collectors.toMap(ipv4 -> ipv4, ipv4 ->
        new MapChange(
            entries(change.virtual(), change.before(), ipv4), entries(change.virtual(), backends.serving(), ipv4))));
    int most = change.virtual().stream()
        .mapToInt(virtual -> backends.serving().getOrDefault(virtual, List.of()).size()).max().orElse(0);
    Map<Boolean, List<MapEntry>> wanted = areUncertain() ? wanted() : Map.of();
    each(task -> {
      if (task.isCertain()) {
        task.write(changes, most);
      } else {
        task.replaceEntries(wanted, maxBackends());
      }
    });
    Set<IpAddress> suspects = backends.suspects(change.leaving());
    if (!suspects.isEmpty()) {
      each(task -> task.retryUnanswered(suspects));
    }
    Set<IpAddress> spent = toRedirect(change);
    each(task -> task.resetConnections(spent, change, backends));
  }

  /** Returns the destinations whose datagram flows must pick a backend again. That can wait until there is one. */
  private Set<IpAddress> toRedirect(Backends.Change change) {
    retired.addAll(change.leaving());
    if (change.virtual().stream().allMatch(virtual -> backends.serving().getOrDefault(virtual, List.of()).isEmpty())) {
      retired.removeAll(change.gone());
      return Set.of();
    }
    Set<IpAddress> spent = new HashSet<>(retired);
    retired.clear();
    spent.addAll(firstServed(change));
    return spent;
  }

  /**
   * Returns the virtual IPs that got their first backends. Earlier datagrams to them were not translated, so their flows must be
   * reset.
   */
  private Set<IpAddress> firstServed(Backends.Change change) {
    return change.virtual().stream().filter(virtual -> change.before().getOrDefault(virtual, List.of()).isEmpty()
        && !backends.serving().getOrDefault(virtual, List.of()).isEmpty()).collect(Collectors.toSet());
  }

  private static List<MapEntry> entries(Set<IpAddress> virtual, Map<IpAddress, List<IpAddress>> backends, boolean ipv4) {
    return virtual.stream().filter(address -> address.isIpv4() == ipv4 && backends.containsKey(address))
        .flatMap(address -> VipRules.entries(address, backends.get(address))).toList();
  }

  /** Returns all entries by address family. */
  private Map<Boolean, List<MapEntry>> wanted() {
    return families.stream().collect(Collectors.toMap(ipv4 -> ipv4, ipv4 ->
        entries(backends.serving().keySet(), backends.serving(), ipv4)));
  }

  private int maxBackends() {
    return backends.serving().values().stream().mapToInt(List::size).max().orElse(0);
  }

  /** Runs work for each task. A failure does not affect other tasks, and the next update writes all rules of the failed one. */
  private void each(Consumer<TaskRules> work) {
    tasks.forEach((taskId, task) -> {
      try {
        work.accept(task);
      } catch (NamespaceGone ended) {
        // The container has ended. Its task is removed as soon as this node learns of it.
        task.markUncertain();
      } catch (RuntimeException rejection) {
        task.markUncertain();
        log.warn("virtual IPs of task {} are not up to date: {}", taskId, rejection.getMessage());
      }
    });
  }

  /** Compares the kernel's rules with those last written, and repairs them. Returns the number of repaired namespaces. */
  int repair() {
    Map<Boolean, List<MapEntry>> wanted = wanted();
    int[] repaired = new int[1];
    each(task -> {
      boolean written = task.isCertain();
      if (!task.isAsWritten(wanted)) {
        repaired[0] += written ? 1 : 0;
        task.replaceEntries(wanted, maxBackends());
      }
    });
    return repaired[0];
  }
}

package io.swarmd.network.vip;

import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.rules.RuleTable;
import io.swarmd.network.state.ClusterNetworks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Maintains the virtual IP rules in the namespaces of this node's tasks, for the networks of each task. The rules of an earlier
 * daemon stay until the first message of a manager. Methods block. Not thread-safe.
 */
public final class VirtualIps {

  /** Tasks that have the same rules. */
  private record Callers(Set<String> networkIds, String stack) {}

  private final List<Boolean> families;
  private final Executor background;
  private final Map<Callers, SharedRules> byCallers = new HashMap<>();
  private ClusterNetworks state = ClusterNetworks.NOTHING;

  /** @param ipv6 whether this machine supports IPv6 */
  public VirtualIps(boolean ipv6) {
    this(ipv6, Runnable::run);
  }

  /** @param background resets flows after their rules have changed */
  public VirtualIps(boolean ipv6, Executor background) {
    this.background = background;
    this.families = ipv6 ? List.of(true, false) : List.of(true);
  }

  /**
   * Adds a task. Its rules are written with the next update: with many services, this takes longer than the rest of the task's
   * start. A known task moves to the new namespace. If the namespace was added under another id, the task takes over its rules.
   *
   * @param stack the task's stack, whose starting tasks it may reach; empty if it has none
   */
  public void add(String taskId, NetworkNamespace namespace, Set<String> networkIds, String stack) {
    remove(taskId);
    byCallers.computeIfAbsent(new Callers(networkIds, stack), _ -> new SharedRules(families, networkIds, stack, background))
        .add(taskId, namespace);
  }

  /** Writes the rules of a task now, if managers have sent the network state. */
  public void writeRules(String taskId) {
    byCallers.values().stream().filter(rules -> rules.has(taskId)).forEach(this::write);
  }

  /** Removes a task, but not the rules in its namespace. */
  public void remove(String taskId) {
    byCallers.values().removeIf(rules -> rules.has(taskId) && !rules.remove(taskId));
  }

  /** Removes all tasks of a namespace that is about to be closed. */
  public void remove(NetworkNamespace namespace) {
    byCallers.values().removeIf(rules -> !rules.remove(namespace));
  }

  /** Deletes the rules in a namespace that no task has any more. */
  public static void removeRules(NetworkNamespace namespace) {
    namespace.filter(RuleTable.deleting("ip", VipRules.TABLE) + RuleTable.deleting("ip6", VipRules.TABLE));
  }

  /** Writes the changes since the previous state. */
  public void update(ClusterNetworks latest) {
    ClusterNetworks before = state;
    state = latest;
    boolean sameNodes = ready(before).equals(ready(latest));
    byCallers.forEach((callers, rules) -> {
      if (!sameNodes || rules.areUncertain()
          || callers.networkIds().stream().anyMatch(id -> before.members(id) != latest.members(id))) {
        write(rules);
      }
    });
  }

  private static Set<String> ready(ClusterNetworks networks) {
    return networks.nodes().keySet().stream().filter(networks::isReady).collect(Collectors.toSet());
  }

  private void write(SharedRules rules) {
    if (hasState()) {
      rules.update(state);
    }
  }

  private boolean hasState() {
    return state != ClusterNetworks.NOTHING;
  }

  /** Compares the rules with the kernel's actual ones, and repairs them. Returns the number of repaired namespaces. */
  public int repair() {
    // The rules of a new task know no services yet. Repaired to that, they would count as written.
    byCallers.values().stream().filter(SharedRules::areUncertain).forEach(this::write);
    return hasState() ? byCallers.values().stream().mapToInt(SharedRules::repair).sum() : 0;
  }
}

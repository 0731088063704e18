package io.swarmd.stacks.plan;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.access.QuotaUse;
import io.swarmd.model.network.SubnetUse;
import io.swarmd.model.resource.Available;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.rules.HeldAddresses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tracks the reservations, the quota and the addresses that the second task sets of one deploy need. */
final class Room {

  private static final String NO_ROOM = "there is no room for both versions";

  private final StoreView view;
  private final Map<String, Available> free = new HashMap<>();
  private final Map<String, Long> freeAddresses = new HashMap<>();
  private final Supplier<HeldAddresses> addresses;
  private QuotaUse added = QuotaUse.NONE;

  Room(StoreView view) {
    this.view = view;
    this.addresses = Suppliers.memoize(() -> new HeldAddresses(view, this::stays));
  }

  /** Where the new tasks of a service fit. */
  sealed interface Fit {

    record BesideOld() implements Fit {}

    /** @param shortage what both versions together lack */
    record AfterOldStops(String shortage) implements Fit {}

    /** Not even in the place of the old ones. */
    record Nowhere() implements Fit {}
  }

  /** Finds where the new tasks fit. If that is beside the old ones, their room is no longer free for later services. */
  Fit claim(Service next, List<Node> nodes, List<Task> old) {
    long replicas = next.getSpec().getReplicated().getReplicas();
    QuotaUse quota = QuotaUse.of(next.getSpec().getTask()).times(replicas);
    if (Teams.of(next, view).filter(QuotaUse::isLimited)
        .flatMap(team -> Teams.use(team, _ -> true, view).plus(added).rejection(team, quota)).isPresent()) {
      return new Fit.AfterOldStops(NO_ROOM);
    }
    List<Network> networks = old.getFirst().getNetworksList().stream()
        .flatMap(attachment -> view.get(Table.NETWORK, attachment.getNetwork().getId()).stream()).toList();
    for (Network network : networks) {
      if (freeAddresses(network) < replicas && freeAddresses(network) + old.size() >= replicas) {
        return new Fit.AfterOldStops("network " + Table.NETWORK.objectName(network) + " has too few addresses for both versions");
      }
    }
    if (Available.asksForAny(Available.reservedBy(next.getSpec().getTask()))) {
      Optional<Map<String, Available>> left = place(next, nodes, List.of());
      if (left.isEmpty()) {
        return place(next, nodes, old).isPresent() ? new Fit.AfterOldStops(NO_ROOM) : new Fit.Nowhere();
      }
      free.putAll(left.get());
    }
    added = added.plus(quota);
    networks.forEach(network -> freeAddresses.put(network.getId(), freeAddresses(network) - replicas));
    return new Fit.BesideOld();
  }

  /** No IPv6 subnet is that small. */
  private long freeAddresses(Network network) {
    return freeAddresses.computeIfAbsent(network.getId(), _ -> addresses.get().in(network).stream()
        .filter(use -> use.subnet().isIpv4()).map(SubnetUse::left).reduce(Long::sum).orElse((long) Integer.MAX_VALUE));
  }

  /** Returns what is left on the nodes, if all replicas fit once these tasks have stopped. */
  private Optional<Map<String, Available>> place(Service next, List<Node> nodes, List<Task> stopped) {
    Resources asked = Available.reservedBy(next.getSpec().getTask());
    long perNode = next.getSpec().getTask().getPlacement().getMaxReplicas();
    long missing = next.getSpec().getReplicated().getReplicas();
    Map<String, Available> left = new HashMap<>();
    for (Node node : nodes) {
      Available available = free.computeIfAbsent(node.getId(), _ -> unreserved(node));
      for (Task task : stopped) {
        available = task.getNodeId().equals(node.getId()) ? available.plus(Available.reservedBy(task.getSpec())) : available;
      }
      for (long placed = 0; missing > 0 && available.covers(asked) && (perNode == 0 || placed < perNode); placed++) {
        available = available.minus(asked, List.of());
        missing--;
      }
      left.put(node.getId(), available);
    }
    return missing == 0 ? Optional.of(left) : Optional.empty();
  }

  private Available unreserved(Node node) {
    Available available = Available.of(node);
    for (Task task : view.find(Index.TASK_BY_NODE, node.getId())) {
      if (stays(task)) {
        available = available.minus(Available.reservedBy(task.getSpec()), List.of());
      }
    }
    return available;
  }

  /** The sets that an earlier deploy has just given up are about to stop. */
  private boolean stays(Task task) {
    return TaskStates.wanted(task) && !TaskStates.terminal(task) && view.get(Table.SERVICE, task.getServiceId())
        .filter(service -> TaskRole.of(service, task) == TaskRole.DROPPED).isEmpty();
  }
}

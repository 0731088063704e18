package io.swarmd.network.vip;

import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses of tasks on nodes that are down (docs/reference/data-plane.md, 11.3). Pure.
 *
 * @param mayReturn those that keep running if their node returns now
 */
record LostTasks(Set<IpAddress> all, Set<IpAddress> mayReturn, Set<String> nodeIds, Set<String> serviceIds) {

  static final LostTasks NONE = new LostTasks(Set.of(), Set.of(), Set.of(), Set.of());

  private record Slot(String serviceId, long number) {

    static Slot of(NetworkEndpoint task) {
      return new Slot(task.getServiceId(), task.getSlot());
    }
  }

  /** @param changed the endpoints that differ in the new state, as they were and are */
  LostTasks after(Collection<NetworkEndpoint> changed, ClusterNetworks state, Set<String> networkIds) {
    Set<String> down = state.nodes().keySet().stream().filter(id -> !state.isReady(id)).collect(Collectors.toSet());
    if (down.isEmpty()) {
      return NONE;
    }
    if (down.equals(nodeIds)
        && changed.stream().noneMatch(task -> down.contains(task.getNodeId()) || serviceIds.contains(task.getServiceId()))) {
      return this;
    }
    Map<Boolean, List<NetworkEndpoint>> byLoss = networkIds.stream()
        .flatMap(id -> state.members(id).endpoints().values().stream())
        .collect(Collectors.partitioningBy(task -> down.contains(task.getNodeId())));
    List<NetworkEndpoint> lost = byLoss.get(true);
    Set<Slot> filled = lost.isEmpty() ? Set.of() : byLoss.get(false).stream()
        .filter(task -> task.getSlot() != 0 && task.getStandby() == NetworkEndpoint.Standby.NONE).map(Slot::of)
        .collect(Collectors.toSet());
    // A replacement counts before it is healthy, because it may need a lock that the lost task holds. Tasks on a Docker Engine
    // call virtual IPs from the Engine's own endpoint, which has the id of the node.
    Set<String> ended = lost.stream().filter(task -> isShutDown(task) || filled.contains(Slot.of(task)))
        .flatMap(task -> Stream.of(task.getTaskId(), task.getNodeId())).collect(Collectors.toSet());
    return new LostTasks(addresses(lost.stream()), addresses(lost.stream().filter(task -> !ended.contains(task.getTaskId()))),
        down, lost.stream().map(NetworkEndpoint::getServiceId).collect(Collectors.toSet()));
  }

  private static boolean isShutDown(NetworkEndpoint task) {
    return !task.getServiceId().isEmpty() && !task.getServing() && !task.getDoor()
        && task.getStandby() == NetworkEndpoint.Standby.NONE;
  }

  private static Set<IpAddress> addresses(Stream<NetworkEndpoint> tasks) {
    return tasks.flatMap(task -> Backends.addresses(task).stream()).collect(Collectors.toUnmodifiableSet());
  }
}

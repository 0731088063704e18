package io.swarmd.network.vip;

import io.swarmd.api.IPAMConfig;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.Differences;
import io.swarmd.network.state.NetworkMembers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tasks behind the virtual IPs of some networks. The cost of an update depends only on what changed: one more task costs the
 * same with ten and with ten thousand tasks.
 */
final class Backends {

  /** A service in one network. */
  private record ServiceKey(String networkId, String serviceId) {}

  /**
   * The effect of one update.
   *
   * @param virtual the virtual IPs that were added, removed or got other backends
   * @param before the previous backends of those that existed
   * @param leaving the addresses that no longer take new connections
   * @param gone the addresses without a task, whose connections are lost
   * @param abandoned the addresses whose tasks will not return, so that the connections from them are lost too
   */
  record Change(Set<IpAddress> virtual, Map<IpAddress, List<IpAddress>> before, Set<IpAddress> leaving, Set<IpAddress> gone,
      Set<IpAddress> abandoned) {}

  private final Set<String> networkIds;
  private final String stack;
  private final Map<ServiceKey, Map<String, List<IpAddress>>> tasks = new HashMap<>();
  private final Map<ServiceKey, Map<String, List<IpAddress>>> starting = new HashMap<>();
  private final Map<IpAddress, List<IpAddress>> serving = new HashMap<>();
  /** The number of tasks on ready nodes per address. For a moment, two tasks may have the same one. */
  private final Map<IpAddress, Integer> present = new HashMap<>();
  private ClusterNetworks state = ClusterNetworks.NOTHING;
  private LostTasks lost = LostTasks.NONE;

  /** The addresses of lost tasks that are treated as virtual IPs without backends, which refuse connections. */
  private final Set<IpAddress> refusing = new HashSet<>();

  /** @param stack that of the callers; empty if they have none */
  Backends(Set<String> networkIds, String stack) {
    this.stack = stack;
    this.networkIds = networkIds;
  }

  /**
   * Returns the backends per virtual IP: addresses of the same family that take new connections. The list is empty for a service
   * without such tasks.
   */
  Map<IpAddress, List<IpAddress>> serving() {
    return serving;
  }

  Change update(ClusterNetworks next) {
    List<NetworkEndpoint> changed = new ArrayList<>();
    Set<ServiceKey> touched = new HashSet<>();
    Set<IpAddress> left = new HashSet<>();
    Set<String> moved = nodesThatChanged(next);
    for (String id : networkIds) {
      NetworkMembers old = state.members(id);
      NetworkMembers now = next.members(id);
      if (old == now && moved.isEmpty()) {
        continue;
      }
      Differences.between(old.endpoints(), now.endpoints(), task -> moved.contains(task.getNodeId()), (was, is) -> {
        was.ifPresent(changed::add);
        is.ifPresent(changed::add);
        was.ifPresent(task -> remove(task, touched, left));
        is.ifPresent(task -> put(next, task, touched));
      });
      Differences.between(old.services(), now.services(), service -> false, (was, is) ->
          touched.add(new ServiceKey(id, is.or(() -> was).orElseThrow().getServiceId())));
    }
    Set<IpAddress> absent = new HashSet<>(lost.mayReturn());
    lost = lost.after(changed, next, networkIds);
    Set<IpAddress> virtual = new HashSet<>();
    Map<IpAddress, List<IpAddress>> before = updateBackends(touched, next, virtual);
    state = next;
    left.removeIf(address -> present.containsKey(address) || isGateway(address));
    absent.addAll(left);
    absent.removeIf(address -> present.containsKey(address) || lost.mayReturn().contains(address));
    return new Change(virtual, before, leaving(before), left, absent);
  }

  private Set<String> nodesThatChanged(ClusterNetworks next) {
    return Stream.concat(state.nodes().keySet().stream(), next.nodes().keySet().stream())
        .filter(id -> state.isReady(id) != next.isReady(id)).collect(Collectors.toSet());
  }

  private void remove(NetworkEndpoint task, Set<ServiceKey> touched, Set<IpAddress> left) {
    if (state.isReady(task.getNodeId())) {
      addresses(task).forEach(address -> {
        present.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
        left.add(address);
      });
    }
    ServiceKey serviceKey = new ServiceKey(task.getNetworkId(), task.getServiceId());
    Map<ServiceKey, Map<String, List<IpAddress>>> group = task.getServing() ? tasks : starting;
    if (group.getOrDefault(serviceKey, Map.of()).containsKey(task.getTaskId())) {
      group.get(serviceKey).remove(task.getTaskId());
      group.remove(serviceKey, Map.of());
      touched.add(serviceKey);
    }
  }

  private void put(ClusterNetworks next, NetworkEndpoint task, Set<ServiceKey> touched) {
    if (next.isReady(task.getNodeId())) {
      List<IpAddress> addresses = addresses(task);
      addresses.forEach(address -> present.merge(address, 1, Integer::sum));
      if (task.getServing() || (!stack.isEmpty() && stack.equals(task.getStartingInStack()))) {
        ServiceKey serviceKey = new ServiceKey(task.getNetworkId(), task.getServiceId());
        (task.getServing() ? tasks : starting).computeIfAbsent(serviceKey, _ -> new HashMap<>()).put(task.getTaskId(), addresses);
        touched.add(serviceKey);
      }
    }
  }

  static List<IpAddress> addresses(NetworkEndpoint endpoint) {
    return endpoint.getAddressesList().stream().map(Subnet::parseAddress).flatMap(Optional::stream).toList();
  }

  /**
   * Updates the backends of changed services. All old ones are removed first, because an address may have moved from one service
   * to another.
   */
  private Map<IpAddress, List<IpAddress>> updateBackends(Set<ServiceKey> touched, ClusterNetworks next, Set<IpAddress> virtual) {
    Map<IpAddress, List<IpAddress>> before = new HashMap<>();
    refusing.forEach(address -> before.put(address, serving.remove(address)));
    refusing.clear();
    touched.forEach(serviceKey -> virtual(state, serviceKey).filter(serving::containsKey)
        .forEach(address -> before.put(address, serving.remove(address))));
    touched.forEach(serviceKey -> {
      List<IpAddress> all = tasks.getOrDefault(serviceKey, starting.getOrDefault(serviceKey, Map.of())).values().stream()
          .flatMap(List::stream).toList();
      virtual(next, serviceKey).forEach(address -> serving.put(address, sameFamily(address, all)));
      virtual(next, serviceKey).forEach(virtual::add);
    });
    lost.all().stream().filter(address -> !present.containsKey(address) && !serving.containsKey(address)).forEach(refusing::add);
    refusing.forEach(address -> serving.put(address, List.of()));
    virtual.addAll(refusing);
    virtual.addAll(before.keySet());
    virtual.removeIf(address -> serving.containsKey(address) && serving.get(address).equals(before.get(address)));
    before.keySet().retainAll(virtual);
    return before;
  }

  private static Stream<IpAddress> virtual(ClusterNetworks networks, ServiceKey serviceKey) {
    return Stream.ofNullable(networks.members(serviceKey.networkId()).services().get(serviceKey.serviceId()))
        .flatMap(service -> service.getVirtualAddressesList().stream()).flatMap(text -> IpAddress.parse(text).stream());
  }

  /** Returns the backends of the same family. They are sorted, so that the same backends always give the same rules. */
  private static List<IpAddress> sameFamily(IpAddress virtual, List<IpAddress> all) {
    return all.stream().filter(address -> address.isIpv4() == virtual.isIpv4()).distinct()
        .sorted((one, other) -> one.high() == other.high()
            ? Long.compareUnsigned(one.low(), other.low()) : Long.compareUnsigned(one.high(), other.high()))
        .toList();
  }

  private Set<IpAddress> leaving(Map<IpAddress, List<IpAddress>> before) {
    Set<IpAddress> leaving = before.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    before.keySet().forEach(virtual -> serving.getOrDefault(virtual, List.of()).forEach(leaving::remove));
    return leaving;
  }

  /** Returns those of the given addresses whose tasks this node cannot reach properly. */
  Set<IpAddress> suspects(Set<IpAddress> among) {
    return networkIds.stream().map(state::members).flatMap(members -> members.suspects().stream().map(members.endpoints()::get))
        .flatMap(task -> addresses(task).stream()).filter(among::contains).collect(Collectors.toSet());
  }

  /** Returns those of the given addresses that belonged to tasks and no longer do. */
  Set<IpAddress> gone(Collection<IpAddress> known) {
    List<Subnet> subnets = configs().flatMap(config -> Subnet.parse(config.getSubnet()).stream()).toList();
    return known.stream().filter(address -> !present.containsKey(address) && !isGateway(address))
        .filter(address -> subnets.stream().anyMatch(subnet -> subnet.contains(address))).collect(Collectors.toSet());
  }

  /** Returns those of the given addresses whose tasks are gone and will not return. */
  Set<IpAddress> abandoned(Collection<IpAddress> known) {
    return gone(known.stream().filter(address -> !lost.mayReturn().contains(address)).toList());
  }

  private boolean isGateway(IpAddress address) {
    return configs().anyMatch(config -> IpAddress.parse(config.getGateway()).equals(Optional.of(address)));
  }

  private Stream<IPAMConfig> configs() {
    return networkIds.stream().flatMap(id -> state.members(id).network().stream())
        .flatMap(network -> network.getNetwork().getIpam().getConfigsList().stream());
  }
}

package io.swarmd.network.names.rule;

import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.names.rule.QueryContext.Requester;
import io.swarmd.network.names.rule.QueryContext.VisibleNetwork;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.NetworkMembers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** All names in the cluster's networks. The names of a network are indexed at the first query for it. */
public final class Directory {

  private final ClusterNetworks state;
  private final Map<String, NetworkNames> names;
  private final Map<NameKey, NameTarget> found = new ConcurrentHashMap<>();

  /** A name in a network, as the tasks of one stack see it. Only names that exist are kept, which limits their number. */
  private record NameKey(String networkId, String name, String stack) {}

  private Directory(ClusterNetworks state, Map<String, NetworkNames> names) {
    this.state = state;
    this.names = new ConcurrentHashMap<>(names);
  }

  public static Directory of(ClusterNetworks state) {
    return new Directory(state, Map.of());
  }

  /** Returns the directory after a change. The indexes of unchanged networks are kept. */
  public Directory after(ClusterNetworks changed) {
    Directory next = new Directory(changed, names);
    next.names.keySet().retainAll(changed.networks().keySet());
    return next;
  }

  /** Returns the id of the task or standalone container that has an address in a network. */
  public Optional<String> taskAt(String networkId, IpAddress address) {
    return in(networkId).endpointAt(address).map(NetworkEndpoint::getTaskId);
  }

  /**
   * Returns the context of a task on which this node has only the managers' network state.
   *
   * @param networkId the network of its query
   */
  public QueryContext contextOfUnknownTask(String taskId, String networkId) {
    return QueryContext.in(state.networks().entrySet().stream()
        .filter(network -> network.getKey().equals(networkId) || network.getValue().endpoints().containsKey(taskId))
        .flatMap(network -> network.getValue().network().stream()).map(CarriedNetwork::getNetwork).toList())
        .askedBy(new Requester(taskId, "", stackOf(taskId, state.members(networkId)), Map.of()));
  }

  private static String stackOf(String taskId, NetworkMembers members) {
    return Optional.ofNullable(members.endpoints().get(taskId)).map(task -> members.services().get(task.getServiceId()))
        .map(NetworkService::getStack).orElse("");
  }

  /** Returns whether the managers have sent the network. */
  boolean knows(VisibleNetwork network) {
    return state.members(network.id()).network().isPresent();
  }

  /**
   * Returns the target of a name in the first of these networks where it has addresses. Returns empty when no network knows the
   * name, and a target without addresses when the name has no running tasks. If the requester's stack has a service with the
   * name, only the networks of that service count.
   */
  Optional<NameTarget> find(String name, List<VisibleNetwork> networks, Optional<Requester> requester) {
    String stack = requester.map(Requester::stack).orElse("");
    List<VisibleNetwork> own = networks.stream().filter(network -> in(network.id()).isNameOf(stack, name)).toList();
    List<NameTarget> all =
        (own.isEmpty() ? networks : own).stream().flatMap(network -> findIn(network.id(), name, requester).stream()).toList();
    return all.stream().filter(found -> !found.addresses().isEmpty()).findFirst().or(() -> all.stream().findFirst());
  }

  private Optional<NameTarget> findIn(String networkId, String name, Optional<Requester> requester) {
    Optional<NameTarget> target = requester.flatMap(task -> ownAddresses(task, name, networkId))
        .or(() -> find(new NameKey(networkId, name, requester.map(Requester::stack).orElse(""))));
    List<IpAddress> held = requester.map(task -> in(networkId).heldPeers(name, task)).orElse(List.of());
    return held.isEmpty() ? target
        : target.map(others -> new NameTarget(Stream.concat(others.addresses().stream(), held.stream()).toList(), false));
  }

  private Optional<NameTarget> ownAddresses(Requester task, String name, String networkId) {
    List<IpAddress> own = task.addresses().getOrDefault(networkId, List.of());
    return !own.isEmpty() && in(networkId).resolvesToSelf(name, task) ? Optional.of(new NameTarget(own, false))
        : Optional.empty();
  }

  private Optional<NameTarget> find(NameKey key) {
    return Optional.ofNullable(found.computeIfAbsent(
        key, name -> in(name.networkId()).find(name.name(), name.stack(), state::isReady).orElse(null)));
  }

  /** Returns the name of the member that has an address, with the network's name appended. */
  Optional<String> nameOf(IpAddress address, List<VisibleNetwork> networks) {
    return networks.stream()
        .flatMap(network -> in(network.id()).nameOf(address).map(name -> name + "." + network.name()).stream()).findFirst();
  }

  private NetworkNames in(String networkId) {
    NetworkMembers members = state.members(networkId);
    return names.compute(networkId, (id, known) ->
        known != null && known.members() == members ? known : new NetworkNames(members));
  }
}

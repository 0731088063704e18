package io.swarmd.swarmd.gossip;

import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.IngressPort;
import io.swarmd.gossip.Peer;
import io.swarmd.gossip.ServiceRecord;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.Differences;
import io.swarmd.network.state.NetworkMembers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The endpoints on swarmd nodes that are announced to Docker Engines, in all networks that have both. Updated from the cluster's
 * networks; entries that did not change stay the same instance.
 */
final class Announcements {

  private ClusterNetworks current = ClusterNetworks.NOTHING;
  private Map<String, AnnouncedNetwork> announced = Map.of();

  /** By network id; networks without endpoints on swarmd nodes are left out. */
  Map<String, AnnouncedNetwork> update(ClusterNetworks next) {
    Set<String> moved = new HashSet<>();
    Differences.between(current.nodes(), next.nodes(), node -> false,
        (was, is) -> moved.add(is.or(() -> was).orElseThrow().getNodeId()));
    Map<String, AnnouncedNetwork> now = new HashMap<>();
    next.networks().forEach((id, members) -> {
      AnnouncedNetwork before = announced.getOrDefault(id, new AnnouncedNetwork(Map.of()));
      AnnouncedNetwork after = members == current.members(id) && moved.isEmpty() ? before
          : after(before, current.members(id), members, next, moved);
      if (!after.endpoints().isEmpty()) {
        now.put(id, after);
      }
    });
    current = next;
    announced = Map.copyOf(now);
    return announced;
  }

  private static AnnouncedNetwork after(
      AnnouncedNetwork before, NetworkMembers old, NetworkMembers members, ClusterNetworks next, Set<String> moved) {
    Set<String> services = new HashSet<>();
    Differences.between(old.services(), members.services(), service -> false,
        (was, is) -> services.add(is.or(() -> was).orElseThrow().getServiceId()));
    Map<String, Optional<Endpoint>> changed = new HashMap<>();
    Differences.between(old.endpoints(), members.endpoints(),
        task -> moved.contains(task.getNodeId()) || services.contains(task.getServiceId()), (was, is) -> {
          String id = is.or(() -> was).orElseThrow().getTaskId();
          changed.put(id, is.flatMap(task -> endpoint(task, next, members, before.endpoints().get(id))));
        });
    if (members.network().filter(network -> network.getNetwork().getSpec().getIngress()).isPresent()) {
      moved.forEach(id -> changed.put(id, liveSwarmdNode(id, next).flatMap(Rows::ingressEndpoint)));
    }
    if (changed.entrySet().stream().allMatch(
        entry -> entry.getValue().equals(Optional.ofNullable(before.endpoints().get(entry.getKey()))))) {
      return before;
    }
    Map<String, Endpoint> endpoints = new HashMap<>(before.endpoints());
    changed.forEach((id, endpoint) ->
        endpoint.ifPresentOrElse(some -> endpoints.put(id, some), () -> endpoints.remove(id)));
    return new AnnouncedNetwork(endpoints);
  }

  private static Optional<Endpoint> endpoint(
      NetworkEndpoint task, ClusterNetworks current, NetworkMembers members, Endpoint before) {
    return liveSwarmdNode(task.getNodeId(), current).flatMap(node -> Rows.endpoint(
        task, node, Optional.ofNullable(members.services().get(task.getServiceId())), Optional.ofNullable(before)));
  }

  /** A swarmd node that is up. Engines must not send traffic to a lost node, and gossip does not detect one. */
  private static Optional<NetworkNode> liveSwarmdNode(String nodeId, ClusterNetworks current) {
    return Optional.ofNullable(current.nodes().get(nodeId)).filter(node -> !node.getEngine() && node.getReady());
  }

  /**
   * Converts tasks and nodes into gossip entries for Docker Engines; only IPv4, because these entries have no room for more.
   * Pure.
   */
  private static final class Rows {

    private Rows() {}

    /** The node's address in the ingress network, from which requests to published ports arrive. */
    static Optional<Endpoint> ingressEndpoint(NetworkNode node) {
      return peer(node.getIngressAddressesList(), node).map(peer -> new Endpoint(peer, Optional.empty()));
    }

    /**
     * The entry of a task; empty when it has no address.
     *
     * @param before its last entry: a task that served and no longer does is about to stop, and keeps its open connections
     */
    static Optional<Endpoint> endpoint(
        NetworkEndpoint task, NetworkNode node, Optional<NetworkService> service, Optional<Endpoint> before) {
      Optional<ServiceRecord> found = task.getServing() ? Optional.of(serviceRecord(task, service))
          : before.flatMap(Endpoint::record).map(ServiceRecord::disable);
      return peer(task.getAddressesList(), node).map(peer -> new Endpoint(peer, found));
    }

    private static Optional<Peer> peer(List<String> addresses, NetworkNode node) {
      return addresses.stream().filter(address -> address.indexOf(':') < 0).findFirst()
          .flatMap(written -> Subnet.parseAddress(written).flatMap(address -> Subnet.parse(written)
              .flatMap(subnet -> IpAddress.parse(node.getDataAddress()).map(tunnel ->
                  new Peer(address, subnet.prefixLength(), MacAddress.of(address).toString(), tunnel)))));
    }

    private static ServiceRecord serviceRecord(NetworkEndpoint task, Optional<NetworkService> service) {
      List<String> names = task.getNamesList();
      return new ServiceRecord(
          names.isEmpty() ? task.getTaskId() : names.getFirst(),
          service.map(NetworkService::getName).orElse(""),
          service.map(NetworkService::getServiceId).orElse(""),
          service.flatMap(Rows::virtualIp),
          task.getIngressPortsList().stream().map(PublishedRange::of).flatMap(PublishedRange::singles)
              .map(port -> new IngressPort("", port.ports().protocol(), port.target(), port.ports().first())).toList(),
          service.map(NetworkService::getAliasesList).<List<String>>map(List::copyOf).orElse(List.of()),
          names.stream().skip(1).toList(), false);
    }

    private static Optional<IpAddress> virtualIp(NetworkService service) {
      return service.getVirtualAddressesList().stream().flatMap(address -> IpAddress.parse(address).stream())
          .filter(IpAddress::isIpv4).findFirst();
    }
  }
}

package io.swarmd.network.liveness;

import io.swarmd.api.Network;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.kernel.EchoSocket.Host;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.liveness.Check.Beacon;
import io.swarmd.network.liveness.Check.PeerPath;
import io.swarmd.network.liveness.FailureDetector.Target;
import io.swarmd.network.liveness.ProbeTransport.Destination;
import io.swarmd.network.overlay.Beacons;
import io.swarmd.network.overlay.InnerAddress;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.NetworkMembers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks for everything on other nodes that this node may send new connections to. Immutable. */
final class ProbePlan {

  private final String nodeId;
  private final ClusterNetworks state;
  private final List<String> ingressAddresses;
  private final Optional<Network> ingress;

  /** The local task on whose behalf tasks are probed, by network id. */
  private final Map<String, String> sources = new HashMap<>();
  private final Map<String, Optional<Destination>> nodes = new HashMap<>();
  private final Map<PeerPath, List<Destination>> paths = new HashMap<>();
  private final Map<Check, Target> beacons = new HashMap<>();

  /**
   * @param ingressAddresses of this node
   * @param earlierSources {@link #sources} of the previous plan
   */
  ProbePlan(String nodeId, ClusterNetworks state, List<String> ingressAddresses, Map<String, String> earlierSources) {
    this.nodeId = nodeId;
    this.state = state;
    this.ingressAddresses = ingressAddresses;
    this.ingress = state.ingress();
    state.shares().forEach((port, shares) ->
        shares.keySet().stream().filter(this::isPeer).forEach(peer -> addBeacon(peer, Beacons.ofPort(port))));
    state.networks().forEach((id, members) -> members.network().map(CarriedNetwork::getNetwork).ifPresent(network -> {
      if (NetworkTraits.ingress(network)) {
        addEngineTasks(network, members);
      } else {
        source(members, earlierSources.getOrDefault(id, "")).ifPresent(source -> addTasks(network, members, source));
      }
    }));
  }

  /** Keeps the earlier source, because a peer without a manager does not know newer tasks. */
  private Optional<NetworkEndpoint> source(NetworkMembers members, String earlier) {
    return members.endpoints().values().stream().filter(task -> task.getNodeId().equals(nodeId))
        .max(Comparator.comparing((NetworkEndpoint task) -> task.getServing() || task.getDoor())
            .thenComparing(task -> task.getTaskId().equals(earlier)).thenComparing(NetworkEndpoint::getTaskId));
  }

  private void addEngineTasks(Network network, NetworkMembers members) {
    host(ingressAddresses).ifPresent(from -> targets(members).filter(task -> state.nodes().get(task.getNodeId()).getEngine())
        .forEach(task -> addResponder(network, from, task)));
  }

  private void addTasks(Network network, NetworkMembers members, NetworkEndpoint source) {
    sources.put(network.getId(), source.getTaskId());
    host(source.getAddressesList()).ifPresent(from -> targets(members).forEach(task -> {
      addBeacon(task.getNodeId(), Beacons.ofTask(task.getTaskId()));
      addResponder(network, from, task);
    }));
  }

  private Stream<NetworkEndpoint> targets(NetworkMembers members) {
    return members.endpoints().values().stream()
        .filter(task -> task.getServing() && !task.getServiceId().isEmpty() && isPeer(task.getNodeId()));
  }

  private boolean isPeer(String id) {
    NetworkNode node = state.nodes().get(id);
    return node != null && !id.equals(nodeId) && (node.getReady() || node.getSilent());
  }

  private void addBeacon(String peer, IpAddress beacon) {
    node(peer).ifPresent(node -> {
      paths.computeIfAbsent(path(peer, ingress.orElseThrow()), _ -> new ArrayList<>(List.of(node)));
      if (state.nodes().get(peer).getAnswersProbes()) {
        Destination destination = new Destination(peer, node.networkId(), node.from(), new Host(beacon, node.to().mac()));
        beacons.put(new Beacon(peer, beacon), new Target(List.of(destination), true));
      }
    });
  }

  /** Tasks are probed only to test a path on which their node itself may not answer. */
  private void addResponder(Network network, Host from, NetworkEndpoint task) {
    PeerPath path = path(task.getNodeId(), network);
    if (!isAnsweredByNode(path)) {
      host(task.getAddressesList()).ifPresent(to ->
          paths.computeIfAbsent(path, _ -> new ArrayList<>()).add(new Destination(path.nodeId(), network.getId(), from, to)));
    }
  }

  private boolean isAnsweredByNode(PeerPath path) {
    String peer = path.nodeId();
    return state.nodes().get(peer).getAnswersProbes() && node(peer).isPresent() && path.equals(path(peer, ingress.orElseThrow()));
  }

  private static PeerPath path(String peer, Network network) {
    return new PeerPath(peer, NetworkTraits.tunnelled(network), false);
  }

  /** Returns the peer's own address in the ingress network. */
  private Optional<Destination> node(String peer) {
    NetworkNode node = state.nodes().get(peer);
    return nodes.computeIfAbsent(peer, _ -> {
      Optional<Host> from = innerHost(ingressAddresses);
      return from.isEmpty() || ingress.isEmpty() || node.getEngine() ? Optional.empty()
          : innerHost(node.getIngressAddressesList()).map(to -> new Destination(peer, ingress.get().getId(), from.get(), to));
    });
  }

  private static Optional<Host> innerHost(List<String> addresses) {
    return InnerAddress.of(addresses).map(inner -> new Host(inner.address(), inner.mac()));
  }

  private static Optional<Host> host(List<String> addresses) {
    return addresses.stream().flatMap(text -> Subnet.parseAddress(text).stream()).filter(IpAddress::isIpv4).findFirst()
        .map(address -> new Host(address, MacAddress.of(address)));
  }

  Map<String, String> sources() {
    return Collections.unmodifiableMap(sources);
  }

  Map<Check, Target> smallPackets() {
    return paths.keySet().stream()
        .collect(Collectors.toMap(path -> path, path -> new Target(paths.get(path), isAnsweredByNode(path))));
  }

  /** These need not answer: between machines with different MTUs they never do, although TCP works. */
  Map<Check, Target> largePackets() {
    return paths.keySet().stream()
        .collect(Collectors.toMap(PeerPath::withLargePackets, path -> new Target(paths.get(path), false)));
  }

  Map<Check, Target> beacons() {
    return Collections.unmodifiableMap(beacons);
  }

  boolean isEmpty() {
    return paths.isEmpty();
  }
}

package io.swarmd.network.mesh;

import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.LocalTask;
import io.swarmd.network.state.ClusterNetworks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the targets of the ingress network's ports, as seen from one node. */
final class Publication {

  private static final Comparator<Target> ORDER =
      Comparator.comparing((Target target) -> target.address().toString()).thenComparing(Target::port);

  /** Ports that a task of this node serves, or has served. */
  private record Local(LocalTask task, PublishedRange range) {}

  private final String ownId;
  private final ClusterNetworks state;
  private final Collection<IngressPeer> peers;
  private final EngineTasks onEngines;
  /** The ranges of the managers and of all tasks, cut so that all ports of a piece have the same targets. */
  private final NavigableSet<PortRange> pieces;
  private final Map<PortRange, IngressPort> announced = new HashMap<>();
  private final Map<PortRange, List<Local>> locals = new HashMap<>();
  private final Map<PortRange, List<IpAddress>> engineTasks = new HashMap<>();

  Publication(String ownId, ClusterNetworks state, Collection<LocalTask> tasks, Collection<IngressPeer> peers,
      EngineTasks onEngines) {
    this.ownId = ownId;
    this.state = state;
    this.peers = peers;
    this.onEngines = onEngines;
    List<Local> own = tasks.stream().flatMap(task -> task.ingressRanges().stream().map(range -> new Local(task, range))).toList();
    List<PortRange> all = new ArrayList<>(state.ports().keySet());
    all.addAll(onEngines.byPort().keySet());
    own.forEach(local -> all.add(local.range().ports()));
    this.pieces = PortRange.split(all);
    state.ports().forEach((range, item) -> range.partsIn(pieces).forEach(piece -> announced.put(piece, item)));
    own.forEach(local -> local.range().ports().partsIn(pieces).forEach(piece ->
        locals.computeIfAbsent(piece, _ -> new ArrayList<>()).add(new Local(local.task(), local.range().narrowedTo(piece)))));
    onEngines.byPort().forEach((range, addresses) -> range.partsIn(pieces).forEach(piece ->
        engineTasks.computeIfAbsent(piece, _ -> new ArrayList<>()).addAll(addresses)));
  }

  EngineTasks onEngines() {
    return onEngines;
  }

  /** Returns all published ports: those that managers announce, and those that a task of this node still serves. */
  Set<PortRange> ports() {
    return pieces.stream()
        .filter(piece -> announced.containsKey(piece) || locals(piece).anyMatch(local -> local.task().serving()))
        .collect(Collectors.toSet());
  }

  /** @param published the result of {@link #ports} */
  Map<PortRange, PortTargets> targets(Family family, Set<PortRange> published) {
    Map<String, IngressPeer> sentTo = reachablePeers().stream().collect(Collectors.toMap(IngressPeer::nodeId, peer -> peer));
    Map<PortRange, PortTargets> targets = new HashMap<>();
    for (PortRange piece : published) {
      // A proxy balances over all tasks itself, so another node's proxy would only add a hop that can fail.
      boolean hasOwnProxy = !localTargets(piece, family, local -> local.serving() && RouteProxy.is(local.task())).isEmpty();
      targets.put(piece, new PortTargets(localTargets(piece, family, LocalTask::serving),
          hasOwnProxy ? List.of() : remoteTargets(piece, sentTo, family), localTargets(piece, family, this::isKept)));
    }
    return targets;
  }

  /** Returns the other nodes that may receive connections. */
  Set<IngressPeer> reachablePeers() {
    return peers.stream().filter(peer -> !peer.nodeId().equals(ownId) && state.isReady(peer.nodeId())
        && !state.nodes().get(peer.nodeId()).getEngine()).collect(Collectors.toSet());
  }

  private boolean isKept(LocalTask local) {
    return !local.serving() && local.task().getNetworksList().stream()
        .map(attachment -> state.members(attachment.getNetwork().getId()).endpoints().get(local.task().getId()))
        .anyMatch(endpoint -> endpoint != null && endpoint.getStandby() == NetworkEndpoint.Standby.KEPT);
  }

  private Stream<Local> locals(PortRange piece) {
    return locals.getOrDefault(piece, List.of()).stream();
  }

  private List<Target> localTargets(PortRange piece, Family family, Predicate<LocalTask> chosen) {
    return locals(piece).filter(local -> chosen.test(local.task()))
        .flatMap(local -> local.task().outside().addresses().stream().filter(family::has).limit(1)
            .map(address -> new Target(address, local.range().target(), 1)))
        .sorted(ORDER).toList();
  }

  /** Returns whether the service publishes the port, now or in tasks that predate an update. */
  boolean isPublishedBy(String serviceId, PortRange port) {
    return port.findIn(pieces).stream().flatMap(piece -> Stream.concat(
        Stream.ofNullable(announced.get(piece)).map(IngressPort::getServiceId),
        locals(piece).map(local -> local.task().task().getServiceId()))).anyMatch(serviceId::equals);
  }

  /** Returns the listen addresses of one of {@link #ports}, from its service or else from a task that predates an update. */
  ListenAddresses listenAddresses(PortRange piece) {
    return ListenAddresses.of(
        Stream.concat(Stream.ofNullable(announced.get(piece)).map(PublishedRange::of), locals(piece).map(Local::range))
            .findFirst().orElseThrow().addresses());
  }

  private List<Target> remoteTargets(PortRange piece, Map<String, IngressPeer> sentTo, Family family) {
    Map<String, Integer> shares =
        announced.containsKey(piece) ? state.shares().getOrDefault(PortRange.of(announced.get(piece)), Map.of()) : Map.of();
    Stream<Target> nodes = shares.entrySet().stream().filter(share -> share.getValue() > 0 && sentTo.containsKey(share.getKey()))
        .map(share -> new Target(sentTo.get(share.getKey()).address(family), piece.first(), share.getValue()));
    Stream<Target> direct = engineTasks.getOrDefault(piece, List.of()).stream().filter(family::has)
        .map(address -> new Target(address, piece.first(), 1));
    return Stream.concat(nodes, direct).sorted(ORDER).toList();
  }
}

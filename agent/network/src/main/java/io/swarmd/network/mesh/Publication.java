package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.LocalTask;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.PortKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the targets of the ingress network's ports, as seen from one node. */
record Publication(String ownId, ClusterNetworks state, Collection<LocalTask> tasks, Collection<IngressPeer> peers,
    EngineTasks onEngines) {

  private static final Comparator<Target> ORDER =
      Comparator.comparing((Target target) -> target.address().toString()).thenComparing(Target::port);

  /** Returns all published ports: those that managers announce, and those that a task of this node still serves. */
  Set<PortKey> ports() {
    Set<PortKey> published = new HashSet<>(state.ports().keySet());
    Stream.of(Family.values()).forEach(family -> published.addAll(localTargets(family, LocalTask::serving).keySet()));
    return published;
  }

  /** @param published the ports to compute targets for */
  Map<PortKey, PortTargets> targets(Family family, Set<PortKey> published) {
    Map<PortKey, List<Target>> here = localTargets(family, LocalTask::serving);
    Map<PortKey, List<Target>> kept = localTargets(family, this::isKept);
    Map<String, IngressPeer> sentTo = reachablePeers().stream().collect(Collectors.toMap(IngressPeer::nodeId, peer -> peer));
    // A proxy balances over all tasks itself, so another node's proxy would only add a hop that can fail.
    Set<PortKey> ofOwnProxy = localTargets(family, local -> local.serving() && RouteProxy.is(local.task())).keySet();
    Map<PortKey, PortTargets> targets = new HashMap<>();
    for (PortKey key : published) {
      List<Target> remote = ofOwnProxy.contains(key) ? List.of() : remoteTargets(key, sentTo, family);
      targets.put(key, new PortTargets(here.getOrDefault(key, List.of()), remote, kept.getOrDefault(key, List.of())));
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

  private Map<PortKey, List<Target>> localTargets(Family family, Predicate<LocalTask> chosen) {
    Map<PortKey, List<Target>> here = new HashMap<>();
    for (LocalTask task : tasks) {
      if (chosen.test(task)) {
        task.outside().addresses().stream().filter(family::has).findFirst().ifPresent(address ->
            task.task().getEndpoint().getPortsList().stream().filter(Publication::isIngress).forEach(port ->
                here.computeIfAbsent(key(port), any -> new ArrayList<>())
                    .add(new Target(address, port.getTargetPort(), 1))));
      }
    }
    here.values().forEach(targets -> targets.sort(ORDER));
    return here;
  }

  /** Returns whether the service publishes the port, now or in tasks that predate an update. */
  boolean isPublishedBy(String serviceId, PortKey key) {
    return Stream.concat(Stream.ofNullable(state.ports().get(key)).map(IngressPort::getServiceId),
        tasks.stream().map(LocalTask::task).filter(task -> task.getEndpoint().getPortsList().stream()
            .anyMatch(port -> isIngress(port) && key(port).equals(key))).map(Task::getServiceId))
        .anyMatch(serviceId::equals);
  }

  /** Returns the port's listen addresses, from its service or else from a task that predates an update. */
  ListenAddresses listenAddresses(PortKey key) {
    return Stream.concat(
        Stream.ofNullable(state.ports().get(key)).map(port -> ListenAddresses.of(
            port.getHostAddressesList().stream().flatMap(address -> IpAddress.parse(address).stream()).toList())),
        tasks.stream().map(LocalTask::task).flatMap(task -> task.getEndpoint().getPortsList().stream()
            .filter(port -> isIngress(port) && key(port).equals(key))
            .map(port -> ListenAddresses.of(task.getServiceAnnotations(), port))))
        .findFirst().orElse(new ListenAddresses(Set.of()));
  }

  static boolean isIngress(PortConfig port) {
    return port.getPublishMode() == PortConfig.PublishMode.INGRESS && port.getPublishedPort() != 0;
  }

  static PortKey key(PortConfig port) {
    return new PortKey(port.getProtocol(), port.getPublishedPort());
  }

  private List<Target> remoteTargets(PortKey key, Map<String, IngressPeer> sentTo, Family family) {
    Stream<Target> nodes = state.shares().getOrDefault(key, Map.of()).entrySet().stream()
        .filter(share -> share.getValue() > 0 && sentTo.containsKey(share.getKey()))
        .map(share -> new Target(sentTo.get(share.getKey()).address(family), key.number(), share.getValue()));
    Stream<Target> direct = family == Family.IPV6 ? Stream.of() : onEngines.targets(key).stream();
    return Stream.concat(nodes, direct).sorted(ORDER).toList();
  }
}

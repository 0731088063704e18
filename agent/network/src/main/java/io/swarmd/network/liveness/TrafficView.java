package io.swarmd.network.liveness;

import io.swarmd.api.Network;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.liveness.Verdict.Health;
import io.swarmd.network.overlay.Beacons;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.NetworkMembers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Applies a verdict to the managers' state. Virtual IPs, published ports, names and proxies all use the result. Of the targets of
 * a service or port only the healthiest remain, so the last one is never removed. Networks are computed again only if they, the
 * nodes or the verdict have changed. Not thread-safe.
 */
final class TrafficView {

  private final String nodeId;
  private ClusterNetworks state = ClusterNetworks.NOTHING;
  private Verdict verdict = Verdict.NONE;
  private Set<PortRange> servedHere = Set.of();
  private ClusterNetworks view = ClusterNetworks.NOTHING;

  TrafficView(String nodeId) {
    this.nodeId = nodeId;
  }

  /** @param ownPorts the published ports that have a serving task on this node */
  ClusterNetworks of(ClusterNetworks latest, Verdict latestVerdict, Set<PortRange> ownPorts) {
    ClusterNetworks before = state;
    state = latest;
    boolean sameHealth = latestVerdict.equals(verdict) && latest.nodes().equals(before.nodes());
    if (sameHealth && latest == before && ownPorts.equals(servedHere)) {
      return view;
    }
    verdict = latestVerdict;
    servedHere = ownPorts;
    Map<String, NetworkNode> nodes = new HashMap<>(state.nodes());
    nodes.replaceAll((id, node) -> !node.getReady() && isUsable(id) ? node.toBuilder().setReady(true).build() : node);
    Map<PortRange, Map<String, Integer>> shares = new HashMap<>(state.shares());
    shares.replaceAll(this::healthiestShares);
    Map<String, NetworkMembers> networks = new HashMap<>(state.networks());
    networks.replaceAll((id, members) -> {
      if (is(members, NetworkTraits::ingress)) {
        return withEngineTasksOf(shares, members);
      }
      return sameHealth && members == before.members(id) ? view.members(id) : healthiestTasks(members);
    });
    view = new ClusterNetworks(state.version(), nodes, networks, state.ports(), shares, state.gossipKeys(), state.proxy());
    return view;
  }

  private static boolean is(NetworkMembers members, Predicate<Network> trait) {
    return members.network().map(CarriedNetwork::getNetwork).filter(trait).isPresent();
  }

  /** Connections to a node are reset only if the leader has lost it and it answers no probes. */
  private boolean isUsable(String id) {
    NetworkNode node = state.nodes().getOrDefault(id, NetworkNode.getDefaultInstance());
    return node.getReady() || (node.getSilent() && (id.equals(nodeId) || verdict.answers(id)));
  }

  private Health shareHealth(String node, PortRange port) {
    if (node.equals(nodeId)) {
      return servedHere.contains(port) ? Health.GOOD : Health.DEAD;
    }
    return verdict.health(node, verdict.ingressEncrypted(), Beacons.ofPort(port));
  }

  private Map<String, Integer> healthiestShares(PortRange port, Map<String, Integer> shares) {
    Map<String, Health> health = shares.keySet().stream().filter(this::isUsable)
        .collect(Collectors.toMap(node -> node, node -> shareHealth(node, port)));
    Health best = health.values().stream().min(Comparator.naturalOrder()).orElse(Health.GOOD);
    return shares.keySet().stream().filter(node -> health.getOrDefault(node, best) == best)
        .collect(Collectors.toUnmodifiableMap(node -> node, shares::get));
  }

  /** Published ports call the tasks of Docker Engines directly, so those follow their node's share. */
  private NetworkMembers withEngineTasksOf(Map<PortRange, Map<String, Integer>> shares, NetworkMembers ingress) {
    List<NetworkEndpoint> avoided = ingress.endpoints().values().stream().filter(task -> task.getIngressPortsList().stream()
        .map(PortRange::of)
        .anyMatch(port -> hasShare(state.shares(), port, task) && !hasShare(shares, port, task))).toList();
    return changed(ingress, avoided, List.of(), Set.of());
  }

  private static boolean hasShare(Map<PortRange, Map<String, Integer>> shares, PortRange port, NetworkEndpoint task) {
    return shares.getOrDefault(port, Map.of()).containsKey(task.getNodeId());
  }

  private NetworkMembers healthiestTasks(NetworkMembers members) {
    boolean encrypted = is(members, NetworkTraits::tunnelled);
    Map<String, Health> bestByService = new HashMap<>();
    Map<String, Health> suspects = new HashMap<>();
    List<NetworkEndpoint> replaced = new ArrayList<>();
    for (NetworkEndpoint task : members.endpoints().values()) {
      if (task.getServiceId().isEmpty() || !isUsable(task.getNodeId())) {
        continue;
      }
      if (task.getServing()) {
        Health health = verdict.health(task.getNodeId(), encrypted, Beacons.ofTask(task.getTaskId()));
        bestByService.merge(task.getServiceId(), health, BinaryOperator.minBy(Comparator.naturalOrder()));
        if (health != Health.GOOD) {
          suspects.put(task.getTaskId(), health);
        }
      } else if (isReplacedOnSilentNode(task)) {
        replaced.add(task);
      }
    }
    List<NetworkEndpoint> avoided = suspects.keySet().stream().map(members.endpoints()::get)
        .filter(task -> suspects.get(task.getTaskId()) != bestByService.get(task.getServiceId())).toList();
    return changed(members, avoided, replaced, suspects.keySet());
  }

  /** Nobody can tell its node to stop it, so its clients would otherwise stay with the old copy. */
  private boolean isReplacedOnSilentNode(NetworkEndpoint stopped) {
    return !state.isReady(stopped.getNodeId()) && !stopped.getNodeId().equals(nodeId) && !stopped.getDoor()
        && stopped.getStandby() == NetworkEndpoint.Standby.NONE;
  }

  private static NetworkMembers changed(
      NetworkMembers members, List<NetworkEndpoint> avoided, List<NetworkEndpoint> removed, Set<String> suspects) {
    if (avoided.isEmpty() && removed.isEmpty() && suspects.isEmpty()) {
      return members;
    }
    Map<String, NetworkEndpoint> endpoints = new HashMap<>(members.endpoints());
    avoided.forEach(task -> endpoints.put(task.getTaskId(), task.toBuilder().setServing(false).build()));
    removed.forEach(task -> endpoints.remove(task.getTaskId()));
    return new NetworkMembers(members.network(), Map.copyOf(endpoints), members.services(), Set.copyOf(suspects));
  }
}

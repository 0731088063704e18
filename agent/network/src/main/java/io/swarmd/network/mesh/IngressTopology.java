package io.swarmd.network.mesh;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The network topology around a node's published ports. When it changes, common rules and routes must change too, not only the
 * rules of single ports.
 *
 * @param self this node in the ingress network
 * @param peers the other nodes there
 * @param gateways the bridges that lead to tasks
 * @param containers the connections that Docker Engines made to their bridges, whose interfaces must be looked up; only
 *     those of tasks with ports, since no other task is sent its own packets
 * @param engines whether any other node is a Docker Engine
 */
record IngressTopology(Optional<IngressPeer> self, Set<IngressPeer> peers, Set<String> gateways,
    Set<OutsideLink> containers, boolean engines) {

  /** @param ownGateways further bridges, such as those of tasks that publish ports in host mode */
  static IngressTopology of(ClusterNetworks state, Node node, Collection<LocalTask> tasks, Set<String> ownGateways) {
    Optional<IngressPeer> self = node.getAttachmentsList().stream()
        .filter(attachment -> attachment.getNetwork().getSpec().getIngress())
        .map(NetworkAttachment::getAddressesList)
        .flatMap(addresses -> IngressPeer.of(node.getId(), addresses).stream()).findFirst();
    Set<IngressPeer> peers = self.isEmpty() ? Set.of() : state.nodes().values().stream()
        .filter(other -> !other.getNodeId().equals(node.getId()))
        .flatMap(other -> IngressPeer.of(other.getNodeId(), other.getIngressAddressesList()).stream())
        .collect(Collectors.toSet());
    Set<String> gateways = new HashSet<>(ownGateways);
    tasks.forEach(task -> gateways.add(task.outside().gateway()));
    gateways.remove(OutsideLink.NONE.gateway());
    Set<OutsideLink> links = tasks.stream().filter(local -> local.task().getEndpoint().getPortsCount() > 0)
        .map(LocalTask::outside).filter(link -> !link.gateway().isEmpty() && !link.gateway().equals(GatewayBridge.LINK))
        .collect(Collectors.toSet());
    return new IngressTopology(
        self, peers, gateways, links, state.nodes().values().stream().anyMatch(NetworkNode::getEngine));
  }

  /** False for the first container, which may have brought a new bridge with it. */
  boolean differsOnlyInContainers(IngressTopology before) {
    return !before.containers.isEmpty() && before.equals(new IngressTopology(self, peers, gateways, before.containers, engines));
  }
}

package io.swarmd.dispatcher.network;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.TunnelEnd;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.model.encryption.TrafficEncryption;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.NodeSite;
import io.swarmd.model.release.Release;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node as the other nodes see it. Pure. */
public final class NodeItem {

  private NodeItem() {}

  /** For another node that needs it outside the usual messages. */
  public static NetworkNode of(Node node) {
    return of(node, node.getAttachmentsList().stream().map(NetworkAttachment::getNetwork).filter(NetworkTraits::ingress)
        .map(Network::getId).findFirst());
  }

  /** @param ingressId of the ingress network, if there is one */
  static NetworkNode of(Node node, Optional<String> ingressId) {
    Map<String, String> labels = node.getDescription().getEngine().getLabelsMap();
    NetworkNode.Builder item = NetworkNode.newBuilder().setNodeId(node.getId())
        .addAllIngressAddresses(ingressAddresses(node, ingressId));
    boolean engine = NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE;
    if (engine || NetworkLabels.OVERLAY.equals(labels.get(NetworkLabels.CARRIES))) {
      item.setDataAddress(TrafficEncryption.dataAddress(node)).setReady(isReachable(node)).setEngine(engine);
      item.setSilent(!isReachable(node)).setAnswersProbes(Release.isSupported(node));
      item.addAllAddresses(node.getDescription().getNetwork().getAddressesList());
      item.setEncryption(TrafficEncryption.supportOf(node));
      tunnelEnd(node, item.getDataAddress()).ifPresent(item::setTunnel);
    }
    return item.build();
  }

  /** Whether the node counts as reachable. A new leader does not know this yet, so nodes in an unknown state do. */
  private static boolean isReachable(Node node) {
    return switch (node.getStatus().getState()) {
      case READY, UNKNOWN -> true;
      case DOWN, DISCONNECTED, UNRECOGNIZED -> false;
    };
  }

  private static List<String> ingressAddresses(Node node, Optional<String> ingressId) {
    return node.getAttachmentsList().stream()
        .filter(attachment -> ingressId.equals(Optional.of(attachment.getNetwork().getId())))
        .map(NetworkAttachment::getAddressesList).flatMap(List::stream).toList();
  }

  /** Empty unless the managers have admitted the node's key. */
  private static Optional<TunnelEnd> tunnelEnd(Node node, String dataAddress) {
    if (!node.getDescription().hasTunnel() || node.getTunnel().getPublicKey().isEmpty()) {
      return Optional.empty();
    }
    TunnelReport report = node.getDescription().getTunnel();
    String site = NodeSite.of(node);
    String inside = (dataAddress.contains(":") ? "[" + dataAddress + "]" : dataAddress) + ":" + report.getPort();
    String outside = site.isEmpty() ? inside : "";
    return Optional.of(TunnelEnd.newBuilder()
        .setPublicKey(node.getTunnel().getPublicKey())
        .setAddress(node.getTunnel().getAddress())
        .setSite(site)
        .setInsideEndpoint(inside)
        .setOutsideEndpoint(report.getOutsideEndpoint().isEmpty() ? outside : report.getOutsideEndpoint())
        .addAllUnreachableNodeIds(report.getUnreachableNodeIdsList())
        .build());
  }
}

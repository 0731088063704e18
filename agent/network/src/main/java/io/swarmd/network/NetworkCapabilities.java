package io.swarmd.network;

import io.swarmd.api.NodeDescription;
import io.swarmd.api.PluginDescription;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.network.overlay.Families;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The network capabilities that a node reports.
 *
 * @param address where other nodes send traffic for its tasks; empty when the node supports no overlay networks
 * @param missing the reason why it supports none
 * @param encryptionMissing the reason why it cannot encrypt their traffic; an empty text if it can
 * @param families the address families that the machine supports
 */
public record NetworkCapabilities(Optional<String> address, String missing, String encryptionMissing, Families families) {

  private static final PluginDescription OVERLAY =
      PluginDescription.newBuilder().setType("Network").setName(NetworkLabels.OVERLAY).build();

  /** Returns the capabilities of a node with overlay networks. */
  static NetworkCapabilities overlay(IpAddress address, String encryptionMissing) {
    return new NetworkCapabilities(Optional.of(address.toString()), "", encryptionMissing, Families.ofThisMachine());
  }

  /** Returns the capabilities of a node without overlay networks. */
  public static NetworkCapabilities nothing(String reason) {
    return new NetworkCapabilities(Optional.empty(), reason, reason, Families.ofThisMachine());
  }

  /** Adds labels for the scheduler and for users, and the overlay plug-in when the node supports overlay networks. */
  public NodeDescription addTo(NodeDescription node) {
    Map<String, String> labels = new HashMap<>(node.getEngine().getLabelsMap());
    labels.put(NetworkLabels.ENCRYPTS, encryptionMissing.isEmpty() ? NetworkLabels.WIREGUARD : NetworkLabels.NONE);
    if (!encryptionMissing.isEmpty()) {
      labels.put(NetworkLabels.ENCRYPTS_MISSING, encryptionMissing);
    }
    if (address.isPresent()) {
      labels.put(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
      labels.put(NetworkLabels.ADDRESS, address.get());
      if (!families.ipv6()) {
        labels.put(NetworkLabels.IPV6, NetworkLabels.NONE);
      }
    } else {
      labels.put(NetworkLabels.CARRIES, NetworkLabels.NONE);
      labels.put(NetworkLabels.MISSING, missing);
    }
    List<PluginDescription> others =
        node.getEngine().getPluginsList().stream().filter(plugin -> !plugin.equals(OVERLAY)).toList();
    NodeDescription.Builder description = node.toBuilder();
    description.getEngineBuilder().clearLabels().putAllLabels(labels).clearPlugins()
        .addAllPlugins(Stream.concat(others.stream(), address.map(carries -> OVERLAY).stream()).toList());
    return description.build();
  }
}

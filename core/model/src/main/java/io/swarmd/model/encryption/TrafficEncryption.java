package io.swarmd.model.encryption;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.NetworkNode.Encryption;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.NodeSite;
import io.swarmd.model.release.Release;

/** Which nodes encrypt the traffic of networks without the option {@code encrypted} (docs/reference/data-plane.md, 7). Pure. */
public final class TrafficEncryption {

  private TrafficEncryption() {}

  /** Returns where other nodes send traffic for the node's tasks. */
  public static String dataAddress(Node node) {
    String reported = node.getDescription().getEngine().getLabelsOrDefault(NetworkLabels.ADDRESS, "");
    return reported.isEmpty() ? node.getStatus().getAddr() : reported;
  }

  /** Returns whether packets between two data path addresses may cross the internet. */
  public static boolean isNeeded(String address, String otherAddress) {
    return NodeSite.isPublic(address) || NodeSite.isPublic(otherAddress);
  }

  public static Encryption supportOf(Node node) {
    NodeDescription description = node.getDescription();
    if (!Release.isCurrent(node) || description.getNetwork().getTunnelDisabled()) {
      return Encryption.UNSUPPORTED;
    }
    return description.hasTunnel() ? Encryption.SUPPORTED : Encryption.UNKNOWN;
  }

  /** Returns whether two nodes send all their task traffic through their tunnel, as far as their reports show. */
  public static boolean isUsed(Node one, Node other) {
    if (!NodeSite.of(one).equals(NodeSite.of(other))) {
      return one.getDescription().hasTunnel() && other.getDescription().hasTunnel();
    }
    return isNeeded(dataAddress(one), dataAddress(other)) && encryptsTo(one, other) && encryptsTo(other, one);
  }

  private static boolean encryptsTo(Node sender, Node receiver) {
    return supportOf(sender) == Encryption.SUPPORTED
        && !sender.getDescription().getNetwork().getUnencryptedNodeIdsList().contains(receiver.getId());
  }
}

package io.swarmd.model.placement;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The node supports the task's overlay networks and the ports it publishes in ingress mode.
 *
 * @param attachment whether the node requested the task itself, for a container that it already runs
 */
public record RequestedNetworks(List<RequestedNetwork> networks, boolean attachment) {

  /** In characters. Nodes report these texts, and errors of tasks should stay short. */
  private static final int MAX_CAUSE_LENGTH = 200;

  static Optional<NodeRule> rule(Task task) {
    RequestedNetworks asked = new RequestedNetworks(RequestedNetwork.of(task), task.getSpec().hasAttachment());
    return asked.networks.isEmpty() ? Optional.empty()
        : Optional.of(new NodeRule("", asked.failure(), asked::passes, asked::cause, asked::cause));
  }

  private boolean passes(Node node) {
    return attachment || supportsOverlay(node) && unencrypted(node).isEmpty() && unsupportedIpv6(node).isEmpty();
  }

  private String cause(Node node) {
    if (!supportsOverlay(node)) {
      return overlayProblem(labels(node));
    }
    Optional<RequestedNetwork> unencrypted = unencrypted(node);
    if (unencrypted.isPresent()) {
      return "network " + unencrypted.get().name() + " needs " + encryptionProblem(unencrypted.get().encryption(), node);
    }
    return unsupportedIpv6(node)
        .map(network -> "network " + network.name() + " has IPv6, which the kernel there does not support").orElse("");
  }

  private String failure() {
    boolean publishes = networks.stream().anyMatch(RequestedNetwork::isIngress);
    boolean connects = networks.stream().anyMatch(network -> !network.isIngress());
    String asked = !publishes ? "overlay networks" : connects ? "overlay networks and published ports"
        : "published ports";
    return asked + " not available";
  }

  private static boolean supportsOverlay(Node node) {
    return NetworkCarrier.of(node) != NetworkCarrier.NOBODY;
  }

  /** The first network whose encryption this node does not support. */
  private Optional<RequestedNetwork> unencrypted(Node node) {
    return networks.stream().filter(network -> !supports(node, network.encryption())).findFirst();
  }

  private static boolean supports(Node node, Encryption encryption) {
    return switch (encryption) {
      case NONE -> true;
      case IPSEC -> NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE;
      case WIREGUARD -> NetworkCarrier.of(node) == NetworkCarrier.SWARMD && !node.getTunnel().getPublicKey().isEmpty()
          && NetworkLabels.WIREGUARD.equals(labels(node).get(NetworkLabels.ENCRYPTS));
    };
  }

  /** Continues a sentence that ends with "needs". */
  private static String encryptionProblem(Encryption encryption, Node node) {
    if (encryption == Encryption.IPSEC) {
      return "IPsec, which only Docker Engines support";
    }
    if (NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE) {
      return "WireGuard, which Docker Engines do not support";
    }
    Map<String, String> labels = labels(node);
    String rejection = node.getTunnel().getRefusal();
    return "WireGuard, and " + (!NetworkLabels.WIREGUARD.equals(labels.get(NetworkLabels.ENCRYPTS))
        ? reported(labels, NetworkLabels.ENCRYPTS_MISSING, "swarmd there does not support it")
        : rejection.isEmpty() ? "the managers have not accepted its key yet" : firstLine(rejection));
  }

  /** The first network with IPv6 if this node has none. */
  private Optional<RequestedNetwork> unsupportedIpv6(Node node) {
    return networks.stream().filter(RequestedNetwork::ipv6)
        .filter(network -> NetworkLabels.NONE.equals(labels(node).get(NetworkLabels.IPV6))).findFirst();
  }

  private static String overlayProblem(Map<String, String> labels) {
    return labels.containsKey(NetworkLabels.CARRIES)
        ? reported(labels, NetworkLabels.MISSING, "swarmd there does not support networks")
        : "its swarmd is too old to support networks";
  }

  private static String reported(Map<String, String> labels, String label, String otherwise) {
    String reported = firstLine(labels.getOrDefault(label, ""));
    return reported.isBlank() ? otherwise : reported;
  }

  private static String firstLine(String text) {
    String line = text.lines().findFirst().orElse("");
    return line.substring(0, Math.min(line.length(), MAX_CAUSE_LENGTH));
  }

  private static Map<String, String> labels(Node node) {
    return node.getDescription().getEngine().getLabelsMap();
  }

  /** How traffic between nodes is encrypted. */
  public enum Encryption { NONE, IPSEC, WIREGUARD }

  /**
   * An overlay network that a task is attached to.
   *
   * @param isIngress whether it carries published ports
   */
  public record RequestedNetwork(String name, boolean isIngress, boolean ipv6, Encryption encryption) {

    /** Networks that exist on one node only do not count. */
    public static List<RequestedNetwork> of(Task task) {
      return task.getNetworksCount() == 0 ? List.of() : task.getNetworksList().stream()
          .map(attachment -> attachment.getNetwork()).filter(NetworkTraits::overlay).map(RequestedNetwork::of).distinct()
          .toList();
    }

    private static RequestedNetwork of(Network network) {
      return new RequestedNetwork(network.getSpec().getAnnotations().getName(), NetworkTraits.ingress(network),
          NetworkTraits.ipv6(network), NetworkTraits.tunnelled(network) ? Encryption.WIREGUARD
              : NetworkTraits.encrypted(network) ? Encryption.IPSEC : Encryption.NONE);
    }
  }
}

package io.swarmd.swarmctl.cluster;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.Names;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The progress of a root rotation, from the nodes' certificates (identity sheet, 10.3).
 *
 * @param nodes the number of all nodes
 * @param waiting nodes without a certificate of the new root
 */
record RootRotationStatus(String targetDigest, int nodes, List<Node> waiting) {

  /** Limit of nodes that are listed by name; the others are counted. */
  private static final int SHOWN = 10;

  /** @param cluster has a root rotation */
  static RootRotationStatus of(Invocation in, Cluster cluster) {
    ByteString target = cluster.getRootCa().getRootRotation().getCaCert();
    X509Certificate root = certificate(target);
    List<Node> nodes = in.listNodes();
    return new RootRotationStatus(
        digest(target), nodes.size(), nodes.stream().filter(node -> !isOf(node, root)).toList());
  }

  private static boolean isOf(Node node, X509Certificate root) {
    var tlsInfo = node.getDescription().getTlsInfo();
    return tlsInfo.getCertIssuerPublicKey().equals(ByteString.copyFrom(root.getPublicKey().getEncoded()))
        && tlsInfo.getCertIssuerSubject().equals(ByteString.copyFrom(root.getSubjectX500Principal().getEncoded()));
  }

  private static X509Certificate certificate(ByteString pem) {
    try {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(
          new ByteArrayInputStream(pem.toByteArray()));
    } catch (GeneralSecurityException malformed) {
      throw new CommandException("the manager's next root certificate cannot be read: " + malformed.getMessage());
    }
  }

  /** Returns the digest that identifies a root in join tokens. */
  static String digest(ByteString pem) {
    return "sha256:" + Sha256.hex(pem.toByteArray());
  }

  String line() {
    return "rotated TLS certificates: " + (nodes - waiting.size()) + "/" + nodes + " nodes" + waitingFor();
  }

  /** Returns the status as JSON, with the ids of the missing nodes. */
  String json() {
    return "{\n  \"nodes\": " + nodes + ",\n  \"rotated\": " + (nodes - waiting.size())
        + ",\n  \"waiting\": " + ids(waiting) + ",\n  \"down\": "
        + ids(waiting.stream().filter(NodeFitness::down).toList()) + "\n}";
  }

  private static String ids(List<Node> nodes) {
    return nodes.stream().map(node -> '"' + node.getId() + '"').collect(Collectors.joining(", ", "[", "]"));
  }

  /** Lists the missing nodes by name. Nodes that are down come first: without help the rotation never ends. */
  private String waitingFor() {
    if (waiting.isEmpty()) {
      return "";
    }
    List<Node> sorted = waiting.stream()
        .sorted((one, other) -> Boolean.compare(NodeFitness.down(other), NodeFitness.down(one))).toList();
    String names = sorted.stream().limit(SHOWN)
        .map(node -> name(node) + (NodeFitness.down(node) ? " (down)" : "")).collect(Collectors.joining(", "));
    return "; waiting for " + names + (sorted.size() > SHOWN ? " and " + (sorted.size() - SHOWN) + " more" : "");
  }

  boolean waitsForDownNodes() {
    return waiting.stream().anyMatch(NodeFitness::down);
  }

  private static String name(Node node) {
    return Names.of(node).isEmpty() ? node.getId() : Names.of(node);
  }
}

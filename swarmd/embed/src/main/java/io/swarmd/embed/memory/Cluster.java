package io.swarmd.embed.memory;

import com.google.protobuf.ByteString;
import io.swarmd.api.Certificate;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeTLSInfo;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.embed.start.NodePlan;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.model.id.ObjectId;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The identity of a swarm and its nodes, which are all created together. */
final class Cluster {

  private static final ClusterSettings SETTINGS = ClusterSettings.defaults();

  private final SecureRandom random = new SecureRandom();
  private final String id = ObjectId.next(random);
  private final Environment environment;
  private final CertificateAuthority ca;
  private final List<NodePlan> nodes;
  private final Map<String, String> ids = new LinkedHashMap<>();

  Cluster(Environment environment, List<NodePlan> nodes) {
    this.environment = environment;
    this.ca = CertificateAuthority.create(environment.now());
    this.nodes = nodes;
    nodes.forEach(node -> ids.put(node.name(), ObjectId.next(random)));
  }

  String nodeId(String name) {
    return ids.get(name);
  }

  /** A new manager certificate, for the components that need one. */
  NodeIdentity identity(String name) {
    return new NodeIdentity(NodeCredentials.issue(ca, new NodeSubject(ids.get(name), Role.MANAGER, id),
        CertificateAuthority.DEFAULT_EXPIRY, environment.now()));
  }

  /** The root certificate information that every node reports. */
  NodeTLSInfo tlsInfo() {
    X509Certificate root = ca.roots().certificates().getFirst();
    return NodeTLSInfo.newBuilder()
        .setTrustRoot(ByteString.copyFrom(ca.roots().bundle()))
        .setCertIssuerSubject(ByteString.copyFrom(root.getSubjectX500Principal().getEncoded()))
        .setCertIssuerPublicKey(ByteString.copyFrom(root.getPublicKey().getEncoded()))
        .build();
  }

  /** Writes the objects that would otherwise be created when nodes join. */
  void writeObjects(Transaction transaction) {
    transaction.create(Table.CLUSTER, FirstObjects.cluster(id, ca, SETTINGS, random));
    nodes.forEach(node -> transaction.create(Table.NODE, node.isManager()
        ? FirstObjects.node(ids.get(node.name()), NodeSpec.Availability.ACTIVE, SETTINGS) : worker(ids.get(node.name()))));
  }

  private static Node worker(String nodeId) {
    return Node.newBuilder().setId(nodeId).setRole(NodeRole.WORKER)
        .setSpec(NodeSpec.newBuilder().setDesiredRole(NodeRole.WORKER).setMembership(NodeSpec.Membership.ACCEPTED))
        .setCertificate(Certificate.newBuilder().setCn(nodeId).setRole(NodeRole.WORKER)
            .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ISSUED)))
        .build();
  }
}

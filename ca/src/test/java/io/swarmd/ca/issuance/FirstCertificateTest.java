package io.swarmd.ca.issuance;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Certificate;
import io.swarmd.api.Cluster;
import io.swarmd.api.IssuanceStatus.State;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.ca.Requests;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.CertificateSubject;
import io.swarmd.identity.certificate.RootCertificates;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FirstCertificateTest {

  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private final FirstCertificate certificates = new FirstCertificate();
  private final Cluster cluster = Requests.cluster(NOW);

  private static Node requestingNode() {
    Certificate.Builder certificate = Certificate.newBuilder().setCn("n1").setRole(NodeRole.WORKER).setCsr(Requests.csr());
    certificate.getStatusBuilder().setState(State.PENDING);
    return Node.newBuilder().setId("n1").setCertificate(certificate).build();
  }

  private static void requireSigned(Node node, Cluster by) {
    assertThat(node.getCertificate().getStatus().getState()).isEqualTo(State.ISSUED);
    X509Certificate leaf = CertificateChain.parse(node.getCertificate().getCertificate().toByteArray()).getFirst();
    assertThat(CertificateSubject.of(leaf))
        .isEqualTo(new CertificateSubject("n1", Set.of("swarm-worker"), Requests.CLUSTER_ID));
    CertificateChain.verify(List.of(leaf),
        RootCertificates.parse(by.getRootCa().getCaCert().toByteArray(), NOW).certificates(), NOW);
  }

  @Test
  void clusterSignsWithCurrentRoot() {
    requireSigned(certificates.sign(requestingNode(), cluster, NOW), cluster);
    Cluster other = Requests.cluster(NOW);
    requireSigned(certificates.sign(requestingNode(), other, NOW), other);
  }

  @Test
  void requestStaysPendingWithExternalSigner() {
    Cluster.Builder keyless = cluster.toBuilder();
    keyless.getRootCaBuilder().clearCaKey();
    Cluster.Builder external = cluster.toBuilder();
    external.getSpecBuilder().getCaConfigBuilder().addExternalCasBuilder().setUrl("https://ca.example/sign");
    Node requestingNode = requestingNode();
    assertThat(certificates.sign(requestingNode, cluster, NOW)).isNotEqualTo(requestingNode);
    assertThat(certificates.sign(requestingNode, external.build(), NOW)).isEqualTo(requestingNode);
    assertThat(certificates.sign(requestingNode, keyless.build(), NOW)).isEqualTo(requestingNode);
  }
}

package io.swarmd.ca.issuance;

import com.google.protobuf.ByteString;
import io.swarmd.api.Certificate;
import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.ca.SigningRoot;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.external.IssuedCertificate;
import io.swarmd.identity.external.ListedAuthorities;
import io.swarmd.identity.external.NodeOrder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * External authorities that sign for the cluster. They decide how long their certificates are valid.
 *
 * @param clusterId the organisation in the certificates
 * @param root with which they sign
 * @param urls tried in order
 * @param trusted roots for the servers' certificates: those that nodes trust, and during a rotation also the next one
 */
record ExternalSigner(String clusterId, SigningRoot root, List<String> urls, RootCertificates trusted)
    implements Signer {

  /** Empty when the cluster lists none for the root it signs with. */
  static Optional<ExternalSigner> of(Cluster cluster, Instant now) {
    List<String> urls = urls(cluster);
    if (urls.isEmpty()) {
      return Optional.empty();
    }
    SigningRoot root = SigningRoot.of(cluster.getRootCa());
    ByteString trusted = root.trusted().equals(root.certificate())
        ? root.trusted() : root.trusted().concat(root.certificate());
    return Optional.of(new ExternalSigner(
        cluster.getId(), root, urls, RootCertificates.parse(trusted.toByteArray(), now)));
  }

  static List<String> urls(Cluster cluster) {
    return ListedAuthorities.urls(cluster.getSpec().getCaConfig().getExternalCasList(),
        SigningRoot.of(cluster.getRootCa()).certificate(), cluster.getRootCa().getCaCert());
  }

  @Override
  public Optional<ExternalSigner> following(Cluster changed) {
    return SigningRoot.of(changed.getRootCa()).equals(root) && urls(changed).equals(urls)
        ? Optional.of(this) : Optional.empty();
  }

  /**
   * The order for a node's certificate.
   *
   * @throws IdentityException when the node's request is invalid, so that no authority is called for it
   */
  NodeOrder order(Node node) {
    byte[] request = node.getCertificate().getCsr().toByteArray();
    CertificateRequest.parse(request);
    return new NodeOrder(request, CertificateRecord.subject(node, clusterId));
  }

  /** The record after an authority has signed; failed when the certificate does not match the order. */
  Certificate answer(Certificate asked, NodeOrder order, byte[] reply, Instant now) {
    try {
      byte[] leaf = IssuedCertificate.verified(
          reply, order, CertificateChain.parse(root.certificate().toByteArray()).getFirst(), now);
      return CertificateRecord.issued(asked,
          ByteString.copyFrom(leaf).concat(root.intermediates()).toByteArray());
    } catch (IdentityException refused) {
      return CertificateRecord.failed(asked, refused);
    }
  }
}

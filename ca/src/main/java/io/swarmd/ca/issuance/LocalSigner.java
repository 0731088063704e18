package io.swarmd.ca.issuance;

import io.swarmd.api.Certificate;
import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.ca.SigningRoot;
import io.swarmd.identity.IdentityException;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Signs with the key in the cluster object: its root's, or the next root's during a rotation. The validity is read from the
 * cluster for each certificate, so that a change applies to the next one (identity sheet, section 6).
 */
record LocalSigner(Cluster cluster, SigningRoot root, CertificateIssuer issuer) implements Signer {

  /** Empty when the cluster has no key of its own. */
  static Optional<LocalSigner> of(Cluster cluster, CertificateIssuer.Source issuers, Instant now) {
    SigningRoot root = SigningRoot.of(cluster.getRootCa());
    return root.hasKey() ? Optional.of(new LocalSigner(cluster, root, issuers.of(root, now))) : Optional.empty();
  }

  @Override
  public Optional<LocalSigner> following(Cluster changed) {
    boolean same = SigningRoot.of(changed.getRootCa()).equals(root) && ExternalSigner.urls(changed).isEmpty();
    return same ? Optional.of(new LocalSigner(changed, root, issuer)) : Optional.empty();
  }

  /** The node's new certificate record: issued, or failed with the reason. */
  Certificate answer(Node node, Instant now) {
    Certificate asked = node.getCertificate();
    try {
      return CertificateRecord.issued(asked, issuer.issue(asked.getCsr().toByteArray(),
          CertificateRecord.subject(node, cluster.getId()), expiry(), now));
    } catch (IdentityException refused) {
      return CertificateRecord.failed(asked, refused);
    }
  }

  private Duration expiry() {
    return WireTime.duration(cluster.getSpec().getCaConfig().getNodeCertExpiry());
  }
}

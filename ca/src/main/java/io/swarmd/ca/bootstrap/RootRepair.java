package io.swarmd.ca.bootstrap;

import io.swarmd.api.Cluster;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.model.certificate.CertificateFields;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * Repairs a cluster object whose root certificates contain other data, which earlier versions allowed. Pure, except for the
 * random secrets in the tokens.
 */
public final class RootRepair {

  private RootRepair() {}

  /**
   * The cluster with certificates only. Join tokens contain the digest of what joining nodes receive, so they are replaced when
   * that changes.
   *
   * @return empty when there is nothing to repair
   */
  public static Optional<Cluster> of(Cluster stored, SecureRandom random) {
    Cluster held = CertificateFields.withoutKeys(stored);
    if (held == stored) {
      return Optional.empty();
    }
    if (held.getRootCa().getCaCert().equals(stored.getRootCa().getCaCert())) {
      return Optional.of(held);
    }
    String digestHex = RootCertificates.digestHex(held.getRootCa().getCaCert().toByteArray());
    return Optional.of(held.toBuilder().setRootCa(held.getRootCa().toBuilder()
        .setCaCertHash("sha256:" + digestHex)
        .setJoinTokens(FirstObjects.tokens(digestHex, random))).build());
  }
}

package io.swarmd.ca.issuance;

import io.swarmd.api.Cluster;
import io.swarmd.identity.IdentityException;
import java.time.Instant;
import java.util.Optional;

/** The current signer of a cluster. */
sealed interface Signer permits LocalSigner, ExternalSigner {

  /**
   * The signer of a cluster: external authorities if any are listed for its root, otherwise its own key; empty when it has
   * neither (identity sheet, 6.2).
   *
   * @throws IdentityException when its root or key is invalid
   */
  static Optional<Signer> of(Cluster cluster, CertificateIssuer.Source issuers, Instant now) {
    return ExternalSigner.of(cluster, now).<Signer>map(external -> external).or(() -> LocalSigner.of(cluster, issuers, now));
  }

  /** The same signer if a change of the cluster does not affect it; otherwise empty. */
  Optional<? extends Signer> following(Cluster changed);
}

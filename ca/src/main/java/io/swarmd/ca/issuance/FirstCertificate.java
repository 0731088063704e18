package io.swarmd.ca.issuance;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.identity.IdentityException;
import java.time.Instant;
import java.util.Optional;

/**
 * Signs certificates of joining nodes, so that a node is stored together with its certificate in one write. Everything else is
 * left to {@link SigningLoop}: renewals, and clusters with external CAs. Thread-safe.
 */
public final class FirstCertificate {

  /** The signer of the latest cluster object: parsing a key takes longer than signing with it. */
  private volatile Optional<Signer> latest = Optional.empty();

  /** The new node with its certificate; unchanged when the cluster has no key of its own. */
  public Node sign(Node joining, Cluster cluster, Instant now) {
    Optional<Signer> signer = latest.<Signer>flatMap(known -> known.following(cluster)).or(() -> read(cluster, now));
    latest = signer;
    return signer.orElse(null) instanceof LocalSigner own
        ? joining.toBuilder().setCertificate(own.answer(joining, now)).build() : joining;
  }

  private static Optional<Signer> read(Cluster cluster, Instant now) {
    try {
      return Signer.of(cluster, CertificateIssuer.Source.KEY, now);
    } catch (IdentityException unusable) {
      return Optional.empty(); // the loop logs the reason
    }
  }
}

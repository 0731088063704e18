package io.swarmd.identity.authorization;

import io.swarmd.api.BlacklistedCertificate;
import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.model.time.WireTime;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** The certificates of removed nodes, refused until they would have expired. Pure. */
public final class Blacklist {

  /** How long entries are kept after the certificate's expiry, because clocks differ (control sheet, section 2). */
  private static final Duration GRACE = Duration.ofDays(7);

  private Blacklist() {}

  /** The cluster with the node's certificate on the blacklist. */
  public static Cluster add(Cluster cluster, Node node, Instant now) {
    BlacklistedCertificate.Builder entry = BlacklistedCertificate.newBuilder();
    // A node whose last certificate was a manager's may still have the CA key, so its entry never expires.
    if (node.getCertificate().getRole() != NodeRole.MANAGER) {
      expiry(node).map(WireTime::timestamp).ifPresent(entry::setExpiry);
    }
    return withoutStale(cluster, now).toBuilder().putBlacklistedCertificates(node.getId(), entry.build()).build();
  }

  /** The cluster without outdated entries. */
  public static Cluster withoutStale(Cluster cluster, Instant now) {
    Cluster.Builder kept = cluster.toBuilder();
    for (Map.Entry<String, BlacklistedCertificate> entry : cluster.getBlacklistedCertificatesMap().entrySet()) {
      BlacklistedCertificate listed = entry.getValue();
      if (listed.hasExpiry() && WireTime.instant(listed.getExpiry()).plus(GRACE).isBefore(now)) {
        kept.removeBlacklistedCertificates(entry.getKey());
      }
    }
    return kept.build();
  }

  private static Optional<Instant> expiry(Node node) {
    byte[] pem = node.getCertificate().getCertificate().toByteArray();
    if (pem.length == 0) {
      return Optional.empty();
    }
    try {
      X509Certificate certificate = (X509Certificate)
          CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
      return Optional.of(certificate.getNotAfter().toInstant());
    } catch (CertificateException unreadable) {
      return Optional.empty(); // then the entry is kept forever
    }
  }
}

package io.swarmd.routes.certificate;

import io.swarmd.api.v1.IssuedChain;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.certificate.CertificateText;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** Finds the mistakes in a certificate chain that browsers often hide and other clients do not. Pure. */
final class ChainCheck {

  private ChainCheck() {}

  /** Continues a sentence that begins with the secret's name. The issuer of the last CA is assumed to be a root. */
  static Optional<String> warning(List<X509Certificate> certificates) {
    List<X509Certificate> chain = certificates.stream().distinct().toList();
    for (int at = 0; at < chain.size(); at++) {
      X509Certificate current = chain.get(at);
      boolean isLast = at == chain.size() - 1;
      if (isIssuedBy(current, current) || (isLast ? at > 0 : isIssuedBy(current, chain.get(at + 1)))) {
        continue;
      }
      if (chain.stream().anyMatch(other -> isIssuedBy(current, other))) {
        return Optional.of("has its certificates out of order, which some clients reject: put each issuer after its subject");
      }
      return Optional.of("lacks the certificate of the issuer " + OutboundClient.shown(current.getIssuerX500Principal().getName())
          + ", which clients need unless it is their root: use the full chain");
    }
    return Optional.empty();
  }

  private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    try {
      certificate.verify(issuer.getPublicKey());
      return certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  /** The certificates of a PEM text that may also have a key. */
  static List<X509Certificate> parse(IssuedChain chain) throws CertificateException {
    byte[] certificates = CertificateText.extract(chain.getPemBytes().toByteArray());
    return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(certificates)).stream()
        .map(X509Certificate.class::cast).toList();
  }
}

package io.swarmd.ca.issuance;

import io.swarmd.ca.SigningRoot;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.NodeSubject;
import java.time.Duration;
import java.time.Instant;

/** Issues certificates with the key of one root CA. */
@FunctionalInterface
public interface CertificateIssuer {

  /** Provides the issuer for a root. Simulations use their own: real signatures are slow and nondeterministic. */
  @FunctionalInterface
  interface Source {

    /** Signs with the root's key. */
    Source KEY = (root, now) -> {
      CertificateAuthority authority = root.authority(now);
      return (request, subject, expiry, moment) ->
          authority.issue(CertificateRequest.parse(request), subject, expiry, moment);
    };

    /** @throws io.swarmd.identity.IdentityException when the root or its key cannot be used */
    CertificateIssuer of(SigningRoot root, Instant now);
  }

  /**
   * Issues a certificate.
   *
   * @return the certificate, and the intermediates behind it, as PEM text
   * @throws io.swarmd.identity.IdentityException when the request cannot be read
   */
  byte[] issue(byte[] request, NodeSubject subject, Duration expiry, Instant now);
}

package io.swarmd.model.access;

import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.security.auth.x500.X500Principal;

/** Recognizes the certificates of {@code swarmctl login} by the name of their issuer (docs/reference/teams/logins.md, 5.2). */
public final class LoginCertificate {

  public static final X500Principal ISSUER = new X500Principal("CN=swarmd-login-ca");
  /** No login lasts longer. */
  public static final Duration VALIDITY = Duration.ofHours(12);

  private LoginCertificate() {}

  /** Anybody can create a certificate with that issuer: it identifies a user only once a manager has verified it. */
  public static boolean isClaimed(X509Certificate certificate) {
    return ISSUER.equals(certificate.getIssuerX500Principal());
  }
}

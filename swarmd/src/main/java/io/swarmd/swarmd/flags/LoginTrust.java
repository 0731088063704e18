package io.swarmd.swarmd.flags;

import io.swarmd.identity.certificate.UserAuthority;
import io.swarmd.model.access.LoginCertificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Accepts login certificates in the Docker API's TLS handshake, which proves only that the client has the key. The leader
 * verifies them for each request: its CA may change during a connection, and a rejected user should see the reason.
 */
final class LoginTrust implements X509TrustManager {

  private final X509TrustManager delegate;
  /** Clients present a certificate only if the server lists its issuer. Only this certificate's name is sent. */
  private final X509Certificate advertisedIssuer = UserAuthority.root(UserAuthority.create(Instant.now()));

  /** @param delegate checks all other certificates */
  LoginTrust(X509TrustManager delegate) {
    this.delegate = delegate;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (!LoginCertificate.isClaimed(chain[0])) {
      delegate.checkClientTrusted(chain, type);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("this trust manager verifies only clients");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return Stream.concat(Arrays.stream(delegate.getAcceptedIssuers()), Stream.of(advertisedIssuer))
        .toArray(X509Certificate[]::new);
  }
}

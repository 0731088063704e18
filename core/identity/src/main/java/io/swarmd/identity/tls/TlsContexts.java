package io.swarmd.identity.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.swarmd.identity.boringssl.BoringSsl;
import io.swarmd.identity.certificate.RootCertificates;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Creates TLS contexts for gRPC. Each can be used for many connections at once. */
public final class TlsContexts {

  private static final KeyManager[] NO_CERTIFICATE = {};

  private TlsContexts() {}

  /**
   * For a client that trusts any server and has no certificate: for the local control socket, and for downloading the root, which
   * a token's digest then verifies.
   */
  public static SslContext anonymousUnverified() {
    return Http2Context.client(() -> context(NO_CERTIFICATE, InsecureTrustManagerFactory.INSTANCE.getTrustManagers()));
  }

  /** For a client without a certificate that has the cluster's roots: a joining node. */
  public static SslContext anonymous(RootCertificates roots) {
    try {
      TrustManager trust = new ReloadableTrustManager(roots).manager();
      return Http2Context.client(() -> context(NO_CERTIFICATE, trust));
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException(unusable);
    }
  }

  static Http2Context client(KeyManager keys, TrustManager trust) {
    return Http2Context.client(() -> context(new KeyManager[] {keys}, trust));
  }

  static Http2Context server(KeyManager keys, TrustManager trust) {
    return Http2Context.server(() -> context(new KeyManager[] {keys}, trust));
  }

  static SSLContext context(KeyManager[] keys, TrustManager... trust) {
    try {
      Optional<Provider> boringSsl = BoringSsl.tls();
      SSLContext context = boringSsl.isPresent() ? SSLContext.getInstance("TLS", boringSsl.get()) : SSLContext.getInstance("TLS");
      context.init(keys, trust, null);
      return context;
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException("this Java runtime lacks the required TLS support", unusable);
    }
  }
}

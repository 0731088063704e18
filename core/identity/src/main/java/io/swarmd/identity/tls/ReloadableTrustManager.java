package io.swarmd.identity.tls;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.swarmd.identity.certificate.RootCertificates;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** A trust manager whose roots can be replaced while connections are being established. */
final class ReloadableTrustManager {

  private final AdvancedTlsX509TrustManager manager;

  ReloadableTrustManager(RootCertificates roots) throws GeneralSecurityException {
    manager = AdvancedTlsX509TrustManager.newBuilder().build();
    replace(roots);
  }

  TrustManager manager() {
    return new KeyExchangeNames(manager);
  }

  void replace(RootCertificates roots) throws GeneralSecurityException {
    try {
      manager.updateTrustCredentials(roots.certificates().toArray(X509Certificate[]::new));
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /**
   * Makes the JDK's certificate checks usable for other TLS implementations. Since TLS 1.3 the certificate no longer depends on
   * the key exchange: the JDK calls that UNKNOWN, Conscrypt GENERIC, which the JDK rejects.
   */
  private static final class KeyExchangeNames extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager checks;

    KeyExchangeNames(X509ExtendedTrustManager checks) {
      this.checks = checks;
    }

    private static String jdkName(String keyExchange) {
      return keyExchange.equals("GENERIC") ? "UNKNOWN" : keyExchange;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine) throws CertificateException {
      checks.checkServerTrusted(chain, jdkName(keyExchange), engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange, Socket socket) throws CertificateException {
      checks.checkServerTrusted(chain, jdkName(keyExchange), socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange) throws CertificateException {
      checks.checkServerTrusted(chain, jdkName(keyExchange));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, SSLEngine engine) throws CertificateException {
      checks.checkClientTrusted(chain, keyType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, Socket socket) throws CertificateException {
      checks.checkClientTrusted(chain, keyType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType) throws CertificateException {
      checks.checkClientTrusted(chain, keyType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return checks.getAcceptedIssuers();
    }
  }
}

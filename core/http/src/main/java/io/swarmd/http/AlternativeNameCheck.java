package io.swarmd.http;

import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Requires a server's host among the subject alternative names of its certificate, as Go does. Java compares with the common
 * name if there is no DNS name, so the certificate of a user who is named like the server would pass.
 */
public final class AlternativeNameCheck extends X509ExtendedTrustManager {

  private static final Integer DNS_NAME = 2;

  private final X509ExtendedTrustManager trusted;

  /** @param trusted checks the chain, and compares the names */
  public AlternativeNameCheck(X509ExtendedTrustManager trusted) {
    this.trusted = trusted;
  }

  /** For an IP address, Java never uses the common name. */
  private static void requireDnsName(X509Certificate server, SSLSession session) throws CertificateException {
    String host = session.getPeerHost();
    if (host == null || isAddress(host)) {
      return;
    }
    Collection<List<?>> names = server.getSubjectAlternativeNames();
    if (names == null || names.stream().noneMatch(name -> DNS_NAME.equals(name.getFirst()))) {
      throw new CertificateException("a common name is not enough: issue the certificate with subjectAltName=DNS:" + host);
    }
  }

  private static boolean isAddress(String host) {
    try {
      InetAddress.ofLiteral(host);
      return true;
    } catch (IllegalArgumentException name) {
      return false;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
    trusted.checkServerTrusted(chain, type, socket);
    requireDnsName(chain[0], ((SSLSocket) socket).getHandshakeSession());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
    trusted.checkServerTrusted(chain, type, engine);
    requireDnsName(chain[0], engine.getHandshakeSession());
  }

  /** Without a connection there is no host to compare with. */
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trusted.checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
    trusted.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
    trusted.checkClientTrusted(chain, type, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trusted.checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trusted.getAcceptedIssuers();
  }
}

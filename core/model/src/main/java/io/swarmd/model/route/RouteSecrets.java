package io.swarmd.model.route;

import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.certificate.KeyText;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/**
 * Reads the secret of {@code cert=}. The message of an {@link IllegalArgumentException} continues a sentence
 * that begins with the secret's name, and has nothing of its content. Pure.
 */
public final class RouteSecrets {

  /** HAProxy takes a command with its payload in one buffer of 32 KiB. */
  private static final int MAX_PEM_BYTES = 24 << 10;

  private RouteSecrets() {}

  /** The certificates and then the key, without other text. */
  public static String pem(byte[] data) {
    byte[] chain = CertificateText.extract(data);
    if (chain.length == 0) {
      throw new IllegalArgumentException("holds no certificate in PEM form: it needs the certificates and the key");
    }
    String pem = new String(chain, StandardCharsets.US_ASCII) + new String(KeyText.require(data), StandardCharsets.US_ASCII);
    if (pem.length() > MAX_PEM_BYTES) {
      throw new IllegalArgumentException("has more than 24 KiB of certificates: give only the host's and its chain");
    }
    return pem;
  }

  /** The first certificate of a PEM text. */
  public static X509Certificate leaf(byte[] data) {
    try {
      return (X509Certificate) CertificateFactory.getInstance("X.509")
          .generateCertificate(new ByteArrayInputStream(CertificateText.extract(data)));
    } catch (CertificateException malformed) {
      throw new IllegalArgumentException("holds no certificate in PEM form", malformed);
    }
  }
}

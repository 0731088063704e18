package io.swarmd.model.route;

import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.certificate.KeyText;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.text.SavedText;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/**
 * Reads the secrets of {@code cert=} and {@code users=}. The message of an {@link IllegalArgumentException} continues a sentence
 * that begins with the secret's name, and has nothing of its content. Pure.
 */
public final class RouteSecrets {

  private static final int MAX_USERS = 1000;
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

  /** For each line {@code name:password}, the digest of the header that a client sends for it. Never empty. */
  public static List<String> logins(byte[] data) {
    List<String> logins = new ArrayList<>();
    List<String> lines = SavedText.of(data).lines().map(String::strip).toList();
    for (int at = 0; at < lines.size(); at++) {
      String line = lines.get(at);
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      if (!line.matches("[^:]+:.+")) {
        throw new IllegalArgumentException("is not name:password in line " + (at + 1));
      }
      if (line.matches("[^:]+:(\\$(apr1|2[aby]?|[156])\\$|\\{SHA}).*")) {
        throw new IllegalArgumentException("has an htpasswd hash in line " + (at + 1) + ": use the plain password");
      }
      logins.add(Sha256.hex("Basic " + Base64.getEncoder().encodeToString(line.getBytes(StandardCharsets.UTF_8)))
          .toUpperCase(Locale.ROOT));
    }
    if (logins.isEmpty() || logins.size() > MAX_USERS) {
      throw new IllegalArgumentException("needs 1 to " + MAX_USERS + " lines name:password, and has " + logins.size());
    }
    return List.copyOf(logins);
  }
}

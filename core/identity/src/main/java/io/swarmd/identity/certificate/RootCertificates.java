package io.swarmd.identity.certificate;

import io.swarmd.identity.IdentityException;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.digest.Sha256;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/**
 * The roots a node trusts: usually one, several while a cluster rotates its root. The bytes of the bundle are kept as received,
 * because join tokens contain their digest; only content other than certificates is removed.
 */
public final class RootCertificates {

  private final byte[] bundle;
  private final List<X509Certificate> certificates;

  private RootCertificates(byte[] bundle, List<X509Certificate> certificates) {
    this.bundle = bundle;
    this.certificates = certificates;
  }

  /**
   * Parses a PEM bundle of self-signed certificates.
   *
   * @throws IdentityException when it is empty, or a certificate is not valid now, not self-signed or too weak
   */
  public static RootCertificates parse(byte[] bundle, Instant now) {
    byte[] held = CertificateText.publicPart(bundle);
    List<X509Certificate> certificates = CertificateChain.parse(held);
    if (certificates.isEmpty()) {
      throw new IdentityException("no valid root CA certificates found");
    }
    certificates.forEach(certificate -> verify(certificate, now));
    return new RootCertificates(held.clone(), List.copyOf(certificates));
  }

  private static void verify(X509Certificate certificate, Instant now) {
    AuthorityStrength.require(certificate);
    CertificateChain.verify(List.of(certificate), List.of(certificate), now);
  }

  public boolean isAnyValidAt(Instant now) {
    return certificates.stream().anyMatch(root -> CertificateChain.isValidAt(root, now));
  }

  /** The PEM text. */
  public byte[] bundle() {
    return bundle.clone();
  }

  public List<X509Certificate> certificates() {
    return certificates;
  }

  /** The SHA-256 of the bundle, as 64 hexadecimal digits. */
  public String digestHex() {
    return digestHex(bundle);
  }

  /** The digest in the form stored in the cluster object: {@code sha256:} and the digits. */
  public String digest() {
    return "sha256:" + digestHex();
  }

  /** The SHA-256 of an unparsed bundle. */
  public static String digestHex(byte[] bundle) {
    return Sha256.hex(bundle);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RootCertificates roots && Arrays.equals(bundle, roots.bundle);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bundle);
  }

  @Override
  public String toString() {
    return digest();
  }
}

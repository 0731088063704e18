package io.swarmd.ca;

import com.google.protobuf.ByteString;
import io.swarmd.api.RootCA;
import io.swarmd.api.RootRotation;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.RootCertificates;
import java.time.Instant;

/**
 * The root that a cluster currently signs with. During a root rotation this is the next root, together with its copy that the old
 * root has cross-signed: nodes trust the old root until all of them have certificates of the next one (identity sheet, 10.2).
 *
 * @param trusted the roots that nodes trust
 * @param certificate the root that signs
 * @param key its key; empty when only external authorities have it
 * @param intermediates sent with each certificate; empty outside of a rotation
 */
public record SigningRoot(ByteString trusted, ByteString certificate, ByteString key, ByteString intermediates) {

  public static SigningRoot of(RootCA root) {
    if (!root.hasRootRotation()) {
      return new SigningRoot(root.getCaCert(), root.getCaCert(), root.getCaKey(), ByteString.EMPTY);
    }
    RootRotation rotation = root.getRootRotation();
    return new SigningRoot(
        root.getCaCert(), rotation.getCaCert(), rotation.getCaKey(), rotation.getCrossSignedCaCert());
  }

  public boolean hasKey() {
    return !key.isEmpty();
  }

  /**
   * The authority that signs with the key.
   *
   * @throws IdentityException when the stored values do not match, or are not valid now
   */
  public CertificateAuthority authority(Instant now) {
    RootCertificates roots = RootCertificates.parse(trusted.toByteArray(), now);
    return intermediates.isEmpty() ? CertificateAuthority.of(roots, key.toByteArray())
        : CertificateAuthority.of(
            roots, certificate.toByteArray(), key.toByteArray(), intermediates.toByteArray(), now);
  }

  @Override
  public String toString() {
    return "signing root " + RootCertificates.digestHex(certificate.toByteArray());
  }
}

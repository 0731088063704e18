package io.swarmd.identity.join;

import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.tls.NodeIdentity;
import java.time.Instant;
import java.util.Arrays;

/** The roots a node trusts, on disk and in use, as received from its cluster (identity sheet, 9.10). */
public record TrustedRoots(NodeIdentity identity, CertificateFiles files) {

  /**
   * Stores and uses a bundle; does nothing when it is already in use.
   *
   * @throws io.swarmd.identity.IdentityException when it is malformed, or does not verify this node's certificate
   */
  public void adopt(byte[] bundle, Instant now) {
    NodeCredentials current = identity.current();
    if (Arrays.equals(bundle, current.roots().bundle())) {
      return;
    }
    RootCertificates received = RootCertificates.parse(bundle, now);
    if (received.equals(current.roots())) {
      return;
    }
    NodeCredentials trusting = current.withRoots(received, now);
    files.writeRoots(trusting.roots());
    identity.replace(trusting);
  }
}

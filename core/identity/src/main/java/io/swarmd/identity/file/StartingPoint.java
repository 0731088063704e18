package io.swarmd.identity.file;

import io.swarmd.identity.certificate.Expiry;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import java.time.Instant;
import java.util.Optional;

/** How a node starts, depending on its directory and on whether it was asked to join (identity sheet, section 2). */
public sealed interface StartingPoint {

  /** The node has credentials; an address or token for joining is ignored. */
  record Known(NodeCredentials credentials) implements StartingPoint {}

  /** The node requests a certificate from a cluster; roots that are already here are not downloaded. */
  record Joining(Optional<RootCertificates> roots) implements StartingPoint {}

  /** The node creates a new cluster with a new root. */
  record NewCluster() implements StartingPoint {}

  /**
   * Checks the directory.
   *
   * @param joining whether an address to join was given
   * @param expiry whether a certificate outside its validity is accepted
   * @throws io.swarmd.identity.IdentityException when the files there cannot be used
   */
  static StartingPoint of(CertificateFiles files, boolean joining, Expiry expiry, Instant now) {
    boolean isMember = DirectoryState.of(files).isMemberOrThrow();
    Optional<RootCertificates> roots = files.readRoots(now);
    if (isMember) {
      return new Known(files.readNode(roots.get(), now, expiry));
    }
    return joining ? new Joining(roots) : new NewCluster();
  }
}

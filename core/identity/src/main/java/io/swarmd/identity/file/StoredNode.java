package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.CertificateSubject;
import io.swarmd.identity.lock.LockedException;
import java.nio.file.Path;
import java.util.Optional;

/** Information about a node from its files, whether it runs or not. */
public record StoredNode(CertificateFiles files) {

  /** The node of a state directory, which another process may have locked. */
  public static StoredNode in(Path stateDirectory) {
    return new StoredNode(new CertificateFiles(stateDirectory.resolve(StateDirectory.CERTIFICATES)));
  }

  public boolean exists() {
    return files.hasNode();
  }

  /** Whether its key is encrypted and the given unlock key is missing or wrong. */
  public boolean isLocked() {
    try {
      files.readKey();
      return false;
    } catch (LockedException locked) {
      return true;
    } catch (IdentityException unreadable) {
      return false;
    }
  }

  /** Whether it has a manager's certificate, even an expired one; false without one. */
  public boolean isManager() {
    return subject().flatMap(own -> Role.among(own.units())).filter(Role.MANAGER::equals).isPresent();
  }

  /** The id in its certificate, even an expired one; empty without one. */
  public String id() {
    return subject().map(CertificateSubject::commonName).orElse("");
  }

  private Optional<CertificateSubject> subject() {
    try {
      return files.certificateText().flatMap(text -> CertificateChain.parse(text).stream().findFirst())
          .map(CertificateSubject::of);
    } catch (IdentityException unreadable) {
      return Optional.empty();
    }
  }
}

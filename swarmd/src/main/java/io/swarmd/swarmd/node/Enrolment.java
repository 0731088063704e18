package io.swarmd.swarmd.node;

import io.swarmd.api.NodeSpec;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.Expiry;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.file.DirectoryState;
import io.swarmd.identity.file.StartingPoint;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.join.JoinClient;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.id.ObjectId;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.manager.ManagerData;
import io.swarmd.swarmd.release.ReleaseCheck;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node gets its credentials: from its state directory, from the cluster it joins, or by creating a new cluster (identity
 * sheet, section 15).
 *
 * @param controlSocket must be free before a cluster is created
 * @param external whether an external authority signs the certificates of a new cluster
 * @param locked whether a new cluster encrypts its managers' keys from the beginning
 */
record Enrolment(Environment environment, EventLoop loop, StateDirectory directory, KnownManagers managers,
    Path controlSocket, boolean external, boolean locked) {

  private static final Logger log = LoggerFactory.getLogger(Enrolment.class);
  /** This program is younger, so an earlier time comes from a clock that was never set. */
  private static final Instant EARLIEST_TIME = Instant.parse("2025-01-01T00:00:00Z");

  /**
   * The credentials; they are on disk when this returns. Waits until the cluster answers.
   *
   * @throws io.swarmd.identity.IdentityException or a completion exception of one, in one line
   */
  NodeCredentials credentials(String joinAddress, String joinToken, NodeSpec.Availability availability) {
    CertificateFiles files = directory.certificates();
    if (!DirectoryState.hasRun(directory.path())) {
      files.takeRoots();
    }
    // A certificate outside its validity is renewed while the node runs, unless an operator has provided it for a new swarm.
    Expiry expiry = external && isUnused() ? Expiry.REFUSED : Expiry.ALLOWED;
    return switch (StartingPoint.of(files, !joinAddress.isEmpty(), expiry, environment.now())) {
      case StartingPoint.Known known -> {
        if (external && locked) {
          lockFirst(files, known.credentials());
        }
        yield known.credentials();
      }
      case StartingPoint.Joining joining -> {
        requireSetClock();
        yield join(joinAddress, joinToken, files, joining.roots(), availability);
      }
      case StartingPoint.NewCluster founding -> {
        refuseToken(joinToken);
        requireSetClock();
        directory.keepFormerBackups();
        yield createCluster(files);
      }
    };
  }

  private void requireSetClock() {
    if (environment.now().isBefore(EARLIEST_TIME)) {
      throw new IdentityException("this machine's clock is wrong, it shows " + environment.now().truncatedTo(ChronoUnit.SECONDS)
          + ": set it before you create or join a swarm");
    }
  }

  /** Whether this node has never been in a cluster, even if an operator has put certificates here. */
  private boolean isUnused() {
    return managers.all().isEmpty() && !ManagerData.in(directory).holdsMember();
  }

  /** A user who gives a token wants to join, and would not expect a new cluster with one node. */
  private static void refuseToken(String token) {
    if (!token.isEmpty()) {
      throw new InvalidOption("--join-token without --join-addr: give the address of a manager of the swarm to join, "
          + "or leave the token out to start a new swarm");
    }
  }

  /** When an operator provides the first manager's certificate, its key is locked before the cluster is created. */
  private void lockFirst(CertificateFiles files, NodeCredentials self) {
    if (self.role() == Role.MANAGER && isUnused() && files.readKey().lock().isEmpty()) {
      KeyLock lock = new KeyLock(Optional.of(UnlockKey.generate(new SecureRandom())), 0);
      files.beginFounding();
      files.updateKey(clear -> clear.withLock(lock));
      logLocked();
    }
  }

  private static void logLocked() {
    log.info("this manager's keys are locked: run 'swarmctl cluster unlock-key default' and store the unlock key elsewhere, as "
        + "no manager can restart without it");
  }

  /**
   * The external authority signs only for managers, so the first manager cannot request its certificate there
   * (docs/operate/external-ca.md).
   */
  private void refuseExternal() {
    if (external) {
      throw new InvalidOption("--external-ca: the first manager needs a certificate of that CA to begin with: put the "
          + "CA's root into " + directory.path().resolve("certificates") + "/swarm-root-ca.crt, and the certificate and "
          + "key of a manager into swarm-node.crt and swarm-node.key beside it");
    }
  }

  private NodeCredentials join(
      String address, String token, CertificateFiles files, Optional<RootCertificates> roots,
      NodeSpec.Availability availability) {
    log.info("joining the cluster of {}", address);
    NodeCredentials joined = Waiting.await(new JoinClient(environment, loop, managers, files).join(roots, token, availability,
        trusted -> new ReleaseCheck(trusted, ReleaseCheck.FIRST_TIMEOUT).require(List.of(address))
            .thenRunAsync(directory::keepFormerBackups, loop)));
    // The managers send their list later; a node that ends before must find them again by itself.
    new RememberedManagers(directory.path()).save(managers.all());
    return joined;
  }

  /**
   * Deletes what is left of an interrupted cluster creation if the unlock key was never shown to anybody: neither the key nor the
   * data could ever be decrypted. The new CA is kept for the next try.
   */
  static void clearUnfinished(StateDirectory directory) {
    CertificateFiles files = directory.certificates();
    if (!files.isFounding() || !files.hasNode()) {
      return;
    }
    try {
      files.readKey();
    } catch (LockedException locked) {
      log.warn("the creation of a cluster was interrupted before its unlock key was shown: it starts over");
      ManagerData.in(directory).eraseLog();
      files.deleteNode();
    }
  }

  /** The CA's key stays on disk until the cluster object has it, so a crash in between loses nothing. */
  private NodeCredentials createCluster(CertificateFiles files) {
    ControlSocket.prepare(controlSocket);
    Instant now = environment.now();
    SecureRandom random = new SecureRandom();
    Optional<RootCertificates> left = files.readRoots(now);
    CertificateAuthority authority = left.flatMap(files::readAuthority).orElseGet(() -> {
      refuseExternal();
      CertificateAuthority created = CertificateAuthority.create(now);
      files.writeAuthorityKey(created);
      files.writeRoots(created.roots());
      return created;
    });
    NodeSubject subject = new NodeSubject(ObjectId.next(random), Role.MANAGER, ObjectId.next(random));
    NodeCredentials credentials =
        NodeCredentials.issue(authority, subject, CertificateAuthority.DEFAULT_EXPIRY, now);
    if (locked) {
      files.beginFounding();
    }
    files.writeManager(credentials, new KeyLock(
        locked ? Optional.of(UnlockKey.generate(random)) : Optional.empty(), 0));
    if (locked) {
      logLocked();
    }
    log.info("created cluster {} as its first manager, node {}", subject.clusterId(), subject.nodeId());
    return credentials;
  }
}

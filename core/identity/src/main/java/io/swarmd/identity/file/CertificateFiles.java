package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.Expiry;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.OutsideValidityException;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.model.certificate.CertificateText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The directory {@code certificates/}: the roots, the node's certificate and its key. Used by one process at a time; thread-safe.
 * Failures to read or write are {@link IdentityException}s that name the path.
 */
public final class CertificateFiles {

  private final Path directory;
  private final Path root;
  private final Path rootKey;
  private final Path certificate;
  private final Path pendingCertificate;
  private final Path key;
  private final Path founding;
  private Optional<UnlockKey> lock = Optional.empty();
  /** The key of the last pending certificate that this process wrote. */
  private Optional<PrivateKey> pendingKey = Optional.empty();

  public CertificateFiles(Path directory) {
    this.directory = directory;
    root = directory.resolve("swarm-root-ca.crt");
    rootKey = directory.resolve("swarm-root-ca.key");
    certificate = directory.resolve("swarm-node.crt");
    pendingCertificate = directory.resolve(".swarm-node.crt");
    key = directory.resolve("swarm-node.key");
    founding = directory.resolve("founding");
  }

  /** The unlock key to use if the node's key is encrypted. */
  public synchronized void unlockWith(UnlockKey key) {
    lock = Optional.of(key);
  }

  /** The roots on disk; empty when there is no file. */
  public synchronized Optional<RootCertificates> readRoots(Instant now) {
    return read(root).map(text -> parsed(root, () -> RootCertificates.parse(text, now)));
  }

  /**
   * Accepts roots that an operator has put here for a new cluster, which sends them to all its nodes. Does nothing without a
   * file.
   *
   * @throws IdentityException when the file contains anything but certificates
   */
  public synchronized void takeRoots() {
    read(root).ifPresent(text -> {
      try {
        replaceRoots(text, CertificateText.require(text));
      } catch (IllegalArgumentException refused) {
        throw new IdentityException(root + " " + refused.getMessage(), refused);
      }
    });
  }

  /**
   * Removes everything except certificates from the roots' file, which everybody on the machine may read.
   *
   * @return whether it contained a private key
   */
  public synchronized boolean clearRoots() {
    return read(root).filter(text -> {
      replaceRoots(text, CertificateText.publicPart(text));
      return CertificateText.containsKey(text);
    }).isPresent();
  }

  /** A file without any certificate stays unchanged, so that {@link #readRoots} refuses it. */
  private void replaceRoots(byte[] before, byte[] after) {
    if (after.length > 0 && !Arrays.equals(before, after)) {
      write(root, after, DurableFile.PUBLIC);
    }
  }

  public synchronized void writeRoots(RootCertificates roots) {
    write(root, roots.bundle(), DurableFile.PUBLIC);
  }

  /** The authority whose key was put here by an operator or by an interrupted cluster creation; empty without a key file. */
  public synchronized Optional<CertificateAuthority> readAuthority(RootCertificates roots) {
    return read(rootKey).map(text -> parsed(rootKey, () -> CertificateAuthority.of(roots, text)));
  }

  /**
   * Stores the authority's key until the cluster object has it, so that a crash in between loses nothing; see {@link
   * #endFounding}.
   */
  public synchronized void writeAuthorityKey(CertificateAuthority authority) {
    write(rootKey, authority.keyPem(), DurableFile.PRIVATE);
  }

  /** Records that a cluster is being created whose unlock key nobody can know before its cluster object exists. */
  public synchronized void beginFounding() {
    write(founding, new byte[0], DurableFile.PRIVATE);
  }

  /** Deletes what the cluster object now has: the authority's key and the record of the creation. */
  public synchronized void endFounding() {
    delete(founding);
    delete(rootKey);
  }

  /** Whether a cluster with locked keys was being created here, and its cluster object may not exist yet. */
  public synchronized boolean isFounding() {
    return Files.exists(founding);
  }

  public Path certificatePath() {
    return certificate;
  }

  /** Deletes the node's key and certificate; keeps the authority. */
  public synchronized void deleteNode() {
    delete(key);
    delete(certificate);
    delete(pendingCertificate);
  }

  /** Whether certificate and key both exist, whatever their content. */
  public synchronized boolean hasNode() {
    return (Files.exists(certificate) || Files.exists(pendingCertificate)) && Files.exists(key);
  }

  /** The node's key or certificate, if that file is missing. */
  public synchronized Optional<Path> missingNodeFile() {
    return hasNode() ? Optional.empty() : Optional.of(Files.exists(key) ? certificate : key);
  }

  Path stateDirectory() {
    return directory.toAbsolutePath().getParent();
  }

  boolean hasRoots() {
    return Files.exists(root) || Files.exists(rootKey);
  }

  /** The files that show a node's identity. A pending certificate alone is the start of an interrupted join. */
  Stream<Path> nodeFiles() {
    return Stream.of(certificate, key);
  }

  /** Says which file of a member is missing; empty when all exist. */
  Optional<String> missingFile() {
    if (hasNode()) {
      return Files.exists(root) ? Optional.empty() : Optional.of(root + " is missing (all nodes have the same file)");
    }
    return missingNodeFile().map(file -> (Files.exists(directory) ? file : directory) + " is missing");
  }

  /** The end of a message about a missing or damaged file. */
  String remedy() {
    return "; restore it from a copy. Or stop swarmd, erase this node with 'swarmd leave --force -d "
        + stateDirectory() + "' and join again. If it was the only manager, rename that directory instead, and use --restore";
  }

  /** The raw content of the node's certificate file; empty without a file. */
  synchronized Optional<byte[]> certificateText() {
    return read(certificate);
  }

  /**
   * The node's certificate and key. If a crash interrupted writing a certificate, the new one is used if it matches the key.
   *
   * @throws LockedException when the key is encrypted
   * @throws IdentityException {@code error while loading TLS certificate in <path>: ...}
   */
  public NodeCredentials readNode(RootCertificates roots, Instant now) {
    return readNode(roots, now, Expiry.REFUSED);
  }

  /** As above, for a certificate that may be outside its validity. */
  public synchronized NodeCredentials readNode(RootCertificates roots, Instant now, Expiry expiry) {
    try {
      NodeCredentials read = credentials(certificate, roots, now, expiry);
      delete(pendingCertificate);
      return read;
    } catch (LockedException locked) {
      throw locked;
    } catch (IdentityException unusable) {
      return recover(roots, now, expiry, unusable);
    }
  }

  private NodeCredentials recover(RootCertificates roots, Instant now, Expiry expiry, IdentityException first) {
    if (Files.exists(pendingCertificate)) {
      try {
        NodeCredentials pending = credentials(pendingCertificate, roots, now, expiry);
        DurableFile.rename(pendingCertificate, certificate);
        return pending;
      } catch (IdentityException unusable) {
        delete(pendingCertificate);
      } catch (IOException failed) {
        throw failure("write", certificate, failed);
      }
    }
    throw new IdentityException(
        "error while loading TLS certificate in " + certificate + ": " + first.getMessage() + remedy(first), first);
  }

  private String remedy(IdentityException unusable) {
    return unusable instanceof OutsideValidityException
        ? "; this machine's clock is probably wrong: set it, and keep the state directory as it is" : remedy();
  }

  private NodeCredentials credentials(Path from, RootCertificates roots, Instant now, Expiry expiry) {
    KeyFile keyFile;
    try {
      keyFile = readKey();
    } catch (LockedException locked) {
      throw locked;
    } catch (IdentityException damaged) {
      throw new IdentityException("cannot use its key " + key + ": " + damaged.getMessage(), damaged);
    }
    byte[] chain = read(from).orElseThrow(() -> new IdentityException("the file does not exist"));
    return NodeCredentials.verified(chain, keyFile.key(), roots, now, expiry);
  }

  /**
   * The node's key file with its headers.
   *
   * @throws LockedException when it is encrypted and the unlock key is missing or wrong
   */
  public synchronized KeyFile readKey() {
    return KeyFile.parse(read(key).orElseThrow(() -> new IdentityException(key + " does not exist")), lock);
  }

  /**
   * Replaces certificate and key together. A manager's key file keeps its headers; a worker has no secrets there and stores its
   * key unencrypted (identity sheet, 5.3).
   *
   * @throws IdentityException also when a manager's key file cannot be read, because its headers and lock would be lost
   */
  public synchronized void writeNode(NodeCredentials credentials) {
    writeNode(credentials, credentials.role() == Role.MANAGER && Files.exists(key)
        ? readKey().withKey(credentials.key()) : KeyFile.clear(credentials.key()));
  }

  /** Replaces certificate and key together for a node that becomes a manager. */
  public synchronized void writeManager(NodeCredentials credentials, KeyLock asOfNow) {
    writeNode(credentials, KeyFile.clear(credentials.key()).withLock(asOfNow));
    lock = asOfNow.key();
  }

  private void writeNode(NodeCredentials credentials, KeyFile keyFile) {
    // After a failed write, the pending certificate may be the only one for the key on disk.
    if (pendingKey.isPresent() && Files.exists(pendingCertificate) && Files.exists(key)
        && Arrays.equals(pendingKey.get().getEncoded(), readKey().key().getEncoded())) {
      usePendingCertificate();
    }
    write(pendingCertificate, credentials.chainPem(), DurableFile.PUBLIC);
    pendingKey = Optional.of(keyFile.key());
    write(key, keyFile.encode(), DurableFile.PRIVATE);
    usePendingCertificate();
  }

  private void usePendingCertificate() {
    try {
      DurableFile.rename(pendingCertificate, certificate);
    } catch (IOException failed) {
      throw failure("write", certificate, failed);
    }
  }

  /**
   * Rewrites the key file to change its headers or lock; writes nothing when nothing changes.
   *
   * @return the file's current content
   */
  public synchronized KeyFile updateKey(UnaryOperator<KeyFile> change) {
    KeyFile before = readKey();
    KeyFile after = change.apply(before);
    if (after != before) {
      write(key, after.encode(), DurableFile.PRIVATE);
      lock = after.lock();
    }
    return after;
  }

  private Optional<byte[]> read(Path path) {
    try {
      return Optional.of(Files.readAllBytes(path));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    } catch (IOException failed) {
      throw failure("read", path, failed);
    }
  }

  private void write(Path path, byte[] content, String mode) {
    try {
      Files.createDirectories(directory);
      DurableFile.write(path, content, mode);
    } catch (IOException failed) {
      throw failure("write", path, failed);
    }
  }

  private static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException failed) {
      throw failure("delete", path, failed);
    }
  }

  private static IdentityException failure(String what, Path path, IOException cause) {
    return new IdentityException("cannot " + what + " " + path + ": " + FileFailure.of(cause), cause);
  }

  private <T> T parsed(Path path, Supplier<T> parse) {
    try {
      return parse.get();
    } catch (IdentityException malformed) {
      throw new IdentityException("error while loading " + path + ": " + malformed.getMessage() + remedy(malformed), malformed);
    }
  }
}

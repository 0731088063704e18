package io.swarmd.swarmd.manager;

import io.swarmd.agent.database.RocksLibrary;
import io.swarmd.api.Cluster;
import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupManifest;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.file.ImportMarker;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.UsedFlags;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.model.backup.RestoredRecords;
import io.swarmd.model.id.ObjectId;
import io.swarmd.raftstore.RaftSettings;
import io.swarmd.raftstore.RestoredLog;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.transport.PeerId;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.Table;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.migration.MigrationRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills an empty state directory for a manager whose cluster comes from elsewhere: cluster id, CA, tokens, services, networks and
 * secrets stay the same; the node and the Raft group, with one member, are new. The other nodes are treated as after {@code
 * --force-new-cluster}. With an external CA, the manager's certificate must already be there.
 *
 * @param address at which the manager will be reachable
 */
public record Restoration(ImportedCluster origin, String address) {

  private static final Logger log = LoggerFactory.getLogger(Restoration.class);
  private static final String CERTIFICATES = "certificates";
  /** The Docker API saves the requested addresses before the node starts. */
  private static final String ADDRESS_FILES = "engine-api.";

  /**
   * Reads the cluster, then fills the directory. After a crash nothing starts from it, and the call can be repeated.
   *
   * @throws InvalidOption with one line, when the directory is not empty or the cluster cannot be used; nothing is written then
   */
  public void into(StateDirectory directory, Instant now) {
    requireUnused(origin, directory.path());
    BackupContents contents = origin.read();
    Cluster cluster = contents.objects().stream().filter(stored -> stored.table() == Table.CLUSTER)
        .map(stored -> (Cluster) stored.object()).findFirst()
        .orElseThrow(() -> new InvalidOption(origin.flag() + ": " + origin + " holds no cluster"));
    SecureRandom random = new SecureRandom();
    NodeCredentials self = credentials(directory, cluster, random, now);
    ImportMarker marker = new ImportMarker(directory.path());
    boolean hasCertificates = directory.certificates().hasNode();
    try {
      marker.create(hasCertificates);
      KeyRing ring = KeyRing.create();
      layOut(directory, contents, self, ring, random);
      CertificateFiles files = directory.certificates();
      files.writeRoots(self.roots());
      files.writeManager(self, KeyLock.of(cluster));
      ManagerData.in(directory).keyRing().save(ring);
    } catch (RuntimeException failure) {
      // Remaining files would block the next try.
      marker.rollBack();
      if (!hasCertificates) {
        directory.erase();
      }
      throw failure;
    }
    marker.delete();
    new UsedFlags(directory.path()).confirm();
    BackupManifest manifest = contents.manifest();
    log.info("restored cluster {} as of {} from {}: {} objects, version {}; this manager is node {}",
        cluster.getId(), Instant.ofEpochSecond(manifest.getTakenAt().getSeconds()), origin, manifest.getObjects(),
        manifest.getVersion(), self.nodeId());
  }

  /**
   * Refuses a directory that has a node's data; called before anything else is checked. Rolls back an interrupted import.
   *
   * @throws InvalidOption with one line
   */
  public static void requireUnused(ImportedCluster origin, Path directory) {
    new ImportMarker(directory).rollBack();
    refuseUsed(origin, directory, Restoration::isOfNode);
  }

  /** Whether a file must not be in the directory. Certificates may be, if the backup cannot provide them. */
  private static boolean isOfNode(String name) {
    return !Set.of("swarmd.lock", "backups", CERTIFICATES).contains(name) && !name.contains(ADDRESS_FILES)
        && !name.contains(UsedFlags.NAME);
  }

  private static void refuseUsed(ImportedCluster origin, Path directory, Predicate<String> used) {
    try (Stream<Path> files = Files.list(directory)) {
      if (files.map(file -> file.getFileName().toString()).anyMatch(used)) {
        throw new InvalidOption(origin.flag() + ": the state directory " + directory + " is not empty: leave the flag out to "
            + "start from what is there, or give an empty directory");
      }
    } catch (IOException unreadable) {
      throw new InvalidOption(origin.flag() + ": the state directory " + directory + " cannot be read: "
          + unreadable.getMessage());
    }
  }

  /** Issued with the CA's key if that is available; otherwise it must have been issued beforehand. */
  private NodeCredentials credentials(
      StateDirectory directory, Cluster cluster, SecureRandom random, Instant now) {
    byte[] authorityKey = cluster.getRootCa().getCaKey().toByteArray();
    RootCertificates roots = RootCertificates.parse(cluster.getRootCa().getCaCert().toByteArray(), now);
    if (authorityKey.length == 0) {
      return origin.credentials(roots, now).orElseGet(() -> prepared(directory, roots, cluster.getId(), now));
    }
    refuseUsed(origin, directory.path(), name -> isOfNode(name) || name.equals(CERTIFICATES));
    return NodeCredentials.issue(CertificateAuthority.of(roots, authorityKey),
        new NodeSubject(ObjectId.next(random), Role.MANAGER, cluster.getId()), CertificateAuthority.DEFAULT_EXPIRY, now);
  }

  private NodeCredentials prepared(StateDirectory directory, RootCertificates roots, String clusterId, Instant now) {
    String wanted = "put a manager certificate from that CA, with the organization " + clusterId + ", and its key "
        + "into swarm-node.crt and swarm-node.key in " + directory.path().resolve(CERTIFICATES);
    if (!directory.certificates().hasNode()) {
      throw new InvalidOption(origin.flag() + ": the cluster's certificates are signed by an external CA, whose key is not in "
          + origin + ": " + wanted);
    }
    NodeCredentials self = directory.certificates().readNode(roots, now);
    if (self.role() != Role.MANAGER || !self.organization().equals(clusterId)) {
      throw new InvalidOption(origin.flag() + ": the certificate in " + directory.path().resolve(CERTIFICATES) + " is of "
          + self + ": " + wanted);
    }
    return self;
  }

  private static Stored adjusted(Stored stored) {
    return switch (stored.object()) {
      case Resource resource -> new Stored(Table.RESOURCE, RestoredRecords.of(resource));
      case Extension extension -> new Stored(Table.EXTENSION, MigrationRecord.restored(extension));
      default -> stored;
    };
  }

  private void layOut(StateDirectory directory, BackupContents contents, NodeCredentials self, KeyRing ring,
      SecureRandom random) {
    PeerId peer = new PeerId(random.nextLong(1, Long.MAX_VALUE), self.nodeId());
    RaftSettings settings = RaftSettings.of(self.organization(), self.nodeId(), address, new RaftSettings.Start.Join());
    Path raft = ManagerData.in(directory).raft();
    RocksLibrary.load();
    try {
      new RestoredLog(settings, peer, ring).create(raft, contents.manifest().getVersion(),
          self.nodeId().getBytes(StandardCharsets.UTF_8), contents.objects().stream().map(Restoration::adjusted).toList());
    } catch (IOException failed) {
      throw new IdentityException(origin.flag() + ": cannot write " + raft + ": " + FailureMessage.of(failed), failed);
    }
  }
}

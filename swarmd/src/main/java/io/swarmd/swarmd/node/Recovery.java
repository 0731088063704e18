package io.swarmd.swarmd.node;

import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.ManagerListFile;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.KnownAddress;
import io.swarmd.swarmd.flags.ListenAddress;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.keys.SavedRestoreKey;
import io.swarmd.swarmd.manager.BackupOrigin;
import io.swarmd.swarmd.manager.ImportedCluster;
import io.swarmd.swarmd.manager.ManagerData;
import io.swarmd.swarmd.manager.Restoration;
import io.swarmd.swarmd.takeover.TakeOver;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a state directory for a cluster that lost its majority or its data (docs/operate/recovery.md), or that comes from
 * Docker Engines (docs/docker/move-from-docker.md).
 */
final class Recovery {

  private static final Logger log = LoggerFactory.getLogger(Recovery.class);

  private final Options options;
  private final StateDirectory directory;
  /** The cluster's origin; empty when no flag names one. */
  private final Optional<ReadOnce> origin;

  Recovery(Options options, StateDirectory directory) {
    this.options = options;
    this.directory = directory;
    this.origin = origin(options).map(ReadOnce::new);
  }

  private static Optional<ImportedCluster> origin(Options options) {
    return options.takeOver.isRequested() ? Optional.of(TakeOver.of(options))
        : options.recovery.backup().map(backup -> new BackupOrigin(backup.file(),
            backup.key().orElseGet(() -> SavedRestoreKey.of(backup.file(), options.unlockKey())), backup.isDrill(),
                backup.isOpen()));
  }

  /** Whether the directory is filled from a backup or a Docker Engine, which have their own checks of it. */
  boolean importsCluster() {
    return origin.isPresent();
  }

  /**
   * Makes a manager that was started without an address listen where the other nodes look for one: at an address of this machine
   * that was its own, or that of another manager before it.
   */
  void chooseAddress() {
    if (options.isAddressGiven()) {
      return;
    }
    origin.ifPresent(cluster -> Restoration.requireUnused(cluster, directory.path()));
    List<String> known = origin.map(ReadOnce::managers).orElseGet(this::formerAddresses);
    KnownAddress.firstLocal(known).ifPresent(options::useAddress);
  }

  /** This node's own former addresses as a manager. */
  private List<String> formerAddresses() {
    String nodeId = new StoredNode(directory.certificates()).id();
    return new ManagerListFile(directory.managerList()).read().stream()
        .filter(manager -> !nodeId.isEmpty() && manager.nodeId().equals(nodeId)).map(KnownManager::address).toList();
  }

  /**
   * Does nothing when no flag requests it.
   *
   * @param remote where the remote API listens, with the actual port
   * @throws InvalidOption when the directory lacks what the flags need
   */
  void prepare(HostAndPort remote, Instant now) {
    if (options.forcesNewCluster() && !ManagerData.in(directory).holdsMember()) {
      throw new InvalidOption("--force-new-cluster: there is no manager's data in " + directory.path()
          + ": specify the state directory of a surviving manager, or omit the flag to start a new swarm");
    }
    origin.ifPresent(cluster -> {
      String address = ListenAddress.advertised(HostAndPort.parse(options.listenRemoteApi), options.advertiseRemoteApi,
          remote.port()).toString();
      new Restoration(cluster, address).into(directory, now);
      List<String> before = cluster.managers();
      if (!before.isEmpty() && !before.contains(address)) {
        log.warn("the other nodes look for a manager at {}, and this one is at {}: start it with --listen-remote-api and one of "
            + "those addresses, or each of them with --join-addr {}", String.join(", ", before), address, address);
      }
    });
  }

  /** An imported cluster that is checked before it is used, but read from its file only once. */
  private static final class ReadOnce implements ImportedCluster {

    private final ImportedCluster origin;
    private Optional<BackupContents> contents = Optional.empty();

    ReadOnce(ImportedCluster origin) {
      this.origin = origin;
    }

    /** The addresses of its managers. */
    List<String> managers() {
      return read().manifest().getManagersList();
    }

    @Override
    public String flag() {
      return origin.flag();
    }

    @Override
    public BackupContents read() {
      contents = contents.or(() -> Optional.of(origin.read()));
      return contents.get();
    }

    @Override
    public Optional<NodeCredentials> credentials(RootCertificates roots, Instant now) {
      return origin.credentials(roots, now);
    }

    @Override
    public String toString() {
      return origin.toString();
    }
  }
}

package io.swarmd.swarmd.node;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.DirectoryState;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.migration.FileMigrator;
import io.swarmd.swarmd.release.LargerStepException;
import io.swarmd.swarmd.release.ReleaseCheck;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** The daemon's first step, before it changes any file: checks the release of the managers, then migrates the node's files. */
public final class NodeUpgrade {

  private NodeUpgrade() {}

  /**
   * Does nothing without a node. One that joins checks its manager then.
   *
   * @throws LargerStepException and has changed nothing
   */
  public static void prepare(Options options, Instant now) {
    if (!(DirectoryState.of(options.stateDirectory) instanceof DirectoryState.Member)) {
      return;
    }
    try (StateDirectory directory = StateDirectory.open(options.stateDirectory)) {
      FileMigrator files = new FileMigrator(directory);
      Set<String> managers = otherManagers(directory, options);
      if (!managers.isEmpty()) {
        roots(directory, now).ifPresent(roots -> Waiting.await(
            new ReleaseCheck(roots, files.isCurrent() ? ReleaseCheck.RESTART_TIMEOUT : ReleaseCheck.FIRST_TIMEOUT)
                .require(managers)));
      }
      files.migrate(options);
    }
  }

  private static Set<String> otherManagers(StateDirectory directory, Options options) {
    Set<String> addresses = new LinkedHashSet<>();
    if (options.forcesNewCluster()) {
      return addresses;
    }
    String self = new StoredNode(directory.certificates()).id();
    for (KnownManager manager : new RememberedManagers(directory.path()).peek()) {
      if (!manager.nodeId().equals(self)) {
        addresses.add(manager.address());
      }
    }
    if (!options.joinAddress.isEmpty()) {
      addresses.add(options.joinAddress);
    }
    return addresses;
  }

  /** The node's start reports a damaged file or a wrong clock. */
  private static Optional<RootCertificates> roots(StateDirectory directory, Instant now) {
    try {
      return directory.certificates().readRoots(now);
    } catch (IdentityException unusable) {
      return Optional.empty();
    }
  }
}

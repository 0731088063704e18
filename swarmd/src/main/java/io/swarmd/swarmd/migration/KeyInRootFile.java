package io.swarmd.swarmd.migration;

import io.swarmd.identity.file.StateDirectory;
import io.swarmd.swarmd.flags.Options;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes everything but certificates from the roots' file, to which 0.1 wrote whatever it received. */
final class KeyInRootFile implements FileMigration {

  private static final Logger log = LoggerFactory.getLogger(KeyInRootFile.class);

  @Override
  public String name() {
    return "key-in-root-file";
  }

  @Override
  public void migrate(StateDirectory directory, Options options) {
    if (directory.certificates().clearRoots()) {
      log.warn("a private key was among the root certificates in {}, readable by all users of this machine: it has been "
          + "removed; rotate the swarm's root CA", directory.path().resolve("certificates"));
    }
  }
}

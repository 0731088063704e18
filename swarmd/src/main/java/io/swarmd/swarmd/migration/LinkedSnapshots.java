package io.swarmd.swarmd.migration;

import io.swarmd.identity.file.StateDirectory;
import io.swarmd.raftstore.state.FileTrees;
import io.swarmd.raftstore.state.Snapshots;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a manager's snapshots files of their own. Before 0.6 they were hard links to the database, and shared its damage. */
final class LinkedSnapshots implements FileMigration {

  private static final Logger log = LoggerFactory.getLogger(LinkedSnapshots.class);

  @Override
  public String name() {
    return "linked-snapshots";
  }

  @Override
  public void migrate(StateDirectory directory, Options options) {
    try {
      for (Path group : FileTrees.children(directory.path().resolve("raft").resolve("log"))) {
        new Snapshots(group.resolve("sm")).replaceLinks();
      }
    } catch (IOException fullOrDamaged) {
      // Linked files can be read, and the store repairs damaged ones, so the node must start.
      log.warn("the snapshots share files with the database until they are replaced: {}", fullOrDamaged.getMessage());
    }
  }
}

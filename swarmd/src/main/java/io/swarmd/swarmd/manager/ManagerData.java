package io.swarmd.swarmd.manager;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.raftstore.sealing.StoredKeyRing;
import io.swarmd.raftstore.state.FileTrees;
import io.swarmd.swarmd.failure.FailureMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data that only a manager has in the state directory; deleted when the node is demoted.
 *
 * @param keyRing the keys that decrypt the rest
 */
public record ManagerData(Path directory, StoredKeyRing keyRing) {

  private static final Logger log = LoggerFactory.getLogger(ManagerData.class);

  public static ManagerData in(StateDirectory directory) {
    return new ManagerData(directory.path(), new StoredKeyRing(directory.certificates()));
  }

  /** The replicated log and the state built from it. */
  Path raft() {
    return directory.resolve("raft");
  }

  /** Inside {@link #raft}, so that it is deleted with the log, also by earlier releases. */
  Path history() {
    return raft().resolve("history");
  }

  /** Whether there is data of a Raft member; the files of a joining node that was never added do not count. */
  public boolean holdsMember() {
    return Files.exists(raft().resolve("member")) || Files.exists(raft().resolve("log"));
  }

  /**
   * Deletes all of it; the certificates and the agent's tasks stay. The log is removed in one step, because a manager could never
   * start again with half a log, and before the keys that decrypt it.
   */
  void erase() {
    eraseLog();
    keyRing.erase();
  }

  /** As above, for data with locked keys, which are kept as they are. */
  public void eraseLog() {
    Path leaving = directory.resolve("raft-removed");
    try {
      FileTrees.delete(leaving);
      if (Files.exists(raft())) {
        log.info("removing the manager's data in {}", raft());
        Files.move(raft(), leaving, StandardCopyOption.ATOMIC_MOVE);
        FileTrees.delete(leaving);
      }
    } catch (IOException failed) {
      throw new IdentityException("cannot remove the manager's data in " + raft() + ": " + FailureMessage.of(failed),
          failed);
    }
  }
}

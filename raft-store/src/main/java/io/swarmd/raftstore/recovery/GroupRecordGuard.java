package io.swarmd.raftstore.recovery;

import io.swarmd.raftstore.state.WriteFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each of Ratis' writes of the group's members. Ratis ignores a failure, which leaves the file outdated or empty. A second
 * link keeps the last good content, because a full disk could not write that again. Thread-safe.
 */
public final class GroupRecordGuard {
  private static final Logger log = LoggerFactory.getLogger(GroupRecordGuard.class);

  private final Path current;
  private final GroupRecord members;
  private final Path link;
  private boolean isLinked;

  /** @param current the group's {@code current} directory, after it was inspected */
  public GroupRecordGuard(Path current) {
    this.current = current;
    this.members = new GroupRecord(current);
    this.link = current.resolveSibling("members-link");
    link();
  }

  /**
   * Call after Ratis has tried to write the entry.
   *
   * @throws IOException if it cannot be written; the file then has its earlier content
   */
  public synchronized void confirm(LogEntryProto entry) throws IOException {
    if (!members.readIfIntact().map(entry::equals).orElse(false)) {
      try {
        if (isLinked) {
          isLinked = false;
          Files.move(link, members.file(), StandardCopyOption.ATOMIC_MOVE);
        }
        members.write(entry);
      } catch (IOException cause) {
        throw WriteFailure.of(current, "the list of Raft members", cause);
      }
    }
    link();
  }

  private synchronized void link() {
    isLinked = false;
    try {
      Files.deleteIfExists(link);
      if (Files.exists(members.file())) {
        Files.createLink(link, members.file());
        isLinked = true;
      }
    } catch (IOException | UnsupportedOperationException failure) {
      // The next start then takes the members from the log.
      log.debug("cannot link {}", members.file(), failure);
    }
  }
}

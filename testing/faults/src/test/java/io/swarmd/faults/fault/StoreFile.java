package io.swarmd.faults.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of files in a manager's state directory that its store consists of. */
public enum StoreFile {
  MEMBER("raft/member"),
  DURABLE_MARK("raft/durable"),
  TERM_AND_VOTE("raft/log/.*/raft-meta"),
  MEMBER_LIST("raft/log/.*/raft-meta\\.conf"),
  OPEN_SEGMENT("raft/log/.*/log_inprogress_\\d+"),
  CLOSED_SEGMENT("raft/log/.*/log_\\d+-\\d+"),
  STATE_TABLE("raft/state/.*\\.sst"),
  STATE_MANIFEST("raft/state/(CURRENT|MANIFEST-\\d+)"),
  SNAPSHOT_TABLE("raft/log/.*/sm/.*\\.sst"),
  SNAPSHOT_MANIFEST("raft/log/.*/sm/.*/(CURRENT|MANIFEST-\\d+)"),
  WHOLE_STORE("raft/.*");

  private final Pattern path;

  StoreFile(String path) {
    this.path = Pattern.compile(path);
  }

  /** The paths are relative to the directory. */
  List<Path> in(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).map(directory::relativize).filter(file -> path.matcher(file.toString()).matches())
          .sorted().toList();
    }
  }
}

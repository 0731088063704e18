package io.swarmd.raftstore.state;

import io.swarmd.loop.FailureCause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Builds the one-line message for a directory that cannot be written any more; distinguishes a full disk from other causes. */
public final class WriteFailure {

  private static final String NO_SPACE = "No space left on device";
  /** Java and RocksDB give the kernel's errors only as text. */
  private static final List<String> REFUSALS =
      List.of(NO_SPACE, "Disk quota exceeded", "Read-only file system", "Operation not permitted");

  private WriteFailure() {}

  /** The exception names what failed, the innermost cause, and what to do. */
  public static IOException of(Path directory, String what, Throwable cause) {
    String advice = isNoSpace(cause)
        ? "no space left on device: free disk space or inodes for this node to continue; acknowledged writes are kept"
        : rootText(cause);
    return new IOException(what + " in " + directory + " cannot be written: " + advice, cause);
  }

  /** Whether the disk is full. */
  public static boolean isNoSpace(Throwable failure) {
    return FailureCause.chain(failure).anyMatch(cause -> String.valueOf(cause.getMessage()).contains(NO_SPACE));
  }

  /** Whether the disk is full or read-only, which says nothing about the files on it. */
  public static boolean isRefusedByDisk(Throwable failure) {
    return FailureCause.chain(failure).map(cause -> String.valueOf(cause.getMessage()))
        .anyMatch(message -> REFUSALS.stream().anyMatch(message::contains));
  }

  /** The innermost cause's message, in one line. */
  public static String rootText(Throwable failure) {
    Throwable root = FailureCause.chain(failure).toList().getLast();
    return String.join(" ", String.valueOf(root.getMessage()).split("\\s+"));
  }
}

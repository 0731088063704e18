package io.swarmd.agent.docker.data;

import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Adds up the files that restic is about to read, and makes it read again those that changed around the pre-upload. restic skips
 * a file whose times are as in the parent snapshot, but a write to a mapped page that is already dirty, or within the same clock
 * tick, changes no time.
 */
final class BackupScan extends SimpleFileVisitor<Path> {

  /** Linux writes a dirty page back after about 30 s. The next write to it sets the file's times. */
  private static final Duration WRITEBACK_MARGIN = Duration.ofMinutes(2);

  private final Optional<Instant> preUploadBegan;
  private final Cancellation cancellation;
  private long bytes;

  private BackupScan(Optional<Instant> preUploadBegan, Cancellation cancellation) {
    this.preUploadBegan = preUploadBegan;
    this.cancellation = cancellation;
  }

  /**
   * Returns the size of all files.
   *
   * @param preUploadBegan only if no task runs with the files
   */
  static long run(Path data, Optional<Instant> preUploadBegan, Cancellation cancellation) throws IOException {
    BackupScan scan = new BackupScan(preUploadBegan, cancellation);
    Files.walkFileTree(data, scan);
    return scan.bytes;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    cancellation.check();
    if (attributes.isRegularFile()) {
      bytes += attributes.size();
      Instant modified = attributes.lastModifiedTime().toInstant();
      if (preUploadBegan.filter(began -> modified.isAfter(began.minus(WRITEBACK_MARGIN))).isPresent()) {
        renewChangeTime(file);
      }
    }
    return FileVisitResult.CONTINUE;
  }

  private static void renewChangeTime(Path file) {
    try {
      Files.setAttribute(file, "unix:mode", Files.getAttribute(file, "unix:mode"), LinkOption.NOFOLLOW_LINKS);
    } catch (IOException appendOnlyOrImmutable) {
      // Any change to such a file shows in its size.
    }
  }

  /** A task may delete files meanwhile, and restic reports those that cannot be read. */
  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) {
    return FileVisitResult.CONTINUE;
  }
}

package io.swarmd.restic;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Remembers when each restic of a node ran, to recognize its locks after a crash. A run is an empty file {@code PID-START}, last
 * modified when the process was last seen. A record that cannot be written only makes its lock wait until it expires.
 */
record RunRecords(Path directory) {

  private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})");
  /** Longer than the time between two calls of {@link #seen}. */
  private static final Duration MARGIN = Duration.ofSeconds(30);
  /** The locks of such a run have expired. */
  private static final Duration RETENTION = Duration.ofHours(1);

  /** Notes that the process runs now. */
  void seen(long pid, Instant start) {
    File record = file(pid, start);
    if (!record.setLastModified(System.currentTimeMillis())) {
      create(record);
    }
  }

  private void create(File record) {
    long expired = Instant.now().minus(RETENTION).toEpochMilli();
    all().stream().filter(old -> old.lastModified() < expired).forEach(File::delete);
    try {
      Files.createDirectories(directory);
      Files.write(record.toPath(), new byte[0]);
    } catch (IOException unwritable) {
      // A full disk must not prevent a backup or a restore.
    }
  }

  /** For a run that has removed its lock. */
  void forget(long pid, Instant start) {
    var _ = file(pid, start).delete();
  }

  /** Whether a restic of this node had that pid at that time. */
  boolean ran(long pid, Instant time) {
    for (File record : all()) {
      Matcher name = NAME.matcher(record.getName());
      if (name.matches() && Long.parseLong(name.group(1)) == pid && time.toEpochMilli() >= Long.parseLong(name.group(2))
          && time.minus(MARGIN).toEpochMilli() <= record.lastModified()) {
        return true;
      }
    }
    return false;
  }

  private File file(long pid, Instant start) {
    return directory.resolve(pid + "-" + start.toEpochMilli()).toFile();
  }

  private List<File> all() {
    return List.of(Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]));
  }
}

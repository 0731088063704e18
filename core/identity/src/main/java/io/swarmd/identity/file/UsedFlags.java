package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The record of the daemon's one-time flags that have acted on a state directory, one on each line. It outlasts the node, as the
 * flags in a configuration file do. Failures are {@link IdentityException}s that name the path.
 */
public record UsedFlags(Path directory) {

  /** Also the start of the names of its temporary files. */
  public static final String NAME = "used-flags";

  public Path file() {
    return directory.resolve(NAME);
  }

  private Path pending() {
    return directory.resolve(NAME + ".pending");
  }

  public boolean exists() {
    return Files.exists(file()) || Files.exists(pending());
  }

  public List<String> read() {
    try {
      return Files.readAllLines(file());
    } catch (NoSuchFileException none) {
      return List.of();
    } catch (IOException failed) {
      throw new IdentityException("cannot read " + file() + ": " + FileFailure.of(failed), failed);
    }
  }

  /**
   * Notes the flags of a daemon that starts, and forgets those that it omits.
   *
   * @param given count as used after {@link #confirm}, so that a start which fails can be repeated
   */
  public void begin(List<String> given) {
    List<String> before = read();
    List<String> used = before.stream().filter(given::contains).toList();
    try {
      if (!used.equals(before)) {
        replace(file(), used);
      }
      replace(pending(), used.containsAll(given) ? List.of() : given);
    } catch (IOException failed) {
      throw unwritable(failed);
    }
  }

  /** The daemon's flags have acted. Does nothing if it has none, as for {@code docker swarm init --force-new-cluster}. */
  public void confirm() {
    try {
      if (Files.exists(pending())) {
        DurableFile.rename(pending(), file());
      }
    } catch (IOException failed) {
      throw unwritable(failed);
    }
  }

  private static void replace(Path file, List<String> lines) throws IOException {
    if (lines.isEmpty()) {
      Files.deleteIfExists(file);
    } else {
      DurableFile.write(file, (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
    }
  }

  private IdentityException unwritable(IOException cause) {
    return new IdentityException("cannot write " + file() + ": " + FileFailure.of(cause), cause);
  }
}

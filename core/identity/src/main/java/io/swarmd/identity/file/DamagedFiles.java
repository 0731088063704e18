package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory {@code damaged/}: files that a node has replaced. They are reported until an operator deletes them. */
public record DamagedFiles(Path stateDirectory) {

  private static final Logger log = LoggerFactory.getLogger(DamagedFiles.class);

  private Path directory() {
    return stateDirectory.resolve("damaged");
  }

  /** Moves a file or directory here, without replacing an earlier one. */
  public void setAside(Path file, String reason) {
    Path target = directory().resolve(file.getFileName());
    for (int number = 2; Files.exists(target); number++) {
      target = directory().resolve(file.getFileName() + "." + number);
    }
    try {
      Files.createDirectories(directory());
      DurableFile.rename(file, target);
    } catch (IOException failed) {
      throw new IdentityException(file + " is damaged, and cannot be moved to " + target + ": " + FileFailure.of(failed), failed);
    }
    log.warn("{} is damaged and was moved to {}; the node continues without it: {}", file, target, reason);
  }

  public List<String> names() {
    return Stream.ofNullable(directory().toFile().list()).flatMap(Arrays::stream).sorted().toList();
  }
}

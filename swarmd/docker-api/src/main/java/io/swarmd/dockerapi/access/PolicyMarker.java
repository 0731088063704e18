package io.swarmd.dockerapi.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that exists while the node's cluster has an access policy. Workers, and managers that start locked or without a leader,
 * know of the policy by this alone. It is empty, as a manager's data may have to be encrypted.
 */
public record PolicyMarker(Path stateDirectory) {

  private static final Logger log = LoggerFactory.getLogger(PolicyMarker.class);

  private Path file() {
    return stateDirectory.resolve("has-access-policy");
  }

  boolean exists() {
    return Files.exists(file());
  }

  public void set(boolean hasPolicy) {
    try {
      if (!hasPolicy) {
        Files.deleteIfExists(file());
      } else if (!exists()) {
        Files.write(file(), new byte[0]);
      }
    } catch (IOException failed) {
      log.warn("{} does not show whether the cluster has an access policy: {}", file(), failed.toString());
    }
  }
}

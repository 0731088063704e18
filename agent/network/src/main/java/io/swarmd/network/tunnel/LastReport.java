package io.swarmd.network.tunnel;

import io.swarmd.api.v1.TunnelReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last report of this node's tunnel, in a file. After a restart of the daemon, managers are told the same unreachable nodes
 * as before, so that relayed traffic is not interrupted.
 */
record LastReport(Path file) {

  private static final Logger log = LoggerFactory.getLogger(LastReport.class);

  /** Returns the unreachable nodes, if the interface is still the same. */
  Set<String> unreachable(PublicKey key) {
    try {
      TunnelReport last =
          Files.exists(file) ? TunnelReport.parseFrom(Files.readAllBytes(file)) : TunnelReport.getDefaultInstance();
      return last.getPublicKey().equals(key.bytes()) ? Set.copyOf(last.getUnreachableNodeIdsList()) : Set.of();
    } catch (IOException damaged) {
      log.warn("relayed traffic of this node may be interrupted: {}", damaged.toString());
      return Set.of();
    }
  }

  void write(TunnelReport report) {
    try {
      Files.createDirectories(file.getParent());
      Path draft = Files.write(file.resolveSibling(file.getFileName() + ".new"), report.toByteArray());
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failed) {
      log.warn("relayed traffic of this node may be interrupted after a restart: {}", failed.toString());
    }
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failed) {
      log.debug("cannot delete {}: {}", file, failed.toString());
    }
  }
}

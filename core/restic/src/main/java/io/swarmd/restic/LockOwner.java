package io.swarmd.restic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The node in whose name restic locks repositories (docs/reference/volume-backups.md, "Locks"). Thread-safe.
 *
 * <p>{@code restic unlock} removes every lock that has its own host name and the pid of no local process. Servers of different
 * swarms often have the same name, so restic gets one that only this node has. Where that is not permitted, the node runs
 * {@code unlock} only after it has recognized every lock as its own or as expired.
 */
public final class LockOwner {

  /** For runs that take no lock, or have no node. Removes only expired locks. */
  public static final LockOwner NONE = new LockOwner(Optional::empty, Optional.empty());

  /** restic's own limit. It renews a lock every 5 minutes. */
  private static final Duration EXPIRY = Duration.ofMinutes(30);

  private final String nodeId;
  private final Supplier<Optional<List<String>>> launchers;
  private final Optional<RunRecords> records;
  private volatile Optional<List<String>> launcher = Optional.empty();

  LockOwner(Supplier<Optional<List<String>>> launchers, Optional<RunRecords> records) {
    this("", launchers, records);
  }

  private LockOwner(String nodeId, Supplier<Optional<List<String>>> launchers, Optional<RunRecords> records) {
    this.nodeId = nodeId;
    this.launchers = launchers;
    this.records = records;
  }

  /** @param workerDirectory {@code worker} in the state directory, the same for the node's manager and its agent */
  public static LockOwner of(String nodeId, Optional<Path> workerDirectory) {
    return new LockOwner(nodeId, () -> PrivateHostName.launcher("swarmd-" + nodeId),
        workerDirectory.map(directory -> new RunRecords(directory.resolve("restic-runs"))));
  }

  boolean isNode(String id) {
    return !id.isEmpty() && id.equals(nodeId);
  }

  /** The words before restic's command; none if it keeps the machine's name. A failed search may have had a passing cause. */
  List<String> launcher() {
    if (launcher.isEmpty()) {
      launcher = launchers.get();
    }
    return launcher.orElse(List.of());
  }

  /** Empty if the host name identifies this node's locks. */
  Optional<RunRecords> records() {
    return launcher.isPresent() ? Optional.empty() : records;
  }

  /** Removes the locks of this node's dead processes, and expired ones. May leave them while somebody else has a lock. */
  void removeStaleLocks(Restic restic) throws IOException {
    if (!launcher().isEmpty() || allLocksAreOwnOrExpired(restic)) {
      restic.runOnce("unlock");
    }
  }

  private boolean allLocksAreOwnOrExpired(Restic restic) throws IOException {
    List<String> ids = lockIds(restic);
    for (String id : ids) {
      if (!isOwnOrExpired(restic, id)) {
        return false;
      }
    }
    // Reading takes a while, in which another swarm may have begun.
    return !ids.isEmpty() && ids.containsAll(lockIds(restic));
  }

  private static List<String> lockIds(Restic restic) throws IOException {
    return restic.runOnce("list", "locks", "--no-lock", "--quiet").lines().toList();
  }

  private boolean isOwnOrExpired(Restic restic, String id) throws IOException {
    JsonNode lock;
    try {
      lock = new ObjectMapper().readTree(restic.runOnce("cat", "lock", id, "--no-lock", "--quiet"));
    } catch (Restic.Failure renewedOrReleased) {
      return false;
    }
    Instant time = OffsetDateTime.parse(lock.path("time").asText()).toInstant();
    return time.plus(EXPIRY).isBefore(Instant.now())
        || records.filter(runs -> runs.ran(lock.path("pid").asLong(), time)).isPresent();
  }
}

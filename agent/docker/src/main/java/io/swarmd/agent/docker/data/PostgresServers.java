package io.swarmd.agent.docker.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.model.service.ServiceOption;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a second PostgreSQL server off a volume where managers cannot tell from the spec that an image runs one. Its lock file
 * holds a process ID, which means nothing in another container. Calls block.
 */
public record PostgresServers(Engine engine) {
  static final String LOCK_FILE = "postmaster.pid";
  private static final int MAX_LOCK_BYTES = 8192;

  /** Such as {@code 18/docker/postmaster.pid}. */
  private static final int MAX_DATA_DEPTH = 3;

  /**
   * Checks a container that is about to start.
   *
   * @throws TemporaryFailure if another one with its command runs PostgreSQL on files that it would write to
   */
  public void requireNoTwin(Task task, String containerId) {
    if (ServiceOption.SHARED_VOLUMES.isOn(task.getServiceAnnotations())) {
      return;
    }
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      if (mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty() && !mount.getReadonly()) {
        new EngineVolumes(engine).users(mount.getSource()).stream()
            .filter(user -> user.isRunning() && !user.id().equals(containerId) && isTwin(user.id(), containerId, mount))
            .findFirst().ifPresent(twin -> {
              throw TemporaryFailure.wrongData("PostgreSQL already runs on volume " + mount.getSource()
                  + ", in container " + twin.name() + ": run one server, and update it stop-first");
            });
      }
    }
  }

  /** Whether a server on these files accepts no connections yet. It listens during its recovery, which may still fail. */
  static boolean isRecovering(Path data) {
    try {
      for (Path lock : lockFiles(data)) {
        if (readLock(lock).stream().anyMatch(line -> line.strip().equals("starting"))) {
          return true;
        }
      }
      return false;
    } catch (IOException | UncheckedIOException changing) {
      return true;
    }
  }

  /** One in the data directory of each server that runs, or that has crashed. */
  static List<Path> lockFiles(Path data) throws IOException {
    try (Stream<Path> locks =
        Files.find(data, MAX_DATA_DEPTH, (file, kind) -> file.endsWith(LOCK_FILE) && kind.isRegularFile())) {
      return locks.toList();
    }
  }

  static List<String> readLock(Path lock) throws IOException {
    try (InputStream text = Files.newInputStream(lock, LinkOption.NOFOLLOW_LINKS)) {
      return new String(text.readNBytes(MAX_LOCK_BYTES), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private boolean isTwin(String otherId, String ownId, Mount mount) {
    Optional<JsonNode> other = EngineRefusal.ifFound(() -> inspect(otherId));
    return other.isPresent() && engine.isOnThisMachine() && command(other.get()).equals(command(inspect(ownId)))
        && ProcessHandle.of(other.get().at("/State/Pid").asLong()).stream().flatMap(ProcessHandle::descendants)
            .anyMatch(process -> isServerIn(process, mount, other.get()));
  }

  private JsonNode inspect(String container) {
    return engine.json("/containers/" + container + "/json");
  }

  private static List<Object> command(JsonNode container) {
    return List.of(container.path("Path"), container.path("Args"), container.at("/Config/Env").valueStream()
        .map(JsonNode::asText).filter(variable -> variable.startsWith("PGDATA=")).toList());
  }

  /** All processes of a server have its data directory as their working directory. */
  private static boolean isServerIn(ProcessHandle process, Mount mount, JsonNode container) {
    Path link = Path.of("/proc", Long.toString(process.pid()), "cwd");
    try {
      Path directory = Files.readSymbolicLink(link);
      return directory.startsWith(mount.getTarget()) && mount.getVolumeOptions().getSubpath().isEmpty()
          && volumeAt(directory, container).equals(mount.getSource()) && Files.exists(link.resolve(LOCK_FILE));
    } catch (IOException endedOrHidden) {
      return false;
    }
  }

  private static String volumeAt(Path directory, JsonNode container) {
    return container.path("Mounts").valueStream().filter(mount -> directory.startsWith(mount.path("Destination").asText()))
        .max(Comparator.comparingInt(mount -> mount.path("Destination").asText().length()))
        .map(mount -> mount.path("Name").asText()).orElse("");
  }
}

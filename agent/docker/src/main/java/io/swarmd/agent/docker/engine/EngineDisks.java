package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.system.ProgramOutput;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds where a local Engine stores data. The containerd image store keeps images and writable layers under containerd's root,
 * which the Engine's {@code data-root} does not move and its API does not report. Thread-safe.
 */
final class EngineDisks {

  private static final Logger log = LoggerFactory.getLogger(EngineDisks.class);
  private static final String SNAPSHOTTER = "io.containerd.snapshotter.v1";
  private static final String SYSTEM_SOCKET = "/run/containerd/containerd.sock";
  private static final Path SYSTEM_ROOT = Path.of("/var/lib/containerd");
  private static final Pattern ROOT = Pattern.compile("(?m)^\\s+root\\s+(/.*\\S)");
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** @param startedAt tells a restarted containerd apart, whose root may have moved */
  private record Containerd(String socket, long startedAt, String snapshotter) {}

  private Optional<Containerd> queried = Optional.empty();
  private Optional<Path> root = Optional.empty();

  /** The directory of images comes first, and that of volumes last. */
  synchronized List<Path> directories(JsonNode info) {
    boolean usesContainerd = info.path("DriverStatus").valueStream().anyMatch(row -> row.path(1).asText().equals(SNAPSHOTTER));
    return Stream.concat(usesContainerd ? containerdRoot(info).filter(Files::isDirectory).stream() : Stream.empty(),
        Stream.ofNullable(info.path("DockerRootDir").textValue()).map(Path::of)).toList();
  }

  private Optional<Path> containerdRoot(JsonNode info) {
    String socket = info.at("/Containerd/Address").asText(SYSTEM_SOCKET).replaceFirst("^unix://", "");
    Containerd current = new Containerd(socket, new File(socket).lastModified(), info.path("Driver").asText());
    Optional<Path> assumed = Optional.of(SYSTEM_ROOT).filter(_ -> socket.endsWith(SYSTEM_SOCKET));
    boolean isNew = !queried.equals(Optional.of(current));
    queried = Optional.of(current);
    if (isNew || root.isEmpty()) {
      try {
        root = Optional.of(query(current));
      } catch (IOException failure) {
        root = Optional.empty();
        if (isNew) {
          log.warn("cannot find containerd's directory, so images are pruned by the usage of {}: {}",
              assumed.filter(Files::isDirectory).map(Path::toString).orElse("Docker Root Dir"), failure.getMessage());
        }
      }
    }
    return root.or(() -> assumed);
  }

  /** Not every snapshotter reports a directory. Then that of the content store counts. */
  private static Path query(Containerd containerd) throws IOException {
    if (!Files.isWritable(Path.of(containerd.socket()))) {
      throw new IOException("no access to " + containerd.socket());
    }
    List<String> command = List.of("ctr", "--address", containerd.socket(), "plugins", "ls", "--detailed",
        "type==io.containerd.content.v1", "type==" + SNAPSHOTTER + ",id==" + containerd.snapshotter());
    String output = ProgramOutput.of(command, TIMEOUT).orElseThrow(() -> new IOException("ctr is missing, failed or timed out"));
    return ROOT.matcher(output).results().map(found -> Path.of(found.group(1)))
        .max(Comparator.comparing(directory -> directory.toString().contains(SNAPSHOTTER)))
        .orElseThrow(() -> new IOException("ctr printed: " + output.strip()));
  }
}

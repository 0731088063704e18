package io.swarmd.agent.docker.plugin;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Finds the network namespaces of containers through the files that Engines create for them. If an Engine has its own mount
 * namespace, the file exists everywhere but refers to the network namespace only in the Engine's view.
 */
public final class EngineNamespaces {

  private static final Path PROCESSES = Path.of("/proc");
  private static final byte[] ENGINE = "dockerd\n".getBytes(StandardCharsets.US_ASCII);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private EngineNamespaces() {}

  /** @throws IllegalStateException if the namespace of the running container cannot be found */
  public static Path of(InspectContainerResponse container) {
    String sandboxKey = container.getNetworkSettings().getSandboxKey();
    if (sandboxKey.isEmpty()) {
      // Podman reports no path for a namespace that it did not create.
      return PROCESSES.resolve(container.getState().getPidLong() + "/ns/net");
    }
    return find(candidatePaths(sandboxKey)).orElseThrow(() -> new IllegalStateException(
        "the network namespace of container " + container.getId() + " cannot be seen from here: " + sandboxKey));
  }

  /** The paths at which this process may see the namespace. */
  static List<Path> candidatePaths(String sandboxKey) {
    Path file = Path.of(sandboxKey);
    if (isNamespace(file)) {
      return List.of(file);
    }
    return Stream.concat(Stream.of(file), engines().map(process -> within(process.resolve("root"), file))).toList();
  }

  /**
   * The /proc directories of all Engine processes. A starting container waits for this, and there may be hundreds of processes,
   * so only their names are read.
   */
  static Stream<Path> engines() {
    String[] processes = PROCESSES.toFile().list((directory, name) -> Character.isDigit(name.charAt(0)));
    return Stream.ofNullable(processes).flatMap(Stream::of).map(PROCESSES::resolve).filter(EngineNamespaces::isEngine);
  }

  private static boolean isEngine(Path process) {
    try (FileInputStream name = new FileInputStream(process.resolve("comm").toFile())) {
      return Arrays.equals(name.readNBytes(ENGINE.length), ENGINE);
    } catch (IOException ended) {
      return false;
    }
  }

  /**
   * The path of a file in the view of another process. Links there are relative to that process's root directory, but the kernel
   * would resolve them from ours.
   */
  static Path within(Path root, Path file) {
    Path place = root;
    for (Path name : file.normalize()) {
      Path next = place.resolve(name);
      try {
        Path target = Files.isSymbolicLink(next) ? Files.readSymbolicLink(next) : name;
        place = target.isAbsolute() ? root.resolve(Path.of("/").relativize(target)) : place.resolve(target);
      } catch (IOException gone) {
        place = next;
      }
    }
    return place;
  }

  /** The first of the paths that currently refers to a namespace. */
  static Optional<Path> find(List<Path> candidatePaths) {
    return candidatePaths.stream().filter(EngineNamespaces::isNamespace).findFirst();
  }

  /** Polls until one of the paths refers to a namespace or the result is no longer wanted. */
  static Optional<Path> await(List<Path> candidatePaths, BooleanSupplier wanted) {
    Optional<Path> found = Optional.empty();
    while (found.isEmpty() && wanted.getAsBoolean()) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      found = find(candidatePaths);
    }
    return found;
  }

  /** Whether a namespace is mounted on the file. The file then belongs to another file system than its directory. */
  private static boolean isNamespace(Path file) {
    try {
      return !Files.getAttribute(file, "unix:dev").equals(Files.getAttribute(file.getParent(), "unix:dev"));
    } catch (IOException missing) {
      return false;
    }
  }
}

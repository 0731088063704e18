package io.swarmd.takeover;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * An Engine that uses a manager's directory. A machine may have several: another one may run in a container, and stopping the
 * machine's own Engine would end that container.
 *
 * @param stop the command with which an administrator stops this one
 */
public record RunningEngine(String stop) {

  private static final RunningEngine DEFAULT = new RunningEngine("systemctl stop docker.socket docker");
  private static final Path PROCESSES = Path.of("/proc");
  private static final String PROGRAM = "dockerd";
  private static final Pattern CONTAINER = Pattern.compile("\\b([0-9a-f]{12})[0-9a-f]{52}\\b");
  private static final Pattern SERVICE = Pattern.compile("/(user@[^/]+/(?:.*/)?)?([^/]+)\\.service$", Pattern.MULTILINE);

  /** The Engine that has a file open; the machine's own when none is found. */
  static RunningEngine using(Path file) {
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
      for (Path process : processes) {
        if (hasOpen(process, file)) {
          return in(Files.readString(process.resolve("cgroup")));
        }
      }
    } catch (IOException | RuntimeException hidden) {
      return DEFAULT;
    }
    return DEFAULT;
  }

  private static boolean hasOpen(Path process, Path file) {
    try {
      if (!Files.readString(process.resolve("comm")).strip().equals(PROGRAM)) {
        return false;
      }
      try (DirectoryStream<Path> open = Files.newDirectoryStream(process.resolve("fd"))) {
        for (Path one : open) {
          if (Files.exists(one) && Files.isSameFile(one, file)) {
            return true;
          }
        }
      }
    } catch (IOException | RuntimeException gone) {
      return false;
    }
    return false;
  }

  /** @param cgroups of its process, which distinguish containers and services */
  static RunningEngine in(String cgroups) {
    Optional<MatchResult> container = CONTAINER.matcher(cgroups).results().findFirst();
    if (container.isPresent()) {
      return new RunningEngine("docker stop " + container.get().group(1));
    }
    return SERVICE.matcher(cgroups).results().findFirst().filter(service -> !service.group().equals("/docker.service"))
        .map(service -> (service.group(1) == null ? "systemctl stop " : "systemctl --user stop ") + service.group(2))
        .map(RunningEngine::new)
        .orElse(DEFAULT);
  }
}

package io.swarmd.swarmd.executor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds out whether a Docker Engine runs in the network namespace of this process. */
final class EngineSocket {

  private static final String UNIX = "unix://";
  /** Lists the unix sockets created in this process's network namespace, with their path at the end of the line. */
  private static final Path SOCKETS = Path.of("/proc/self/net/unix");

  private EngineSocket() {}

  /** @param address {@code unix:///path}; an Engine reached over TCP may be anywhere */
  static boolean isInThisNetwork(String address) {
    if (!address.startsWith(UNIX)) {
      return false;
    }
    Path socket = Path.of(address.substring(UNIX.length()));
    try (Stream<String> lines = Files.lines(SOCKETS)) {
      return lines.filter(line -> line.contains(" /")).map(line -> Path.of(line.substring(line.indexOf(" /") + 1)))
          .anyMatch(created -> isSame(created, socket));
    } catch (IOException unknown) {
      return false;
    }
  }

  private static boolean isSame(Path created, Path socket) {
    try {
      return Files.isSameFile(created, socket);
    } catch (IOException gone) {
      return false;
    }
  }
}

package io.swarmd.agent.process;

import io.swarmd.agent.network.ProcessNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts a task's process in its own network namespace, and mounts the files that resolve names in that network.
 *
 * @param network empty for a task that uses the machine's network
 */
record ProcessNetworkSetup(Optional<ProcessNetwork> network) {

  private static final Path RESOLVER = Path.of("/etc/resolv.conf");
  private static final Path HOSTS = Path.of("/etc/hosts");
  private static final String RESOLVER_COPY = "resolv.conf";

  /** Whether the task was started in the machine's network, as by a daemon that provided no other. */
  static boolean usesMachineNetwork(TaskDirectory directory) {
    return directory.isStarted() && !Files.exists(directory.path().resolve(RESOLVER_COPY));
  }

  /** The command prefix that enters the network namespace. */
  List<String> enterCommand() {
    return network.map(own -> List.of("nsenter", "--net=" + own.namespace(), "--")).orElse(List.of());
  }

  /**
   * Writes the files to the task's directory and returns where to mount them.
   *
   * @throws IllegalStateException if this machine does not have the paths to mount them at
   */
  Mounts mounts(TaskDirectory directory) throws IOException {
    if (network.isEmpty()) {
      return Mounts.PROC;
    }
    return new Mounts(Map.of(
        RESOLVER, writeFile(directory.path().resolve(RESOLVER_COPY), network.get().resolvConf(), RESOLVER),
        HOSTS, writeFile(directory.path().resolve("hosts"), network.get().hosts(), HOSTS)));
  }

  private static Path writeFile(Path file, List<String> lines, Path mountPoint) throws IOException {
    if (!Files.exists(mountPoint)) {
      throw new IllegalStateException("tasks with networks need the file " + mountPoint + " on this node: create an empty one");
    }
    Files.createDirectories(
        file.getParent(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Files.write(file, lines);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    return file;
  }
}

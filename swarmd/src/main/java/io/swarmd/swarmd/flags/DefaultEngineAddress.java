package io.swarmd.swarmd.flags;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The default addresses of container engines. */
final class DefaultEngineAddress {

  static final String DOCKER = "unix:///var/run/docker.sock";
  static final String PODMAN = "unix:///run/podman/podman.sock";

  private DefaultEngineAddress() {}

  /**
   * The address of Docker, or that of Podman on a machine that has only Podman; empty if neither is there.
   *
   * @param root of the machine's files
   * @param isDockerReplaced whether this node itself listens at Docker's address
   */
  static Optional<String> find(Path root, boolean isDockerReplaced) {
    return Stream.of(DOCKER, PODMAN).filter(address -> socketExists(root, address))
        .filter(address -> !(isDockerReplaced && address.equals(DOCKER))).findFirst();
  }

  private static boolean socketExists(Path root, String address) {
    return Files.exists(root.resolve(address.substring("unix:///".length())));
  }
}

package io.swarmd.dockerapi.swarm;

import io.swarmd.dockerapi.http.Failure;
import java.util.List;

/** Rewords errors about the daemon's flags for users of {@code docker swarm init} and {@code join}, who typed other ones. */
final class DockerFlags {

  /** @param error Docker's text for an invalid value, which scripts match on */
  private record Flag(String daemonFlag, String dockerFlag, String error) {}

  private static final List<Flag> FLAGS = List.of(
      new Flag("--advertise-remote-api", "--advertise-addr",
          "advertise address must be a non-zero IP address or network interface (with optional port number)"),
      new Flag("--listen-remote-api", "--listen-addr",
          "listen address must be an IP address or network interface (with optional port number)"),
      new Flag("--data-path-addr", "--data-path-addr",
          "data path address must be a non-zero IP address or network interface (without a port number)"),
      new Flag("--join-addr", "HOST:PORT", "invalid remoteAddr"),
      new Flag("--join-token", "--token", "invalid join token"));

  private DockerFlags() {}

  static Failure reword(Failure failure) {
    String message = failure.getMessage();
    for (Flag flag : FLAGS) {
      String prefix = message.startsWith(flag.daemonFlag() + ":") ? flag.error() + ": " : "";
      message = prefix + message.replace(flag.daemonFlag(), flag.dockerFlag());
    }
    return new Failure(failure.status(), message);
  }
}

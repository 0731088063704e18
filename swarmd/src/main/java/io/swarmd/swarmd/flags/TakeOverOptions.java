package io.swarmd.swarmd.flags;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Flags for taking over a swarm of Docker Engines (docs/docker/move-from-docker.md). */
public final class TakeOverOptions {

  @Option(names = "--take-over", paramLabel = "DIRECTORY", description = "Take over a swarm of Docker Engines from its last "
      + "manager's directory, usually /var/lib/docker/swarm; for one start only, with an empty state directory")
  public Path directory;

  @Option(names = "--dry-run", description = "With --take-over: only show the swarm's contents and what will change")
  public boolean dryRun;

  public boolean isRequested() {
    return directory != null;
  }

  /**
   * @param hasOtherOrigin whether other flags set the origin of the node's swarm
   * @throws InvalidOption with one line, when flags contradict each other
   */
  void check(boolean hasOtherOrigin) {
    if (isRequested() && hasOtherOrigin) {
      throw new InvalidOption("--take-over uses the swarm in that directory: leave out --join-addr, --join-token and --restore");
    }
    if (dryRun && !isRequested()) {
      throw new InvalidOption("--dry-run without --take-over: specify the directory to inspect");
    }
  }
}

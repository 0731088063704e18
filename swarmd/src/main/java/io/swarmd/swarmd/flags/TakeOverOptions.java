package io.swarmd.swarmd.flags;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Flags for taking over a swarm of Docker Engines (docs/docker/move-from-docker.md). */
public final class TakeOverOptions {

  @Option(names = "--take-over", paramLabel = "DIRECTORY", description = "Go on with the swarm of Docker Engines whose last "
      + "manager has this directory, usually /var/lib/docker/swarm; for one start only, with an empty state directory")
  public Path directory;

  @Option(names = "--dry-run", description = "With --take-over: only show what is there and what will differ")
  public boolean dryRun;

  public boolean isAsked() {
    return directory != null;
  }

  /**
   * @param elsewhere whether other flags set the origin of the node's swarm
   * @throws InvalidOption with one line, when flags contradict each other
   */
  void check(boolean elsewhere) {
    if (isAsked() && elsewhere) {
      throw new InvalidOption("--take-over goes on with the swarm in that directory: leave out --join-addr, --join-token and "
          + "--restore");
    }
    if (dryRun && !isAsked()) {
      throw new InvalidOption("--dry-run without --take-over: name the directory to look into");
    }
  }
}

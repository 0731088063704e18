package io.swarmd.bench.compare;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of the measurements.
 *
 * @param root the project directory
 * @param measured the built checkout whose programs are {@link Side#SWARMD}
 * @param engineFailovers how often the Engines lose their leader; each failover takes 10 to 20 s
 * @param divisor reduces the number of calls, tasks and workers for a trial run; 1 for valid figures
 * @param release another built checkout, whose managers are measured in place of Engines
 */
record Plan(Path root, Path measured, boolean withEngines, int engineFailovers, int divisor, Optional<Path> release) {

  /** The baseline for {@link Side#SWARMD}. */
  Side other(Row row) {
    Side docker = row.isDeployRow() ? Side.COMPOSE : Side.ENGINE;
    return row.isTeamsRow() ? Side.NO_POLICY : release.isPresent() ? Side.RELEASE : docker;
  }
}

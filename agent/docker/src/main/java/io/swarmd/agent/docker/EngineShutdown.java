package io.swarmd.agent.docker;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.exec.TemporaryFailure;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Tells whether a container exited because its Docker Engine stopped. The Engine does not record that, and many programs exit
 * with 0 on SIGTERM.
 */
final class EngineShutdown {

  /** After SIGTERM and SIGKILL, and for a container that the Engine no longer finds. */
  private static final Set<Integer> EXIT_CODES = Set.of(143, 137, 255);

  private EngineShutdown() {}

  /** Whether a failure with this exit code is worth the check. */
  static boolean mayCause(int exitCode) {
    return EXIT_CODES.contains(exitCode);
  }

  /**
   * Blocks, and fails temporarily while the Engine is unavailable.
   *
   * @param wasLost whether an Engine without live-restore was lost since the container was last seen running
   */
  static boolean hasStopped(Container exited, Engine engine, BooleanSupplier wasLost) {
    // In this order: behind systemd's socket, the next Engine answers the ping.
    boolean engineStopped = !acceptsConnections(engine) || hasStartedSince(exited, engine);
    return wasLost.getAsBoolean() || (engineStopped && !engine.json("/info").path("LiveRestoreEnabled").asBoolean());
  }

  /** An Engine closes its socket before it stops its containers, but may still serve open connections. */
  private static boolean acceptsConnections(Engine engine) {
    try (Engine fresh = new Engine(engine.address())) {
      fresh.api();
      return true;
    } catch (TemporaryFailure closed) {
      return false;
    }
  }

  /** Covers the time in which no agent ran. The API has no start time, but each start creates the default bridge again. */
  private static boolean hasStartedSince(Container exited, Engine engine) {
    try {
      Instant started = Instant.parse(engine.json("/networks/bridge").path("Created").asText());
      return exited.startedAt().filter(started::isAfter).isPresent();
    } catch (EngineRefusal | DateTimeParseException withoutBridge) {
      return false;
    }
  }
}

package io.swarmd.agent.health;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.HealthConfig;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The health check of a task: a command that exits with 0 while the task is healthy.
 *
 * @param command with its arguments
 * @param interval from the end of one probe to the next
 * @param timeout after which a probe counts as failed
 * @param retries how many probes in a row must fail before the task is unhealthy
 * @param startPeriod time after the start in which failures do not count, unless a probe has succeeded
 * @param startInterval replaces the interval during the start period
 */
public record HealthCheck(
    List<String> command,
    Duration interval,
    Duration timeout,
    int retries,
    Duration startPeriod,
    Duration startInterval) {

  private static final Duration DEFAULT = Duration.ofSeconds(30);
  private static final int DEFAULT_RETRIES = 3;
  /** Short, so that a healthy task is reported soon after its start even if its normal interval is long. */
  private static final Duration DEFAULT_START_INTERVAL = Duration.ofSeconds(5);

  /**
   * The health check of a container, with Docker's defaults for missing values; empty if there is none.
   *
   * @throws IllegalArgumentException if the test has an unknown form
   */
  public static Optional<HealthCheck> of(ContainerSpec container) {
    return of(container.getHealthcheck());
  }

  /** The same for a health check alone. */
  public static Optional<HealthCheck> of(HealthConfig config) {
    if (config.getTestCount() == 0 || config.getTest(0).equals("NONE") || config.getTest(0).isEmpty()) {
      return Optional.empty();
    }
    Duration interval = given(config.getInterval(), DEFAULT);
    return Optional.of(new HealthCheck(
        command(config),
        interval,
        given(config.getTimeout(), DEFAULT),
        config.getRetries() > 0 ? config.getRetries() : DEFAULT_RETRIES,
        given(config.getStartPeriod(), Duration.ZERO),
        given(config.getStartInterval(), interval.compareTo(DEFAULT_START_INTERVAL) < 0 ? interval : DEFAULT_START_INTERVAL)));
  }

  private static List<String> command(HealthConfig config) {
    List<String> arguments = config.getTestList().subList(1, config.getTestCount());
    if (arguments.isEmpty()) {
      throw new IllegalArgumentException("the health check has no command");
    }
    return switch (config.getTest(0)) {
      case "CMD" -> List.copyOf(arguments);
      case "CMD-SHELL" -> {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c"));
        command.addAll(arguments);
        yield List.copyOf(command);
      }
      default -> throw new IllegalArgumentException(
          "health check \"" + config.getTest(0) + "\" is not one of NONE, CMD or CMD-SHELL");
    };
  }

  private static Duration given(com.google.protobuf.Duration duration, Duration usual) {
    Duration given = WireTime.duration(duration);
    return given.isZero() || given.isNegative() ? usual : given;
  }
}

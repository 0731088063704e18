package io.swarmd.compose.project;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The process settings of a container.
 *
 * @param command an empty list clears the image's command
 * @param entrypoint as with the command
 * @param environment includes env files and the caller's values. A variable without a value is unset in the image
 * @param labels includes label files
 */
public record Container(
    Optional<List<String>> command,
    Optional<List<String>> entrypoint,
    Map<String, Optional<String>> environment,
    Optional<String> user,
    List<String> groupAdd,
    Optional<String> workingDir,
    Optional<String> hostname,
    Optional<String> domainname,
    Optional<String> containerName,
    Map<String, String> labels,
    Map<String, String> annotations,
    boolean tty,
    boolean stdinOpen,
    Optional<Boolean> init,
    boolean readOnly,
    Optional<String> stopSignal,
    Optional<Duration> stopGracePeriod,
    Optional<HealthCheck> healthcheck,
    Optional<Logging> logging) {

  /** @param test empty for that of the image */
  public record HealthCheck(List<String> test, Optional<Duration> interval, Optional<Duration> timeout, Optional<Long> retries,
      Optional<Duration> startPeriod, Optional<Duration> startInterval, boolean disable) {

    static HealthCheck read(Attributes check) {
      return new HealthCheck(check.texts("test"), check.duration("interval"), check.duration("timeout"), check.number("retries"),
          check.duration("start_period"), check.duration("start_interval"), check.flag("disable"));
    }
  }

  public record Logging(Optional<String> driver, Map<String, String> options) {}

  static Container read(Attributes service) {
    return new Container(
        service.command("command"),
        service.command("entrypoint"),
        service.variables("environment"),
        service.text("user"),
        service.texts("group_add"),
        service.text("working_dir"),
        service.text("hostname"),
        service.text("domainname"),
        service.text("container_name"),
        service.map("labels"),
        service.map("annotations"),
        service.flag("tty"),
        service.flag("stdin_open"),
        service.optionalFlag("init"),
        service.flag("read_only"),
        service.text("stop_signal"),
        service.duration("stop_grace_period"),
        service.object("healthcheck", HealthCheck::read),
        service.object("logging", logging -> new Logging(logging.text("driver"), logging.map("options"))));
  }
}

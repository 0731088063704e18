package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.health.HealthCheck;
import io.swarmd.agent.health.HealthProbe;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.model.time.WireTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a health check command in a container. With Podman the agent does this itself: Podman needs systemd timers for health
 * checks, splits arguments at spaces, and waits forever for a command that hangs.
 */
record ContainerProbe(ContainerAccess access, List<String> command) implements HealthProbe {

  private static final int MAX_OUTPUT_BYTES = 200;
  private static final Duration NEVER = Duration.ofDays(365 * 100);

  /**
   * The container's health check from its spec, with unset fields taken from the image.
   *
   * @param image image id or name
   */
  static Optional<HealthCheck> check(Engine podman, HealthConfig spec, String image) {
    return HealthCheck.of(merged(spec, imageHealthCheck(podman, image)));
  }

  /** Only Podman's native API exposes this. */
  private static JsonNode imageHealthCheck(Engine podman, String image) {
    return podman.json("/v4.0.0/libpod/images/" + image + "/json").path("Healthcheck");
  }

  static HealthConfig merged(HealthConfig spec, JsonNode image) {
    HealthConfig.Builder merged = spec.toBuilder();
    if (spec.getTestCount() == 0) {
      image.path("Test").forEach(word -> merged.addTest(word.asText()));
    }
    if (spec.getInterval().equals(com.google.protobuf.Duration.getDefaultInstance())) {
      merged.setInterval(duration(image, "Interval"));
    }
    if (spec.getTimeout().equals(com.google.protobuf.Duration.getDefaultInstance())) {
      merged.setTimeout(duration(image, "Timeout"));
    }
    if (spec.getStartPeriod().equals(com.google.protobuf.Duration.getDefaultInstance())) {
      merged.setStartPeriod(duration(image, "StartPeriod"));
    }
    return spec.getRetries() > 0 ? merged.build() : merged.setRetries(image.path("Retries").asInt()).build();
  }

  private static com.google.protobuf.Duration duration(JsonNode image, String field) {
    return WireTime.span(Duration.ofNanos(image.path(field).asLong()));
  }

  /** Disables Podman's own health check. Podman sets up a timer even if the image's check is overridden with NONE. */
  static void disablePodmanCheck(Engine podman, ObjectNode request, String image) {
    request.remove("Healthcheck");
    if (!imageHealthCheck(podman, image).path("Test").isEmpty()) {
      request.putObject("Healthcheck").put("Interval", NEVER.toNanos()).putArray("Test").add("NONE");
    }
  }

  @Override
  public Optional<String> failure(Duration timeout) throws IOException, InterruptedException {
    try (TaskConnection running = access.run(TaskCommand.newBuilder().addAllWords(command).build())) {
      return failure(running, timeout);
    } catch (ExecutionException broken) {
      throw new IOException(broken.getCause().getMessage(), broken);
    } catch (RuntimeException refused) {
      throw new IOException(refused.getMessage(), refused);
    }
  }

  private static Optional<String> failure(TaskConnection running, Duration timeout)
      throws ExecutionException, InterruptedException {
    Output output = new Output();
    FutureTask<OptionalInt> end = new FutureTask<>(() -> running.listen(output));
    Thread.startVirtualThread(end);
    try {
      int code = end.get(timeout.toMillis(), TimeUnit.MILLISECONDS).orElse(0);
      return code == 0 ? Optional.empty() : Optional.of("exit code " + code + output.suffix());
    } catch (TimeoutException late) {
      running.kill();
      return Optional.of("exceeded timeout (" + timeout.toMillis() + " ms)");
    }
  }

  /** Keeps the beginning of a command's output. */
  private static final class Output implements TaskConnection.Listener {

    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();

    @Override
    public void output(byte[] bytes, int length) {
      kept.write(bytes, 0, Math.min(length, MAX_OUTPUT_BYTES - kept.size()));
    }

    @Override
    public void errorOutput(byte[] bytes, int length) {
      output(bytes, length);
    }

    String suffix() {
      String line = kept.toString(StandardCharsets.UTF_8).replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
      return line.isEmpty() ? "" : ", output: " + line;
    }
  }
}

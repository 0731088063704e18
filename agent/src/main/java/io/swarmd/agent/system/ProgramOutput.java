package io.swarmd.agent.system;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs a short program of the machine, such as iptables. */
public final class ProgramOutput {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private ProgramOutput() {}

  /** Returns the program's output, in English. Empty if it is not installed, fails, or times out. */
  public static Optional<String> of(List<String> command) {
    return of(command, TIMEOUT);
  }

  public static Optional<String> of(List<String> command, Duration timeout) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("LC_ALL", "C");
    try {
      Process process = builder.start();
      process.onExit().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).exceptionally(_ -> process.destroyForcibly());
      process.getOutputStream().close();
      try (InputStream output = process.getInputStream()) {
        String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() == 0 ? Optional.of(text) : Optional.empty();
      }
    } catch (IOException missing) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}

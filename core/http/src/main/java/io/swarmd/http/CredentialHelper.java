package io.swarmd.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A credential helper of the docker CLI, for nodes and {@code swarmctl}: {@code docker-credential-NAME get} reads a registry from
 * standard input and prints a JSON object, or fails when it has no login. Messages never contain its output.
 *
 * @param seconds how long it may take
 */
public record CredentialHelper(String name, int seconds) {

  private static final int MAX_OUTPUT_BYTES = 1 << 20;

  /** The user name for which the secret is a token instead of a password. */
  public static final String TOKEN = "<token>";

  /**
   * Returns its JSON, which has {@code Username} and {@code Secret}.
   *
   * @param path where the program is looked for, as in {@code PATH}
   * @param variables set for the program, beside those of this process
   */
  public Optional<String> query(String registry, String path, Map<String, String> variables) throws IOException {
    Path program = Executables.find("docker-credential-" + name, path).orElseThrow(() -> failure("is not on the PATH"));
    ProcessBuilder command = new ProcessBuilder(program.toString(), "get").redirectError(ProcessBuilder.Redirect.DISCARD);
    command.environment().putAll(variables);
    Process asked = command.start();
    var ended = asked.onExit().orTimeout(seconds, TimeUnit.SECONDS);
    var _ = ended.whenComplete((_, late) -> {
      if (late != null) {
        asked.descendants().forEach(ProcessHandle::destroyForcibly);
        asked.toHandle().destroyForcibly();
      }
    });
    try {
      try (OutputStream input = asked.getOutputStream()) {
        input.write(registry.getBytes(StandardCharsets.UTF_8));
      } catch (IOException unread) {
        // It exited without reading; its exit code decides.
      }
      String answer = new String(asked.getInputStream().readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
      int code = asked.waitFor();
      if (ended.isCompletedExceptionally()) {
        throw failure("returned no credentials within " + seconds + " s");
      }
      return code == 0 ? Optional.of(answer) : Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /** For output that is not JSON. */
  public IOException unreadable() {
    return failure("returned invalid output");
  }

  private IOException failure(String what) {
    return new IOException("docker-credential-" + name + ", which keeps the docker CLI's logins, " + what);
  }
}

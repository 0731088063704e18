package io.swarmd.swarmctl.engine;

import io.swarmd.http.Executables;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.swarmctl.connection.GatewayChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the installed {@code docker}, which finds its Engine, credentials and builder from the user's settings. */
public final class DockerProgram {

  /** The environment variables that {@code docker} reads besides its configuration. */
  private static final List<String> SETTINGS = List.of("DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_CONFIG", "DOCKER_CERT_PATH",
      "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_API_VERSION", "DOCKER_BUILDKIT", "BUILDX_BUILDER", "HOME", "PATH");
  /** Those that choose the Engine. */
  private static final List<String> ENGINE_SETTINGS =
      List.of("DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_CERT_PATH", "DOCKER_TLS", "DOCKER_TLS_VERIFY");

  private final Invocation in;
  private final Path program;
  /** Replace the user's choice of an Engine, unless they are empty. */
  private final Map<String, String> engine;

  private DockerProgram(Invocation in, Path program, Map<String, String> engine) {
    this.in = in;
    this.program = program;
    this.engine = engine;
  }

  /** Empty where it is not installed. */
  public static Optional<DockerProgram> find(Invocation in) {
    return Executables.find("docker", in.variable("PATH").orElse("")).map(program -> new DockerProgram(in, program, Map.of()));
  }

  /** Uses the Engine of a manager. */
  public DockerProgram at(DockerHost manager) {
    return new DockerProgram(in, program, in.gateway().map(GatewayChannel::dockerVariables).orElseGet(manager::variables));
  }

  /** Uses the user's own Engine: docker's current one, or its default if the current one is the manager. */
  public DockerProgram apartFrom(DockerHost manager) {
    try {
      return DockerHost.current(in.environment()).address().equals(manager.address())
          ? new DockerProgram(in, program, Map.of("DOCKER_CONTEXT", "default")) : this;
    } catch (IOException onlyForDocker) {
      return this; // such as a named pipe of Windows
    }
  }

  /** Writes the archive of an image. docker prints its errors itself. */
  public void save(String image, OutputStream to) throws IOException, InterruptedException {
    Process process = start(List.of("save", image), Map.of()).redirectError(Redirect.INHERIT).start();
    try (InputStream archive = process.getInputStream()) {
      archive.transferTo(to);
      if (process.waitFor() != 0) {
        throw new CommandException("docker cannot save the image " + image + ": see its output above");
      }
    } finally {
      process.destroy();
    }
  }

  /** Returns what a command prints; empty when it fails. */
  public Optional<String> query(String... arguments) {
    try {
      Process process = start(List.of(arguments), Map.of()).redirectError(Redirect.DISCARD).start();
      process.getOutputStream().close();
      String answer = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      return process.waitFor() == 0 ? Optional.of(answer) : Optional.empty();
    } catch (IOException failure) {
      throw unusable(failure);
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }

  /**
   * Runs a command and shows its output on standard error.
   *
   * @param stdin its standard input
   * @param variables added to the user's environment
   * @param quiet whether to discard its standard output
   * @return whether it succeeded
   */
  public boolean runVisibly(List<String> arguments, String stdin, Map<String, String> variables, boolean quiet) {
    try {
      ProcessBuilder command = start(arguments, variables);
      // With a terminal, docker draws the progress there.
      boolean draws = in.drawsErrors();
      if (draws) {
        command.redirectError(Redirect.INHERIT);
      }
      if (quiet) {
        command.redirectOutput(Redirect.DISCARD);
      }
      Process process = command.redirectErrorStream(!draws && !quiet).start();
      try (OutputStream input = process.getOutputStream()) {
        input.write(stdin.getBytes(StandardCharsets.UTF_8));
      } catch (IOException unread) {
        // It exited early, and prints the reason.
      }
      try (InputStream printed = quiet ? process.getErrorStream() : process.getInputStream()) {
        printed.transferTo(in.err());
      }
      in.err().flush();
      return process.waitFor() == 0;
    } catch (IOException failure) {
      throw unusable(failure);
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }

  private ProcessBuilder start(List<String> arguments, Map<String, String> variables) {
    ProcessBuilder command =
        new ProcessBuilder(Stream.concat(Stream.of(program.toString()), arguments.stream()).toList());
    SETTINGS.forEach(name -> in.variable(name).ifPresentOrElse(
        value -> command.environment().put(name, value), () -> command.environment().remove(name)));
    if (!engine.isEmpty()) {
      command.environment().keySet().removeAll(ENGINE_SETTINGS);
      command.environment().putAll(engine);
    }
    command.environment().putAll(variables);
    return command;
  }

  private CommandException unusable(IOException failure) {
    return new CommandException("cannot run " + program + ": " + failure.getMessage());
  }
}

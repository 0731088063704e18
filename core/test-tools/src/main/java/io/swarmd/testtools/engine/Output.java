package io.swarmd.testtools.engine;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The exit code of a command and its output, with both streams combined. */
public record Output(int exitCode, String text) {

  private static final int COMMAND_SECONDS = 90;

  /** Runs a command without input. */
  public static Output of(ProcessBuilder command) {
    return of(command, new byte[0]);
  }

  /** Runs a command with input. A command that does not end in time is killed and counts as failed. */
  public static Output of(ProcessBuilder command, byte[] input) {
    return of(command, input, Duration.ofSeconds(COMMAND_SECONDS));
  }

  /** The same with another limit. */
  public static Output of(ProcessBuilder command, byte[] input, Duration limit) {
    try {
      Path written = Files.createTempFile("command", ".out");
      try {
        Process process = command.redirectErrorStream(true).redirectOutput(written.toFile()).start();
        feed(process, input);
        if (!process.waitFor(limit)) {
          process.destroyForcibly();
          throw new IllegalStateException("does not end: " + command.command());
        }
        return new Output(process.exitValue(), Files.readString(written, StandardCharsets.UTF_8));
      } finally {
        Files.delete(written);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted: " + command.command(), interrupted);
    }
  }

  private static void feed(Process process, byte[] input) {
    try (OutputStream standardInput = process.getOutputStream()) {
      standardInput.write(input);
    } catch (IOException ended) {
      // A command may end without reading its input; the exit code shows whether it failed.
    }
  }

  public boolean succeeded() {
    return exitCode == 0;
  }

  /** Returns the output of a successful command, without surrounding white space. */
  public String orFail() {
    if (!succeeded()) {
      throw new IllegalStateException("exit code " + exitCode + ": " + text);
    }
    return text.strip();
  }
}

package io.swarmd.faults.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs system commands. */
final class Commands {

  private Commands() {}

  /**
   * Runs a command and waits for its end.
   *
   * @throws IllegalStateException with the output, if the command fails
   */
  static void run(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(String.join(" ", command) + ": " + output.strip());
      }
    } catch (IOException missing) {
      throw new IllegalStateException(String.join(" ", command) + ": " + missing.getMessage(), missing);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  static boolean succeeds(String... command) {
    try {
      run(command);
      return true;
    } catch (IllegalStateException failed) {
      return false;
    }
  }
}

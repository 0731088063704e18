package io.swarmd.bench.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs commands and waits for their end. */
public final class Commands {

  private Commands() {}

  /**
   * Returns the output of the command.
   *
   * @throws BenchFailure with the output, if the command fails
   */
  public static String run(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.waitFor() != 0) {
        throw new BenchFailure(String.join(" ", command) + " failed: " + printed);
      }
      return printed;
    } catch (IOException failed) {
      throw new BenchFailure(command.getFirst() + " cannot be run: " + failed.getMessage(), failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BenchFailure("interrupted");
    }
  }

  /** Stops a script that runs until its standard input is closed, and waits for its exit. */
  static void stop(Process script) {
    try {
      script.getOutputStream().close();
    } catch (IOException failed) {
      script.destroyForcibly();
    }
    script.onExit().join();
  }
}

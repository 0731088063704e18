package io.swarmd.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** An {@code ssh} that reaches this machine over a slow link. Created by {@code testing/bench/laptop}. Needs root. */
public final class Laptop implements AutoCloseable {

  private final Path directory;
  private final Process process;

  /** Waits until the link works. */
  public Laptop(Path root, Duration roundTrip) {
    try {
      this.directory = Files.createTempDirectory("laptop");
      this.process = new ProcessBuilder(root.resolve("testing/bench/laptop").toString(), directory.toString(),
          Long.toString(roundTrip.toMillis())).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    Polling.until("the start of the laptop", Duration.ofMillis(50), Duration.ofSeconds(60),
        () -> !process.isAlive() || Files.exists(directory.resolve("ssh")));
    if (!process.isAlive()) {
      throw new BenchFailure("the laptop did not start");
    }
  }

  /** The value of {@code PATH} that selects its {@code ssh}. */
  public String searchPath() {
    return directory + ":" + System.getenv("PATH");
  }

  /** The address of a socket of this machine, for {@code --host}. */
  public String address(Path socket) {
    return "ssh://server" + socket;
  }

  @Override
  public void close() {
    Commands.stop(process);
  }
}

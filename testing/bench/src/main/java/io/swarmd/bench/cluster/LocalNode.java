package io.swarmd.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A {@code swarmd} process on loopback, with its own state directory and log file. Not thread-safe. */
final class LocalNode implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final long STOP_SECONDS = 15;

  private final Path state;
  private final Path socket;
  private final String address;
  private final ProcessBuilder program;
  private Process process;

  /**
   * Starts the process.
   *
   * @param state directory, named like the node
   * @param javaOptions for its JVM, in addition to those given to this process
   * @param joinFlags flags for a node that joins an existing swarm
   */
  LocalNode(Path program, Path state, Path socket, String javaOptions, List<String> joinFlags) {
    this.state = state;
    this.socket = socket;
    this.address = "127.0.0.1:" + freePort();
    List<String> command = new ArrayList<>(List.of(program.toString(), "--state-dir", state.toString(),
        "--listen-control-api", socket.toString(), "--listen-remote-api", address,
        "--hostname", state.getFileName().toString(), "--executor", "hollow"));
    command.addAll(joinFlags);
    this.program = new ProcessBuilder(command).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    this.program.environment().merge("SWARMD_JAVA_OPTS", javaOptions, (given, more) -> given + " " + more);
    start();
  }

  private void start() {
    try {
      Files.deleteIfExists(socket);
      process = program.start();
    } catch (IOException failed) {
      throw new BenchFailure(state.getFileName() + " cannot be started: " + failed.getMessage(), failed);
    }
  }

  Path log() {
    return state.resolveSibling(state.getFileName() + ".log");
  }

  Path socket() {
    return socket;
  }

  String address() {
    return address;
  }

  long pid() {
    return process.pid();
  }

  void awaitSocket() {
    Polling.until("the control socket of " + state.getFileName() + " (log: " + log() + ")", POLL_INTERVAL, START_TIMEOUT, () -> {
      if (!process.isAlive()) {
        throw new BenchFailure(state.getFileName() + " ended at its start; its log is " + log());
      }
      return Files.exists(socket);
    });
  }

  void kill() {
    process.destroyForcibly();
  }

  /** As {@link #restart}. A worker has no socket, so this waits for its log. */
  void restartWorker() {
    process.onExit().join();
    long before = readyCount();
    start();
    Polling.until("the restart of " + state.getFileName(), POLL_INTERVAL, START_TIMEOUT, () -> readyCount() > before);
  }

  private long readyCount() {
    try {
      return Files.readAllLines(log()).stream().filter(line -> line.contains("node is ready")).count();
    } catch (IOException unreadable) {
      throw new BenchFailure("cannot read " + log(), unreadable);
    }
  }

  /** Starts the process again after it was killed. */
  void restart() {
    process.onExit().join();
    start();
    awaitSocket();
  }

  private static int freePort() {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    } catch (IOException failed) {
      throw new BenchFailure("there is no free port: " + failed.getMessage(), failed);
    }
  }

  /** Sends SIGTERM; {@link #close} waits for the end. */
  void terminate() {
    process.destroy();
  }

  @Override
  public void close() {
    terminate();
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}

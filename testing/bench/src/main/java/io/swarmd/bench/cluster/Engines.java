package io.swarmd.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Docker Engines as managers. {@code bin/engines} starts and stops them, and this class reads its files. Needs root. */
public final class Engines implements Managers {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final String JOIN_ADDRESS = "10.77.0.11:2377";

  private final Path script;
  private final Path base;
  private final int count;

  private Engines(Path root, int count) {
    this.script = root.resolve("bin/engines");
    this.base = Path.of(System.getenv().getOrDefault("TMPDIR", "/tmp"), "swarmd-engines");
    this.count = count;
  }

  /** Starts this number of managers in one swarm. */
  public static Engines start(Path root, int count) {
    Engines engines = new Engines(root, count);
    try {
      engines.script("start", Integer.toString(count));
      return engines;
    } catch (BenchFailure failed) {
      try {
        engines.close();
      } catch (BenchFailure left) {
        failed.addSuppressed(left);
      }
      throw failed;
    }
  }

  private void script(String... arguments) {
    List<String> command = new ArrayList<>(List.of(script.toString()));
    command.addAll(List.of(arguments));
    Commands.run(command);
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public ClusterUnderTest attach(int number) {
    return new ClusterUnderTest(directory(number).resolve("exec/swarm/control.sock"), JOIN_ADDRESS, pids());
  }

  @Override
  public List<Long> pids() {
    return IntStream.range(0, count).mapToObj(this::pid).toList();
  }

  private Path directory(int number) {
    return base.resolve(Integer.toString(number + 1));
  }

  private long pid(int number) {
    try {
      return Long.parseLong(Files.readString(directory(number).resolve("pid")).strip());
    } catch (IOException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  @Override
  public void kill(int number) {
    ProcessHandle.of(pid(number)).ifPresent(ProcessHandle::destroyForcibly);
  }

  @Override
  public void restart(int number) {
    script("restart", Integer.toString(number + 1));
    try (ClusterUnderTest seen = attach(number)) {
      seen.workerToken();
      Polling.until(count + " managers in the swarm (logs in " + base + ")", POLL_INTERVAL, START_TIMEOUT,
          () -> seen.reachableManagers() == count);
    }
  }

  @Override
  public long startWorker() {
    try (ClusterUnderTest seen = attach()) {
      long before = seen.readyWorkers();
      script("worker", Integer.toString(count + 1));
      Polling.until("a worker READY", POLL_INTERVAL, START_TIMEOUT, () -> seen.readyWorkers() > before);
      return pid(count);
    }
  }

  @Override
  public List<String> nodeList() {
    return List.of("docker", "-H", "unix://" + directory(0).resolve("docker.sock"), "node", "ls");
  }

  @Override
  public void close() {
    script("stop");
  }
}

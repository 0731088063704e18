package io.swarmd.bench.cluster;

import io.swarmd.api.JoinTokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Managers of this project as processes on loopback, each with an empty state directory. Not thread-safe. */
public final class LocalManagers implements Managers {

  private static final Duration LOOK = Duration.ofMillis(50);
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final String LEADS = "this manager leads in term";

  private final Path root;
  private final Path base;
  private final Path sockets;
  private final String javaOptions;
  private final List<LocalNode> managers = new ArrayList<>();
  private final List<LocalNode> workers = new ArrayList<>();

  private LocalManagers(Path root, String folder, String javaOptions) throws IOException {
    this.root = root;
    this.base = root.resolve("target").resolve(folder);
    this.sockets = Files.createTempDirectory("hollow");
    this.javaOptions = javaOptions;
    delete(base);
    Files.createDirectories(base);
  }

  /**
   * Starts this number of managers in one cluster, and waits until the first one knows them all.
   *
   * @param root the project directory, which contains {@code bin/swarmd}
   */
  public static LocalManagers start(Path root, int count) {
    return start(root, count, "");
  }

  /**
   * Like {@link #start(Path, int)}, with additional JVM options.
   *
   * @param javaOptions in addition to the usual ones
   */
  public static LocalManagers start(Path root, int count, String javaOptions) {
    return startIn("hollow", root, count, javaOptions);
  }

  /** @param folder below {@code target}; it is emptied, so swarms that run at the same time need one each */
  public static LocalManagers startIn(String folder, Path root, int count, String javaOptions) {
    try {
      LocalManagers managers = new LocalManagers(root, folder, javaOptions);
      try {
        managers.startAll(count);
        return managers;
      } catch (RuntimeException failed) {
        managers.close();
        throw failed;
      }
    } catch (IOException failed) {
      throw new BenchFailure("managers cannot be started: " + failed.getMessage(), failed);
    }
  }

  private void startAll(int count) {
    // A subnet with 65,534 addresses; the default has 254.
    add(managers, "m", List.of("--default-addr-pool-mask-length", "16")).awaitSocket();
    try (ClusterUnderTest first = attach()) {
      first.workerToken();
      for (int number = 1; number < count; number++) {
        add(managers, "m", joining(first, JoinTokens::getManager)).awaitSocket();
        awaitManagers(first, number + 1);
      }
    }
  }

  private LocalNode add(List<LocalNode> nodes, String letter, List<String> joining) {
    String name = letter + (nodes.size() + 1);
    LocalNode node = new LocalNode(
        root.resolve("bin/swarmd"), base.resolve(name), sockets.resolve(name + ".sock"), javaOptions, joining);
    nodes.add(node);
    return node;
  }

  private List<String> joining(ClusterUnderTest seen, Function<JoinTokens, String> token) {
    return List.of("--join-addr", managers.getFirst().address(),
        "--join-token", token.apply(seen.cluster().getRootCa().getJoinTokens()));
  }

  private void awaitManagers(ClusterUnderTest seen, int count) {
    Polling.until(count + " managers in the cluster (logs in " + base + ")", LOOK, START_LIMIT,
        () -> seen.reachableManagers() == count);
  }

  @Override
  public ClusterUnderTest attach(int number) {
    return new ClusterUnderTest(managers.get(number).socket(), managers.getFirst().address(), pids());
  }

  @Override
  public int count() {
    return managers.size();
  }

  @Override
  public List<Long> pids() {
    return managers.stream().map(LocalNode::pid).toList();
  }

  /** How often the only manager lost its leadership and became leader again. */
  public long leadsLost() {
    try (Stream<String> lines = Files.lines(managers.getFirst().log())) {
      long led = lines.filter(line -> line.contains(LEADS)).count();
      if (led == 0) {
        throw new BenchFailure("the log does not say that the manager leads: " + managers.getFirst().log());
      }
      return led - 1;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Override
  public void kill(int number) {
    managers.get(number).kill();
  }

  @Override
  public void restart(int number) {
    managers.get(number).restart();
    try (ClusterUnderTest seen = attach(number)) {
      seen.workerToken();
      awaitManagers(seen, count());
    }
  }

  @Override
  public long startWorker() {
    try (ClusterUnderTest seen = attach()) {
      long before = seen.readyWorkers();
      LocalNode worker = add(workers, "w", joining(seen, JoinTokens::getWorker));
      Polling.until("a worker READY (log: " + worker.log() + ")", LOOK, START_LIMIT, () -> seen.readyWorkers() > before);
      // Only now is its role stored, which chooses the JVM's settings.
      worker.kill();
      worker.restartWorker();
      return worker.pid();
    }
  }

  @Override
  public List<String> nodeList() {
    return List.of(root.resolve("bin/swarmctl").toString(), "--socket", managers.getFirst().socket().toString(),
        "node", "ls");
  }

  @Override
  public void close() {
    List<LocalNode> nodes = Stream.concat(workers.stream(), managers.reversed().stream()).toList();
    nodes.forEach(LocalNode::terminate);
    nodes.forEach(LocalNode::close);
    delete(sockets);
  }

  private static void delete(Path directory) {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException left) {
      throw new UncheckedIOException(left);
    }
  }
}

package io.swarmd.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A machine with a Docker Engine and optionally {@code swarmd}. Created by {@code testing/bench/machine}. Needs root. */
public final class EngineMachine implements AutoCloseable {

  /** The kernel removes the link of a machine some time after its end, so the next machine needs another name and address. */
  private static final AtomicInteger STARTED = new AtomicInteger();

  private final int number = STARTED.incrementAndGet();
  private final boolean withSwarmd;
  private final Path directory;
  private final Process process;

  /**
   * Starts the machine, and does not wait for it.
   *
   * @param checkout whose {@code swarmd} runs beside the Engine
   */
  public EngineMachine(Path root, Optional<Path> checkout) {
    this.withSwarmd = checkout.isPresent();
    try {
      this.directory = Files.createDirectory(Path.of(System.getProperty("java.io.tmpdir"), name()));
      List<String> command =
          new ArrayList<>(List.of(root.resolve("testing/bench/machine").toString(), name(), address(), directory.toString()));
      checkout.ifPresent(built -> command.add(built.resolve("bin/swarmd").toString()));
      this.process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public String name() {
    return "machine" + number;
  }

  /** Holds the sockets and logs. */
  public Path directory() {
    return directory;
  }

  public String address() {
    return "10.77.0." + (100 + number % 100);
  }

  /** The process from which all others of the machine descend. */
  public long pid() {
    return process.pid();
  }

  /** The process that is the node of the swarm. */
  public long nodePid() {
    return pidOf(withSwarmd ? "/java" : "/dockerd");
  }

  public long enginePid() {
    return pidOf("/dockerd");
  }

  /** Works once, on a node that is in a swarm. */
  public void restartSwarmd() {
    ProcessHandle stopped = ProcessHandle.of(nodePid()).orElseThrow();
    stopped.destroy();
    stopped.onExit().join();
    List<String> state = docker(swarmSocket(), "info", "--format={{.Swarm.LocalNodeState}}");
    List<String> tolerant = Stream.concat(Stream.of("sh", "-c", "\"$@\" 2> /dev/null || true", "sh"), state.stream()).toList();
    Polling.until("the restart of " + name(), Duration.ofMillis(200), Duration.ofSeconds(60),
        () -> Commands.run(tolerant).equals("active"));
  }

  private long pidOf(String program) {
    return process.descendants().filter(found -> found.info().command().orElse("").endsWith(program)).findFirst()
        .orElseThrow(() -> new BenchFailure("the node of " + name() + " has ended")).pid();
  }

  public void awaitStart() {
    Polling.until("the start of " + name(), Duration.ofMillis(50), Duration.ofSeconds(60),
        () -> !process.isAlive() || Files.exists(directory.resolve(swarmSocket())));
    swarm("version");
  }

  /** Runs {@code docker} against the daemon that manages the swarm. */
  public String swarm(String... arguments) {
    return Commands.run(docker(swarmSocket(), arguments));
  }

  /** Runs {@code docker} with the Engine. */
  public String engine(String... arguments) {
    return Commands.run(docker("engine.sock", arguments));
  }

  private String swarmSocket() {
    return withSwarmd ? "api.sock" : "engine.sock";
  }

  private List<String> docker(String socket, String... arguments) {
    return Stream.concat(Stream.of("docker", "-H", "unix://" + directory.resolve(socket)), Stream.of(arguments)).toList();
  }

  /** Reports what happens to the Engine's containers, such as {@code start}, until the machine ends. */
  public void watchContainers(Consumer<String> listener) {
    try {
      Process events = new ProcessBuilder(
          docker("engine.sock", "events", "--since=1", "--filter=type=container", "--format={{.Action}}")).start();
      Thread.ofPlatform().daemon().start(() -> events.inputReader().lines().forEach(listener));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() {
    Commands.stop(process);
  }
}

package io.swarmd.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Waits;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** A swarmd process on loopback with its own clock, driven by the docker client. Not thread-safe. */
public final class Daemon implements AutoCloseable {

  private final Path base;
  private final String executor;
  private final String address = "127.0.0.1:" + Ports.free();
  private final ProcessClock clock;
  private Process process;

  /** Starts it. The name of the directory is its host name. */
  public Daemon(Path base, String executor) throws IOException {
    this.base = Files.createDirectories(base);
    this.executor = executor;
    this.clock = new ProcessClock(base.resolve("clock"));
    start(Duration.ZERO);
  }

  /** Starts it again, with its clock this far ahead. */
  public void start(Duration offset) throws IOException {
    start(offset, "");
  }

  /** @param jvmOption such as a smaller heap */
  public void start(Duration offset, String jvmOption) throws IOException {
    clock.set(offset);
    List<String> command = new ArrayList<>(new BuiltProgram("swarmd").with(jvmOption).command());
    command.addAll(List.of("--state-dir", state().toString(), "--listen-control-api", controlSocket().toString(),
        "--listen-engine-api", host(), "--engine-addr", "unix://" + base.resolve("no-engine"), "--data-path-addr", "none",
        "--hostname", base.getFileName().toString(), "--executor", executor, "--election-tick", "50"));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(base.resolve("log").toFile()));
    builder.environment().putAll(clock.environment());
    process = builder.start();
  }

  public Path state() {
    return base.resolve("state");
  }

  public Path controlSocket() {
    return base.resolve("control");
  }

  public long pid() {
    return process.pid();
  }

  public ProcessClock clock() {
    return clock;
  }

  public String host() {
    return "unix://" + base.resolve("docker");
  }

  /** Returns output and errors of a docker command, whose words are separated by spaces. */
  public String docker(String words) {
    return docker(words, "");
  }

  public String docker(String words, String input) {
    return output(List.of(("docker -H " + host() + " " + words).split(" ", -1)), input);
  }

  /** Returns output and errors of swarmctl. */
  public String swarmctl(String... words) {
    return output(Stream.concat(new BuiltProgram("swarmctl").command().stream(), Stream.of(words)).toList(), "");
  }

  private static String output(List<String> command, String input) {
    try {
      Process client = new ProcessBuilder(command).redirectErrorStream(true).start();
      try (OutputStream keyboard = client.getOutputStream()) {
        keyboard.write(input.getBytes(StandardCharsets.UTF_8));
      } catch (IOException refusedEarly) {
        // Its output says why.
      }
      return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Repeats a docker command until its output has all these parts. */
  public void await(String words, String... parts) {
    Waits.await("a command on " + base).atMost(Polling.LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(docker(words)).contains(parts));
  }

  /** Waits for parts of {@code [STATE:ERROR]}. */
  public void awaitInfo(String... parts) {
    await("info --format [{{.Swarm.LocalNodeState}}:{{.Swarm.Error}}]", parts);
  }

  public void awaitHealthy() {
    awaitInfo("[active:]");
  }

  /** @param command {@code init} or {@code join}, with its arguments */
  public void enter(String command) {
    awaitInfo("inactive");
    docker("swarm " + command + " --listen-addr " + address + " --advertise-addr " + address);
    awaitHealthy();
  }

  public void join(Daemon manager, String role) {
    enter("join --token " + manager.docker("swarm join-token -q " + role) + " " + manager.address);
  }

  /** Empty while it runs. */
  public OptionalInt exitCode() {
    return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
  }

  /** Sends SIGKILL. Tasks keep running. */
  public void kill() {
    process.destroyForcibly().onExit().join();
    ProcessClock.sweep(process.pid());
  }

  /** Runs a subcommand of swarmd on the state directory. */
  public void swarmd(String... words) {
    List<String> command = new ArrayList<>(new BuiltProgram("swarmd").command());
    command.addAll(List.of(words));
    command.addAll(List.of("--state-dir", state().toString()));
    Commands.run(command.toArray(String[]::new));
  }

  @Override
  public void close() {
    kill();
    if (Files.exists(state().resolve("worker/processes"))) {
      swarmd("clean");
    }
  }
}

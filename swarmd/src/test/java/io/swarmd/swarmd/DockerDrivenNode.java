package io.swarmd.swarmd;

import io.grpc.Channel;
import io.swarmd.dockerapi.EngineApi;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.swarmd.Main.RunningProgram;
import io.swarmd.swarmd.flags.DataPath;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.swarmmode.SwarmMode;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The daemon in this process, and the docker client that starts and stops its node. */
final class DockerDrivenNode implements AutoCloseable {

  private static final int SECONDS = 90;
  private static final int MAX_ATTEMPTS = 10;

  /** The output and exit code of a command. */
  record CommandResult(int exitCode, String out, String err) {

    String orFail() {
      if (exitCode != 0) {
        throw new IllegalStateException("exit code " + exitCode + ": " + out + err);
      }
      return out.strip();
    }

    /** The error that a rejected command printed. */
    String errorMessage() {
      if (exitCode == 0) {
        throw new IllegalStateException("not refused: " + out);
      }
      return err.strip();
    }
  }

  private final Path directory;
  private final List<String> arguments;
  private final String address;
  private SwarmMode swarm;
  private EngineApi api;

  DockerDrivenNode(Path base, String name, String... flags) throws IOException {
    Tools.need("docker");
    directory = base.resolve(name);
    address = "127.0.0.1:" + Ports.free();
    arguments = new ArrayList<>(List.of("--executor", "hollow", "--data-path-addr", DataPath.OFF, "--hostname", name,
        "--state-dir", directory.toString(), "--election-tick", Integer.toString(LocalSwarm.ELECTION_TICKS),
        "--listen-control-api", base.resolve(name + ".sock").toString(), "--listen-engine-api", host(),
        "--engine-addr", "unix://" + base.resolve("no-engine")));
    arguments.addAll(List.of(flags));
    start();
  }

  /** Can be called after {@link #stop}, like a restart of the daemon. */
  void start() throws IOException {
    swarm = SwarmMode.start(arguments, directory);
    Options options = Options.read(arguments);
    api = EngineApi.start(options.engineApi.listeners(), RunningProgram.describe("1.0", options), swarm,
        LocalEngine.at(options.engineAddress()));
  }

  Path socket() {
    return directory.resolveSibling(directory.getFileName() + ".docker");
  }

  private String host() {
    return "unix://" + socket();
  }

  /** The address at which other nodes reach this one. */
  String address() {
    return address;
  }

  /** The services of its manager, for calls as the node itself. */
  Channel manager() {
    return swarm.standing().managers().orElseThrow();
  }

  State state() {
    return swarm.standing().state();
  }

  /** Runs a docker command. */
  CommandResult docker(String... words) {
    return dockerWithInput("", words);
  }

  /** Runs a docker command with this input. */
  CommandResult dockerWithInput(String input, String... words) {
    return at(host(), input, words);
  }

  /** Runs a docker command against the server at an address. */
  static CommandResult at(String host, String input, String... words) {
    return run(List.of("docker", "-H", host), input, words);
  }

  /**
   * Runs a command with this prefix. docker reads an object and then updates it, and fails if the leader has written a status in
   * between. The command is then retried, as a user would do.
   */
  static CommandResult run(List<String> first, String input, String... words) {
    CommandResult said = runOnce(first, input, words);
    for (int tries = 1; tries < MAX_ATTEMPTS && said.exitCode() != 0
        && said.err().contains(LocalSwarm.OUT_OF_SEQUENCE); tries++) {
      said = runOnce(first, input, words);
    }
    return said;
  }

  private static CommandResult runOnce(List<String> first, String input, String... words) {
    try {
      List<String> line = new ArrayList<>(first);
      line.addAll(List.of(words));
      Path out = Files.createTempFile("docker", ".out");
      Path err = Files.createTempFile("docker", ".err");
      Process process = new ProcessBuilder(line).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
      process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().close();
      if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
        throw new IllegalStateException("does not end: " + line + "\n" + Files.readString(out) + Files.readString(err));
      }
      CommandResult said = new CommandResult(process.exitValue(), Files.readString(out), Files.readString(err));
      Files.delete(out);
      Files.delete(err);
      return said;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /** Runs a docker command that must succeed. */
  String output(String... words) {
    return docker(words).orFail();
  }

  /** Creates a swarm on this node. */
  DockerDrivenNode createSwarm() {
    output("swarm", "init", "--advertise-addr", address, "--listen-addr", address);
    return this;
  }

  void stop() {
    api.close();
    swarm.close();
  }

  @Override
  public void close() {
    stop();
  }
}

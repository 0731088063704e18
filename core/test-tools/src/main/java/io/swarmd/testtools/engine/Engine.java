package io.swarmd.testtools.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;

/** A Docker Engine on a test machine, with its own files. It cannot reach an Engine installed on the real machine. */
public final class Engine implements AutoCloseable {

  private static final Duration START = Duration.ofSeconds(60);
  private static final String CGROUPS = "swarmd-engines";

  private final Machine machine;
  private final Path directory;
  private final List<String> program;
  private Daemon daemon;

  /** Starts an Engine without images and waits until it answers. */
  public Engine(Machine machine, Path directory) {
    this(machine, directory, program());
  }

  /**
   * The Engine that tests use: the installed one, or the one in the directory that {@code OTHER_ENGINE} names.
   *
   * @param flags for the Engine
   */
  public static List<String> program(String... flags) {
    String other = System.getenv("OTHER_ENGINE");
    List<String> program = new ArrayList<>(other == null ? List.of("dockerd") : List.of("env",
        "PATH=" + other + "/usr/bin:" + other + "/usr/sbin:" + System.getenv("PATH"), other + "/usr/sbin/dockerd"));
    program.addAll(List.of(flags));
    return program;
  }

  /** @param program the Engine's command line */
  public Engine(Machine machine, Path directory, List<String> program) {
    this.machine = machine;
    this.directory = directory;
    this.program = List.copyOf(program);
    try {
      Files.createDirectories(directory);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    CgroupRemains.remove(CGROUPS);
    start();
  }

  /** Starts the Engine again, after {@link #stop} or {@link #kill}. */
  public void start() {
    begin();
    Awaitility.await().atMost(START).until(() -> {
      if (!daemon.isAlive()) {
        throw new IllegalStateException("the Engine does not start: " + Files.readString(log()));
      }
      return docker("info").succeeded();
    });
  }

  /** Starts the Engine without waiting for it. */
  public void begin() {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("--debug", "--data-root", file("root"), "--exec-root",
        file("exec"), "-H", address(), "--pidfile", file("pid"), "--exec-opt", "native.cgroupdriver=cgroupfs"));
    if (!program.contains("--cgroup-parent")) {
      command.addAll(List.of("--cgroup-parent", CGROUPS));
    }
    daemon = machine.daemon(log(), command);
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  public Path log() {
    return directory.resolve("log");
  }

  /** The address of its API, in the form of {@code DOCKER_HOST}. */
  public String address() {
    return "unix://" + file("docker.sock");
  }

  /** The control socket of its swarm mode, which exists while it is a manager. */
  public Path controlSocket() {
    return directory.resolve("exec/swarm/control.sock");
  }

  /** The directory with the files of the network namespaces that it created. */
  public Path namespaces() {
    return directory.resolve("exec/netns");
  }

  public Path certificates() {
    return directory.resolve("root/swarm/certificates");
  }

  public Machine machine() {
    return machine;
  }

  /** Runs a docker command. */
  public Output docker(String... arguments) {
    return docker(new byte[0], arguments);
  }

  /** Runs a docker command with input. */
  public Output docker(byte[] input, String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker", "-H", address()));
    command.addAll(List.of(arguments));
    return Output.of(new ProcessBuilder(command), input);
  }

  /** Runs a shell command in a container. */
  public Output in(String container, String line) {
    return docker("exec", container, "sh", "-c", line);
  }

  /** The running containers of a service, by its name. */
  public List<String> containers(String service) {
    return docker("ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + service).orFail().lines().toList();
  }

  /** The container of a service on this Engine; empty unless there is exactly one. */
  public Optional<String> container(String service) {
    return Optional.of(containers(service)).filter(all -> all.size() == 1).map(List::getFirst);
  }

  /** Joins a swarm with the given address as the machine's own. */
  public Output join(String token, String ownAddress, String manager) {
    return docker("swarm", "join", "--token", token, "--advertise-addr", ownAddress, "--listen-addr",
        ownAddress + ":2377", manager);
  }

  /** Stops the Engine in order, which also stops its swarm containers. */
  public void stop() {
    daemon.stop();
  }

  /** Kills only the Engine; its containers keep running. */
  public void kill() {
    daemon.kill();
  }

  @Override
  public void close() {
    if (daemon.isAlive()) {
      docker("swarm", "leave", "--force");
      daemon.stop();
    }
  }
}

package io.swarmd.interop.podman;

import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.ToyDevices;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A swarm with different container engines: Podman on {@link #FOUND} and {@link #LINKED}, a Docker Engine on {@link #DOCKER}, and
 * none on {@link #PLAIN}. Only the Docker Engine is configured explicitly in {@code swarmd}.
 */
final class PodmanNodes implements AutoCloseable {

  /** The manager. Podman listens only at its own address. */
  static final String FOUND = "m1";

  /** Podman listens at Docker's address too, as with the package podman-docker. */
  static final String LINKED = "m2";

  static final String DOCKER = "m3";

  /** Tasks there are processes. */
  static final String PLAIN = "m4";

  private final Map<String, Podman> podmans = new ConcurrentHashMap<>();
  private final Map<String, Engine> engines = new ConcurrentHashMap<>();
  private final MachineSwarm machines;

  private PodmanNodes() throws IOException {
    // A node that starts again keeps its tasks only if it is back within three periods.
    machines = MachineSwarm.builder().managers(1).workers(3).heartbeat("20s").executor(TaskExecutor.DETECTED)
        .setUp(this::prepare).start();
  }

  static PodmanNodes start() throws IOException {
    return new PodmanNodes();
  }

  private List<String> prepare(Machine machine, Path directory) {
    if (machine.name().equals(DOCKER)) {
      machine.run("mkdir", "-p", "/run/docker").orFail();
      machine.run("mount", "-t", "tmpfs", "tmpfs", "/run/docker").orFail();
      Engine engine = new Engine(machine, directory.resolve("engine"));
      EngineImage.importInto(engine);
      engines.put(DOCKER, engine);
      return List.of("--engine-addr", engine.address());
    }
    if (machine.name().equals(PLAIN)) {
      return List.of("--executor", "process");
    }
    podmans.put(machine.name(), new Podman(machine, directory.resolve("podman")));
    if (machine.name().equals(LINKED)) {
      machine.run("ln", "-s", "/run/podman/podman.sock", "/run/docker.sock").orFail();
      machine.run("bash", "-c", "mkdir /run/cdi && echo \"$0\" > /run/cdi/toy.json && echo \"$1\" > /run/cdi/gpus.yaml",
          ToyDevices.TOY, ToyDevices.GPUS).orFail();
    }
    return List.of("--listen-metrics", "127.0.0.1:9323");
  }

  MachineSwarm machines() {
    return machines;
  }

  Swarm swarm() {
    return machines.swarm();
  }

  Podman podman(String node) {
    return podmans.get(node);
  }

  Swarmd node(String name) {
    return machines.node(name);
  }

  String address(String node) {
    return machines.ipv4(node(node).machine());
  }

  /** Runs a docker command at the manager. */
  String docker(String... words) {
    return node(FOUND).docker(words).orFail();
  }

  /** Creates a secret with the text "hidden" and a config with the text "shown". */
  void secretAndConfig(String secret, String config) {
    String docker = "docker -H " + node(FOUND).dockerHost();
    node(FOUND).machine().run("bash", "-c", "printf hidden | " + docker + " secret create " + secret + " - && printf shown | "
        + docker + " config create " + config + " -").orFail();
  }

  /** Creates a service that runs a shell line, without waiting for it. */
  void create(String name, String line, String... options) {
    createFrom(EngineImage.NAME, name, line, options);
  }

  void createFrom(String image, String name, String line, String... options) {
    List<String> words = new ArrayList<>(List.of("service", "create", "--detach", "--no-resolve-image", "--name", name,
        "--stop-grace-period", "1s", "--restart-delay", "1s"));
    words.addAll(List.of(options));
    words.addAll(List.of(image, "sh", "-c", line));
    docker(words.toArray(String[]::new));
  }

  static String on(String node) {
    return "--constraint=node.hostname==" + node;
  }

  /** Runs a shell line in the only container of a service on a node. */
  Output in(String node, String service, String line) {
    return podmans.containsKey(node) ? podmans.get(node).in(service, line)
        : engines.get(node).in(engines.get(node).container(service).orElseThrow(), line);
  }

  /** The response that an external client gets from a node's port. */
  Output query(String node, int port) {
    return machines.client().run("timeout", "5", "bash", "-c", "exec 3<> /dev/tcp/" + address(node) + "/" + port + " && cat <&3");
  }

  void awaitResponse(String node, int port) {
    await(node + " answers at " + port).atMost(Swarm.PATIENCE).until(() -> !query(node, port).text().isBlank()
        && query(node, port).succeeded());
  }

  /** The number of failed external requests during an action. */
  int failuresDuring(String node, int port, Runnable work) {
    Path answers = machines.directory().resolve("answers-" + port);
    var client = machines.client().daemon(answers, List.of("bash", "-c", """
        while :; do
          timeout 5 bash -c "exec 3<> /dev/tcp/$0/$1 && read -r answer <&3" && echo answered || echo failed
          sleep 0.05
        done""", address(node), Integer.toString(port)));
    try {
      awaitMore(answers);
      work.run();
      awaitMore(answers);
    } finally {
      client.kill();
    }
    return (int) lines(answers).stream().filter(line -> !line.equals("answered")).count();
  }

  private static void awaitMore(Path answers) {
    int before = lines(answers).size();
    await("more answers").atMost(Swarm.PATIENCE).until(() -> lines(answers).size() > before + 10);
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() throws IOException {
    machines.close();
  }
}

package io.swarmd.interop.takeover;

import static org.awaitility.Awaitility.await;

import io.swarmd.identity.file.StoredNode;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A swarm managed by Docker Engines, as it is before it is moved to {@code swarmd}: managers {@code m1} and so on, workers
 * {@code w1} and so on.
 */
final class DockerSwarm implements AutoCloseable {

  static final String LAST = "last";
  private static final String IDENTITY = "{{.Name}} {{.Id}} {{.State.Pid}} {{.State.StartedAt}}";
  private static final String PORT = ":" + Swarmd.PORT;

  private final Folder folder;
  private final Lan lan;
  private final Map<String, Engine> engines = new LinkedHashMap<>();
  private final List<Swarmd> managers = new ArrayList<>();

  private DockerSwarm(Folder folder) {
    this.folder = folder;
    this.lan = new Lan(folder.path());
  }

  /** Starts a swarm with a long heartbeat period, which is the first step of a move. */
  static DockerSwarm start(int managers, int workers) throws IOException {
    DockerSwarm swarm = new DockerSwarm(Folder.create());
    try {
      swarm.begin(managers, workers);
      return swarm;
    } catch (RuntimeException | Error failure) {
      swarm.close();
      throw failure;
    }
  }

  private void begin(int managers, int workers) {
    List<String> names = Stream.concat(IntStream.rangeClosed(1, managers).mapToObj(number -> "m" + number),
        IntStream.rangeClosed(1, workers).mapToObj(number -> "w" + number)).toList();
    List<CompletableFuture<Engine>> starting = names.stream().map(lan::machine)
        .map(machine -> CompletableFuture.supplyAsync(() -> engine(machine))).toList();
    starting.stream().map(CompletableFuture::join).forEach(engine -> engines.put(engine.machine().name(), engine));
    Engine first = engine("m1");
    first.docker("swarm", "init", "--advertise-addr", address("m1"), "--dispatcher-heartbeat", "30s").orFail();
    names.stream().skip(1).forEach(name -> engine(name).join(token(name.startsWith("m") ? "manager" : "worker"),
        address(name), address("m1") + ":2377").orFail());
  }

  private Engine engine(Machine machine) {
    return engine(machine, machine.name(), Engine.program());
  }

  private Engine engine(Machine machine, String name, List<String> program) {
    Engine engine = new Engine(machine, folder.path().resolve(name + "-docker"), program);
    EngineImage.importInto(engine);
    return engine;
  }

  private String token(String role) {
    return engine("m1").docker("swarm", "join-token", "-q", role).orFail();
  }

  /** Starts another Engine on its own machine. */
  Engine another(String name) {
    engines.put(name, engine(lan.machine(name)));
    return engine(name);
  }

  /** Starts a second Engine on a machine. Its command must run it where it does not conflict with the first. */
  Engine beside(String name, String other, List<String> program) {
    engines.put(name, engine(engine(other).machine(), name, program));
    return engine(name);
  }

  Engine engine(String name) {
    return engines.get(name);
  }

  Lan lan() {
    return lan;
  }

  Path folder() {
    return folder.path();
  }

  String address(String name) {
    return lan.address(engine(name).machine());
  }

  /** Joins an Engine as the manager that will be the last one. It runs no tasks. */
  void joinAsLast(Engine last, String listen) {
    last.docker("swarm", "join", "--availability", "drain", "--token", token("manager"), "--advertise-addr",
        lan.address(last.machine()) + PORT, "--listen-addr", listen + PORT, address("m1") + ":2377").orFail();
    awaitManagers(last, (int) engines.keySet().stream().filter(name -> name.startsWith("m")).count() + 1);
  }

  /** Demotes managers one at a time, each when all nodes are healthy. */
  void demote(Engine last, String... names) {
    for (String name : names) {
      int before = managers(last).size();
      await(name + " is demoted").atMost(Swarm.PATIENCE).until(() -> last.docker("node", "demote", name).succeeded());
      awaitManagers(last, before - 1);
      awaitWorker(name);
    }
  }

  /** Waits until a demoted manager has its new certificate. */
  void awaitWorker(String name) {
    StoredNode files = StoredNode.in(directory(engine(name)));
    await(name + " is a worker").atMost(Swarm.PATIENCE).until(() -> !files.isManager());
  }

  private static List<String> managers(Engine through) {
    return through.docker("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}").orFail().lines()
        .filter(node -> node.matches("Ready (Leader|Reachable)")).toList();
  }

  private static void awaitManagers(Engine through, int count) {
    await(count + " managers").atMost(Swarm.PATIENCE).ignoreExceptions().until(() -> managers(through).size() == count
        && through.docker("node", "ls", "--format", "{{.Status}}").orFail().lines().allMatch("Ready"::equals));
  }

  static Path directory(Engine engine) {
    return engine.certificates().getParent();
  }

  /** Starts {@code swarmd} in place of the last manager, whose Engine has stopped. */
  Swarmd takeOver(Engine last, String name) {
    Path directory = folder.path().resolve(name);
    Swarmd manager = new Swarmd(last.machine(), lan.address(last.machine()), directory, "--hostname", name, "--executor",
        "hollow", "--take-over", directory(last).toString(), "--listen-engine-api", "unix://" + directory.resolve("docker.sock"));
    managers.add(manager);
    return manager;
  }

  /** The containers that run on these machines, with their start times. Containers that end during the query are left out. */
  Set<String> containers(String... names) {
    Set<String> all = new TreeSet<>();
    for (String name : names) {
      Engine engine = engine(name);
      engine.docker("ps", "-q", "--no-trunc").orFail().lines()
          .map(id -> engine.docker("inspect", "-f", IDENTITY, id)).filter(Output::succeeded)
          .forEach(container -> all.add(name + " " + container.orFail()));
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    managers.forEach(Swarmd::close);
    lan.close();
    folder.close();
  }
}

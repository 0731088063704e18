package io.swarmd.interop;

import static org.awaitility.Awaitility.await;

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
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * {@code swarmd} managers with Engines as workers, on the machines {@code manager1}, {@code engine1} and so on. The first
 * Engine shares the machine of the first manager. The managers run no tasks. The swarm is created with the docker command, as
 * users do.
 */
final class EngineSwarm implements AutoCloseable {

  private static final String HEARTBEAT = "4s";

  private final Folder folder;
  private final Lan lan;
  private final List<Machine> managerMachines = new ArrayList<>();
  private final List<Swarmd> managers = new ArrayList<>();
  private final Map<String, Engine> engines = new LinkedHashMap<>();

  private EngineSwarm(Folder folder) {
    this.folder = folder;
    this.lan = new Lan(folder.path());
  }

  /** Starts the swarm and waits until every node is up. */
  static EngineSwarm start(int managers, int engines) throws IOException {
    EngineSwarm swarm = new EngineSwarm(Folder.create());
    try {
      swarm.startManagersAndEngines(managers, engines);
      return swarm;
    } catch (RuntimeException | Error failure) {
      swarm.close();
      throw failure;
    }
  }

  private void startManagersAndEngines(int managerCount, int engineCount) {
    // The first machine has a manager and an Engine, and is named after the Engine.
    managerMachines.add(lan.machine("engine1"));
    IntStream.rangeClosed(2, managerCount).forEach(number -> managerMachines.add(lan.machine("manager" + number)));
    List<Machine> engineMachines = new ArrayList<>(List.of(managerMachines.getFirst()));
    IntStream.rangeClosed(2, engineCount).forEach(number -> engineMachines.add(lan.machine("engine" + number)));

    List<CompletableFuture<Engine>> starting = engineMachines.stream()
        .map(machine -> CompletableFuture.supplyAsync(() -> engine(machine))).toList();
    IntStream.rangeClosed(1, managerCount).forEach(number -> managers.add(manager(number)));
    managers.getFirst().enter("init", "--dispatcher-heartbeat", HEARTBEAT);
    String token = token("manager");
    managers.stream().skip(1).forEach(manager -> manager.enter("join", "--token", token, managers.getFirst().address()));
    starting.stream().map(CompletableFuture::join).forEach(engine -> engines.put(engine.machine().name(), engine));
    engines.values().stream().map(engine -> CompletableFuture.runAsync(() -> Commands.joinedOrJoining(join(engine)))).toList()
        .forEach(CompletableFuture::join);
    IntStream.rangeClosed(1, managerCount).mapToObj(number -> "manager" + number).forEach(name ->
        swarm().swarmctl().shows("node", "drain", swarm().awaitReady(name).getId()));
    engines.keySet().forEach(name -> swarm().awaitReady(name));
  }

  private Engine engine(Machine machine) {
    Engine engine = new Engine(machine, folder.path().resolve(machine.name() + "-docker"));
    EngineImage.importInto(engine);
    return engine;
  }

  private Swarmd manager(int number) {
    Machine machine = managerMachines.get(number - 1);
    Path directory = folder.path().resolve("manager" + number);
    return new Swarmd(machine, lan.address(machine), directory, "--hostname", "manager" + number, "--executor", "hollow",
        "--listen-engine-api", "unix://" + directory.resolve("docker.sock"));
  }

  private String token(String role) {
    return running().docker("swarm", "join-token", "-q", role).orFail();
  }

  /** Starts another Engine on its own machine. It is not in the swarm, and the caller must close it. */
  Engine another(String name) {
    return engine(lan.machine(name));
  }

  /** Joins an Engine as a worker. */
  Output join(Engine engine) {
    return engine.join(token("worker"), lan.address(engine.machine()), managers.getFirst().address());
  }

  /** The first running manager. */
  Swarmd running() {
    return managers.stream().filter(Swarmd::isAlive).findFirst().orElseThrow();
  }

  /** The swarm as seen by the first running manager. */
  Swarm swarm() {
    return running().swarm();
  }

  Swarmctl swarmctl() {
    return swarm().swarmctl();
  }

  Lan lan() {
    return lan;
  }

  Path folder() {
    return folder.path();
  }

  List<Swarmd> managers() {
    return managers;
  }

  List<Engine> engines() {
    return List.copyOf(engines.values());
  }

  Engine engine(int number) {
    return engines.get("engine" + number);
  }

  /** The leader. */
  Swarmd leader() {
    return managers.get(await("a leader").atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(this::leaderNumber, number -> number > 0) - 1);
  }

  private int leaderNumber() {
    return swarm().nodes().stream().filter(node -> node.getManagerStatus().getLeader())
        .mapToInt(node -> Integer.parseInt(node.getDescription().getHostname().substring("manager".length())))
        .findFirst().orElse(0);
  }

  /** Kills everything at once. */
  @Override
  public void close() throws IOException {
    managers.forEach(Swarmd::close);
    lan.close();
    folder.close();
  }
}

package io.swarmd.interop;

import io.grpc.ManagedChannel;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** An Engine that manages a swarm on the machine {@code stock}, to which more machines can be added. */
public final class StockManager implements AutoCloseable {

  /** A worker that starts again keeps its tasks only if it is back within three of these periods. */
  static final String HEARTBEAT = "20s";

  private static final int PORT = 2377;

  private final Folder folder;
  private final Lan lan;
  private final Engine engine;
  private final ManagedChannel channel;
  private int workers;

  private StockManager(Folder folder) {
    this.folder = folder;
    lan = new Lan(folder.path());
    Machine machine = lan.machine("stock");
    engine = new Engine(machine, folder.path().resolve("docker"), Engine.program("--experimental")); // for plugin services
    EngineImage.importInto(engine);
    engine.docker("swarm", "init", "--advertise-addr", lan.address(machine), "--listen-addr", address(),
        "--dispatcher-heartbeat", HEARTBEAT).orFail();
    channel = ControlSocket.channel(engine.controlSocket()).build();
  }

  public static StockManager start() throws IOException {
    return new StockManager(Folder.create());
  }

  public Engine engine() {
    return engine;
  }

  /** Sets the heartbeat period. A node gets it with its next heartbeat or session. */
  void heartbeat(String period) {
    Commands.retryOnConflict(() -> engine.docker("swarm", "update", "--dispatcher-heartbeat", period)).orFail();
  }

  /** The swarm as seen through the Engine's control socket. */
  Swarm swarm() {
    return new Swarm(channel);
  }

  private String address() {
    return lan.address(engine.machine()) + ":" + PORT;
  }

  /** Starts another Engine on its own machine. It is not in the swarm, and the caller must close it. */
  Engine another(String name) {
    Engine other = new Engine(lan.machine(name), folder.path().resolve(name));
    EngineImage.importInto(other);
    return other;
  }

  /** Joins another Engine as a worker, and waits until it is ready. */
  public Engine joinEngine(String name) {
    Engine other = another(name);
    Commands.joinedOrJoining(other.join(swarm().tokens().getWorker(), lan.address(other.machine()), address()));
    swarm().awaitReady(name);
    return other;
  }

  /** Joins a {@code swarmd} worker on a new machine, which knows only this manager. */
  Swarmd worker(String name, String executor, String... more) {
    List<String> flags = new ArrayList<>(List.of("--executor", executor));
    flags.addAll(List.of(more));
    return worker(lan.machine(name), name, flags.toArray(String[]::new));
  }

  /** Joins a {@code swarmd} worker that runs its tasks with an Engine on the same machine. */
  Swarmd workerWith(Engine other, String name) {
    return worker(other.machine(), name, "--executor", "docker", "--engine-addr", other.address());
  }

  private Swarmd worker(Machine machine, String name, String... executor) {
    List<String> flags = new ArrayList<>(List.of("--hostname", name, "--join-addr", address(), "--join-token",
        swarm().tokens().getWorker()));
    flags.addAll(List.of(executor));
    return new Swarmd(machine, lan.address(machine), folder.path().resolve(name + ++workers),
        flags.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException {
    channel.shutdownNow();
    lan.close();
    folder.close();
  }
}

package io.swarmd.interop;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** An Engine that manages a swarm on the machine {@code stock}, to which more machines can be added. */
public final class StockManager implements AutoCloseable {

  /** A worker that starts again keeps its tasks only if it is back within three of these periods. */
  static final String HEARTBEAT = "20s";

  private final MachineSwarm machines;
  private int workers;

  private StockManager(MachineSwarm machines) {
    this.machines = machines;
  }

  public static StockManager start() throws IOException {
    return new StockManager(MachineSwarm.builder().stockManagers("stock").heartbeat(HEARTBEAT)
        .stockFlags("--experimental").start()); // for plugin services
  }

  public Engine engine() {
    return machines.engine("stock");
  }

  /** Sets the heartbeat period. A node gets it with its next heartbeat or session. */
  void heartbeat(String period) {
    machines.heartbeat(period);
  }

  /** The swarm as seen through the Engine's control socket. */
  Swarm swarm() {
    return machines.swarm();
  }

  /** Starts another Engine on its own machine. It is not in the swarm, and the caller must close it. */
  Engine another(String name) {
    return machines.anotherEngine(name, machines.lan().machine(name), Engine.program());
  }

  /** Joins another Engine as a worker, and waits until it is ready. */
  public Engine joinEngine(String name) {
    Engine other = another(name);
    Commands.joinedOrJoining(machines.join(other));
    swarm().awaitReady(name);
    return other;
  }

  /** Joins a {@code swarmd} worker on a new machine, which knows only this manager. */
  Swarmd worker(String name, String executor, String... more) {
    List<String> flags = new ArrayList<>(List.of("--executor", executor));
    flags.addAll(List.of(more));
    return worker(machines.lan().machine(name), name, flags.toArray(String[]::new));
  }

  /** Joins a {@code swarmd} worker that runs its tasks with an Engine on the same machine. */
  Swarmd workerWith(Engine other, String name) {
    return worker(other.machine(), name, "--executor", "docker", "--engine-addr", other.address());
  }

  private Swarmd worker(Machine machine, String name, String... executor) {
    List<String> flags = new ArrayList<>(List.of("--hostname", name, "--join-addr", machines.managerAddress(), "--join-token",
        swarm().tokens().getWorker()));
    flags.addAll(List.of(executor));
    return new Swarmd(machine, machines.ipv4(machine), machines.directory().resolve(name + ++workers),
        flags.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException {
    machines.close();
  }
}

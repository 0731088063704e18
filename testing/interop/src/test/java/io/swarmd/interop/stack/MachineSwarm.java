package io.swarmd.interop.stack;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.NodeStatus;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Machines with {@code swarmd}, {@code m1} and so on, the first of which are managers; all run tasks. The machine {@code
 * client} is not in the swarm. Each has an IPv4 and an IPv6 address.
 */
public final class MachineSwarm implements AutoCloseable {

  private final Executors executors;
  private final Folder folder;
  private final Lan lan;
  private final List<Lan> sites = new ArrayList<>();
  private final Machine client;
  private final List<Swarmd> nodes = new ArrayList<>();

  /** The software that runs the tasks of a node. */
  public interface Executors {

    /**
     * Called whenever a machine is switched on, before its node starts.
     *
     * @param directory of the node; it is kept when the power is cut
     * @return additional flags for {@code swarmd}
     */
    List<String> prepare(Machine machine, Path directory);

    default BuiltProgram program() {
      return new BuiltProgram("swarmd");
    }
  }

  private MachineSwarm(Executors executors, Folder folder, Function<Path, Lan> network) {
    this.executors = executors;
    this.folder = folder;
    this.lan = network.apply(folder.path());
    this.client = plugged(lan.machine("client"));
  }

  /** Starts a swarm whose tasks are processes, and waits until every node is up. */
  static MachineSwarm start(int managers, int machines) throws IOException {
    return start(managers, machines, (machine, directory) -> List.of("--executor", "process"));
  }

  public static MachineSwarm start(int managers, int machines, Executors executors) throws IOException {
    return start(managers, machines, executors, Lan::new);
  }

  /** @param network such as {@link Lan#atProvider}. The swarm uses its private addresses */
  public static MachineSwarm start(int managers, int machines, Executors executors, Function<Path, Lan> network)
      throws IOException {
    MachineSwarm swarm = new MachineSwarm(executors, Folder.create(), network);
    try {
      swarm.startNodes(managers, machines);
      return swarm;
    } catch (RuntimeException | Error failure) {
      swarm.close();
      throw failure;
    }
  }

  private void startNodes(int managers, int machines) {
    IntStream.rangeClosed(1, machines).forEach(number -> nodes.add(node(plugged(lan.machine("m" + number)))));
    nodes.getFirst().enter("init");
    for (int number = 1; number < machines; number++) {
      join(nodes.get(number), number < managers ? "manager" : "worker");
    }
    awaitReady();
  }

  private void join(Swarmd node, String role) {
    Swarmd first = nodes.getFirst();
    node.enter("join", "--token", first.docker("swarm", "join-token", "-q", role).orFail(), first.address());
  }

  private Machine plugged(Machine machine) {
    machine.run("ip", "address", "add", ipv6(machine) + "/64", "dev", "eth0", "nodad").orFail();
    return machine;
  }

  private Swarmd node(Machine machine) {
    Path directory = folder.path().resolve(machine.name());
    List<String> flags = new ArrayList<>(executors.prepare(machine, directory));
    flags.addAll(List.of("--hostname", machine.name(), "--listen-engine-api",
        "unix://" + directory.resolve("docker.sock")));
    return new Swarmd(executors.program(), machine, lan(machine).privateAddress(machine), directory,
        flags.toArray(String[]::new));
  }

  /**
   * Adds a site behind a router, with workers that others cannot open connections to.
   *
   * @param number makes the addresses of the site, such as 10.207.1.2
   */
  List<Swarmd> addSite(int number, int workers) {
    Lan site = lan.behindRouter("router" + number, "10.207." + number + ".");
    sites.add(site);
    List<Swarmd> added = IntStream.rangeClosed(1, workers)
        .mapToObj(worker -> node(site.machine("s" + number + worker))).toList();
    added.forEach(node -> join(node, "worker"));
    nodes.addAll(added);
    awaitReady();
    return added;
  }

  /** The network of the machines that are behind no router. */
  public Lan lan() {
    return lan;
  }

  private Lan lan(Machine machine) {
    return Stream.concat(Stream.of(lan), sites.stream()).filter(place -> place.has(machine)).findFirst().orElseThrow();
  }

  /** Adds a machine whose node is in no swarm. The caller must close it. */
  public Swarmd another(String name) {
    return node(plugged(lan.machine(name)));
  }

  /** Kills everything that runs on a machine at once. */
  public static void cutPower(Swarmd node) {
    node.machine().close();
    node.close();
  }

  /** Starts a machine again after {@link #cutPower}. */
  public void restorePower(Swarmd node) {
    nodes.set(nodes.indexOf(node), node(plugged(lan(node.machine()).restart(node.machine()))));
  }

  /** Sets the heartbeat period. A node that is silent for three periods is considered down. */
  public void heartbeat(String period) {
    running().docker("swarm", "update", "--dispatcher-heartbeat", period).orFail();
  }

  /** The leader. */
  public Swarmd leader() {
    return await("a leader").atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(() -> nodes.stream().filter(this::leads).findFirst(), Optional::isPresent).orElseThrow();
  }

  private boolean leads(Swarmd node) {
    return swarm().ready(node.machine().name()).filter(known -> known.getManagerStatus().getLeader()).isPresent();
  }

  /** Waits until all nodes are up. */
  public void awaitReady() {
    nodes.forEach(node -> swarm().awaitReady(node.machine().name()));
  }

  /** Waits until the managers consider a node down. Its last heartbeat may have had the 60 s period of an earlier test. */
  public void awaitDown(Swarmd node) {
    String name = node.machine().name();
    await(name + " is missed").atMost(Swarm.PATIENCE.plusMinutes(3)).ignoreExceptions().until(() -> swarm().nodes(name).stream()
        .allMatch(known -> known.getStatus().getState() == NodeStatus.State.DOWN));
  }

  public Path directory() {
    return folder.path();
  }

  public Machine client() {
    return client;
  }

  public List<Swarmd> nodes() {
    return List.copyOf(nodes);
  }

  public String ipv4(Machine machine) {
    return lan(machine).address(machine);
  }

  /** The IPv6 address of a machine. Its last number is the same as in the IPv4 address. */
  public String ipv6(Machine machine) {
    return "2001:db8::" + ipv4(machine).replaceAll(".*\\.", "");
  }

  /** The first running node; if there are several managers, any of them. */
  public Swarmd running() {
    return nodes.stream().filter(Swarmd::isAlive).findFirst().orElseThrow();
  }

  /** The swarm as seen by the first running manager. */
  public Swarm swarm() {
    return running().swarm();
  }

  /** Kills everything at once. */
  @Override
  public void close() throws IOException {
    nodes.forEach(Swarmd::close);
    sites.forEach(Lan::close);
    lan.close();
    folder.close();
  }
}

package io.swarmd.testtools.engine;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An isolated network of test machines, connected by a switch. Machines get the addresses 198.51.100.2 and up, in the order in
 * which they are added. This range is reserved for documentation, so nothing else uses it.
 */
public final class Lan implements AutoCloseable {

  private static final int MAX_MACHINES = 250;
  private static final String NAT = """
      echo 1 > /proc/sys/net/ipv4/ip_forward
      nft 'add table ip nat
        add chain ip nat leaving { type nat hook postrouting priority 100; }
        add rule ip nat leaving oifname eth0 masquerade'
      """;

  private final Path directory;
  private final Machine hub;
  private final String prefix;
  private final Map<Machine, Integer> machines = new LinkedHashMap<>();

  /** @param directory for the files of its machines */
  public Lan(Path directory) {
    this(directory, Machine.start("switch", directory), "198.51.100.");
  }

  private Lan(Path directory, Machine hub, String prefix) {
    this.directory = directory;
    this.hub = hub;
    this.prefix = prefix;
    inHub("ip", "link", "add", "bridge0", "type", "bridge");
    inHub("ip", "address", "add", prefix + "1/24", "dev", "bridge0");
    inHub("ip", "link", "set", "bridge0", "up");
  }

  /**
   * Adds a network behind a router with NAT. Its machines reach those of this network, which cannot open connections to them.
   *
   * @param router the name of the router, which is a machine of this network
   * @param sitePrefix the first three numbers of all addresses there, each with a dot
   */
  public Lan behindRouter(String router, String sitePrefix) {
    Machine machine = machine(router);
    machine.run("bash", "-e", "-c", NAT).orFail();
    return new Lan(directory, machine, sitePrefix);
  }

  /** Begins to count packets between machines to a UDP port. */
  public void count(int port) {
    inHub("nft", "add table bridge counted; add chain bridge counted passing { type filter hook prerouting priority 0; }; "
        + "add rule bridge counted passing udp dport " + port + " counter");
  }

  /** The number of packets since {@link #count}. */
  public int counted() {
    return Integer.parseInt(hub.run("nft", "list", "table", "bridge", "counted").orFail()
        .replaceAll("(?s).* counter packets (\\d+) .*", "$1"));
  }

  /** Adds a new machine. */
  public synchronized Machine machine(String name) {
    int number = machines.size() + 2;
    if (number > MAX_MACHINES) {
      throw new IllegalStateException("a switch has " + MAX_MACHINES + " ports");
    }
    Machine machine = Machine.start(name, directory);
    machines.put(machine, number);
    plugIn(machine);
    return machine;
  }

  /** Restarts a machine that was closed. Address and files are the same, but no program runs there. */
  public synchronized Machine restart(Machine closed) {
    Machine again = Machine.start(closed.name(), directory);
    machines.put(again, machines.remove(closed));
    // The kernel removes the old veth some time after the machine stops. This fails if it has.
    hub.run("ip", "link", "delete", port(again));
    plugIn(again);
    return again;
  }

  private void plugIn(Machine machine) {
    // Enters only the network namespace of the switch, so that the pid of the machine's first process stays valid.
    Output.of(new ProcessBuilder("nsenter", "--target", Long.toString(hub.firstProcess()), "--net", "ip", "link", "add",
        port(machine), "type", "veth", "peer", "name", "eth0", "netns", Long.toString(machine.firstProcess()))).orFail();
    inHub("ip", "link", "set", port(machine), "master", "bridge0", "up");
    machine.useCable(address(machine), prefix + "1");
  }

  public synchronized String address(Machine machine) {
    return prefix + machines.get(machine);
  }

  public synchronized boolean has(Machine machine) {
    return machines.containsKey(machine);
  }

  private synchronized String port(Machine machine) {
    return "port" + machines.get(machine);
  }

  /** Disconnects the machine from the network in both directions. */
  public void unplug(Machine machine) {
    inHub("ip", "link", "set", port(machine), "down");
  }

  public void plug(Machine machine) {
    inHub("ip", "link", "set", port(machine), "up");
  }

  private void inHub(String... command) {
    hub.run(command).orFail();
  }

  @Override
  public void close() {
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      List.copyOf(machines.keySet()).forEach(machine -> each.execute(machine::close));
    }
    hub.close();
  }
}

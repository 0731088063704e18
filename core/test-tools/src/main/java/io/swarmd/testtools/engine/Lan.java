package io.swarmd.testtools.engine;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An isolated network of test machines, connected by a switch. Machines get the private addresses 192.168.100.2 and up, in
 * the order in which they are added.
 */
public final class Lan implements AutoCloseable {

  private static final int MAX_MACHINES = 250;
  private static final String NAT = """
      echo 1 > /proc/sys/net/ipv4/ip_forward
      nft 'add table ip nat
        add chain ip nat leaving { type nat hook postrouting priority 100; }
        add rule ip nat leaving oifname eth0 masquerade'
      """;
  private static final String PROVIDER = """
      echo 1 > /proc/sys/net/ipv4/ip_forward
      ip link add private0 address 02:00:0a:00:00:01 type bridge
      ip address add 10.0.0.1/16 dev private0
      ip link set private0 up
      nft 'add table bridge provider
        add chain bridge provider leaving { type filter hook postrouting priority 0; }
        add rule bridge provider leaving ip protocol icmp drop
        add rule bridge provider leaving icmpv6 type { destination-unreachable, packet-too-big, echo-request } drop'
      """;
  private static final String PRIVATE_INTERFACE = """
      ip address add "$0/32" dev eth1
      ip link set eth1 mtu 1450 up
      ip route add 10.0.0.1 dev eth1
      ip route add 10.0.0.0/16 via 10.0.0.1
      """;

  private final Path directory;
  private final Machine hub;
  private final String prefix;
  private final Map<Machine, Integer> machines = new LinkedHashMap<>();
  private boolean hasPrivateNetwork;

  /** @param directory for the files of its machines */
  public Lan(Path directory) {
    this(directory, Machine.start("switch", directory), "192.168.100.");
  }

  private Lan(Path directory, Machine hub, String prefix) {
    this.directory = directory;
    this.hub = hub;
    this.prefix = prefix;
    inHub("ip", "link", "add", "bridge0", "type", "bridge");
    inHub("ip", "address", "add", prefix + "1/24", "dev", "bridge0");
    inHub("ip", "link", "set", "bridge0", "up");
  }

  /** Machines get 198.51.100.2 and up, which count as public. The range is reserved for documentation. */
  public static Lan withPublicAddresses(Path directory) {
    return new Lan(directory, Machine.start("switch", directory), "198.51.100.");
  }

  /** The switch, whose interface {@code bridge0} sees all packets. */
  public Machine hub() {
    return hub;
  }

  /** As at a hosting provider: ICMP is filtered, and each machine also has a routed {@link #privateAddress} with MTU 1450. */
  public static Lan atProvider(Path directory) {
    Lan lan = withPublicAddresses(directory);
    lan.inHub("bash", "-e", "-c", PROVIDER);
    lan.hasPrivateNetwork = true;
    return lan;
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
    ports(again).forEach(port -> hub.run("ip", "link", "delete", port));
    plugIn(again);
    return again;
  }

  private void plugIn(Machine machine) {
    addCable(machine, "eth0", port(machine), "bridge0");
    machine.useCable(address(machine), prefix + "1");
    if (hasPrivateNetwork) {
      addCable(machine, "eth1", ports(machine).getLast(), "private0");
      machine.run("bash", "-e", "-c", PRIVATE_INTERFACE, privateAddress(machine)).orFail();
    }
  }

  private void addCable(Machine machine, String link, String port, String bridge) {
    // Enters only the network namespace of the switch, so that the pid of the machine's first process stays valid.
    Output.of(new ProcessBuilder("nsenter", "--target", Long.toString(hub.firstProcess()), "--net", "ip", "link", "add",
        port, "type", "veth", "peer", "name", link, "netns", Long.toString(machine.firstProcess()))).orFail();
    inHub("ip", "link", "set", port, "master", bridge, "up");
  }

  /** The same as {@link #address} if there is no private network. */
  public synchronized String privateAddress(Machine machine) {
    return hasPrivateNetwork ? "10.0.1." + machines.get(machine) : address(machine);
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

  private List<String> ports(Machine machine) {
    return hasPrivateNetwork ? List.of(port(machine), port(machine) + "p") : List.of(port(machine));
  }

  /** Disconnects the machine from the network in both directions. */
  public void unplug(Machine machine) {
    ports(machine).forEach(port -> inHub("ip", "link", "set", port, "down"));
  }

  public void plug(Machine machine) {
    ports(machine).forEach(port -> inHub("ip", "link", "set", port, "up"));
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

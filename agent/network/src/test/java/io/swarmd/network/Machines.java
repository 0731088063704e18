package io.swarmd.network;

import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.MachineKernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.testtools.engine.Output;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;

/** Machines at a {@link Provider}, whose nodes use the private network. {@link Site} adds machines behind a router. */
final class Machines implements AutoCloseable {

  private static final int MTU = 1500;
  private static final Pattern PACKETS = Pattern.compile("\"packets\": *(\\d+)");
  private static final int CLEAR = 0;
  private static final int FRAGMENTS = 1;

  private final Kernel kernel = new LinuxKernel();
  private final String mark = UUID.randomUUID().toString().substring(0, 6);
  private final Queue<NetworkNamespace> handles = new ConcurrentLinkedQueue<>();
  private final NetworkNamespace wire = create("overlay-test-" + mark + "-wire");
  private final Provider provider = new Provider(wire);
  private final Set<String> nodes = new HashSet<>();

  Machines() {
    // All packets between machines pass here, so it shows what an eavesdropper could read.
    wire.filter("""
        table bridge watched {
          chain passing {
            type filter hook prerouting priority 0;
            udp dport 4789 counter
            ip frag-off & 0x3fff != 0 counter
          }
        }
        """);
  }

  /** Adds a network for machines. */
  void addCable(String name) {
    wire.addBridge(name);
    wire.change(List.of(), List.of(new Link(name, 0, Optional.empty(), Optional.empty())));
  }

  /** Returns how many VXLAN packets machines have sent each other in clear. */
  int clearPackets() {
    return counter(CLEAR);
  }

  /** Returns how many IP fragments machines have sent each other. */
  int fragments() {
    return counter(FRAGMENTS);
  }

  private int counter(int rule) {
    return PACKETS.matcher(wire.listTable("bridge", "watched")).results().map(packets -> Integer.parseInt(packets.group(1)))
        .skip(rule).findFirst().orElseThrow();
  }

  /** Stops packets between two addresses, in both directions. */
  void cut(IpAddress one, IpAddress other) {
    wire.filter("""
        add table bridge cut
        add chain bridge cut passing { type filter hook prerouting priority 1; }
        add rule bridge cut passing ip saddr %1$s ip daddr %2$s drop
        add rule bridge cut passing ip saddr %2$s ip daddr %1$s drop
        """.formatted(one, other));
  }

  /** Stops all packets of a machine. */
  void disconnect(IpAddress machine) {
    wire.filter("""
        add table bridge cut
        add chain bridge cut passing { type filter hook prerouting priority 1; }
        add rule bridge cut passing ip saddr %1$s drop
        add rule bridge cut passing ip daddr %1$s drop
        """.formatted(machine));
  }

  /** Drops the packets that match an nftables expression. */
  void drop(String match) {
    wire.filter("""
        add table bridge cut
        add chain bridge cut passing { type filter hook prerouting priority 1; }
        add rule bridge cut passing %s drop
        """.formatted(match));
  }

  /** Lets all packets pass again. */
  void heal() {
    wire.filter("add table bridge cut\ndelete table bridge cut\n");
  }

  /** Returns a node id that no other test uses. */
  String id(int number) {
    return number + "n" + mark;
  }

  static IpAddress address(int number) {
    return Provider.privateAddress(number);
  }

  /** Adds a machine to the network. */
  Kernel plugIn(int number) {
    NetworkNamespace machine = machine(number);
    provider.plugIn(machine, number);
    return kernel(machine);
  }

  /** Adds a machine to one of the networks. */
  NetworkNamespace plugIn(int number, String cable, IpAddress address) {
    NetworkNamespace machine = machine(number);
    plugIn(machine, "port" + number, cable, "eth0", address);
    return machine;
  }

  /** Connects another interface of a machine to a network. */
  void plugIn(NetworkNamespace machine, String port, String cable, String link, IpAddress address) {
    wire.addVeth(port, machine, link, MTU);
    wire.change(List.of(), List.of(new Link(port, 0, Optional.empty(), Optional.of(cable))));
    machine.change(List.of(), List.of(
        new Link(link, 0, Optional.of(MacAddress.of(address)), Optional.empty()), new LinkAddress(link, address, 24)));
  }

  /** Adds a machine that has only public addresses. */
  NetworkNamespace outsider(int number) {
    NetworkNamespace machine = machine(number);
    provider.plugIntoPublic(machine, number);
    return machine;
  }

  private NetworkNamespace machine(int number) {
    nodes.add(id(number));
    return create("overlay-test-" + mark + "-" + number);
  }

  /** Lets a machine send larger packets to others with the same setting. Those for other machines are dropped. */
  void raiseMtu(int number, Kernel machine, int mtu) {
    provider.setMtu(number, mtu);
    machine.own().change(List.of(), List.of(new Link("eth0", mtu, Optional.empty(), Optional.empty())));
  }

  /** Runs nft on a machine as another process, whose changes a node does not take for its own. */
  void runNft(int number, String command) {
    Output.of(new ProcessBuilder("ip", "netns", "exec", "overlay-test-" + mark + "-" + number, "nft", command)).orFail();
  }

  /** Returns the kernel as a daemon on a machine sees it. */
  Kernel kernel(NetworkNamespace machine) {
    return new MachineKernel(machine, kernel);
  }

  /** Has the common network drop packets to a machine that are larger than this. */
  void limitMtu(int number, int mtu) {
    provider.setMtu(number, mtu);
  }

  /**
   * Replaces a machine by a new one with the same files, like a restarted container. The old network namespace exists as long as
   * it is open anywhere.
   */
  Kernel replace(int number) {
    kernel.delete("overlay-test-" + mark + "-" + number);
    provider.unplug(number);
    return plugIn(number);
  }

  /** Starts a node's networks on a machine. */
  NodeNetworks start(int number, Kernel machine, Recorder recorder) {
    return start(number, machine, recorder.helpers());
  }

  NodeNetworks start(int number, Kernel machine, NetworkServices helpers) {
    return start(number, machine, helpers, address(number));
  }

  NodeNetworks start(int number, Kernel machine, NetworkServices helpers, IpAddress address) {
    return new NodeNetworks(new RealEnvironment(), id(number), () -> address, machine, helpers);
  }

  private NetworkNamespace create(String name) {
    NetworkNamespace namespace = kernel.create(name);
    handles.add(namespace);
    return namespace;
  }

  @Override
  public void close() {
    handles.forEach(NetworkNamespace::close);
    kernel.names("overlay-test-" + mark).forEach(kernel::delete);
    nodes.forEach(id -> kernel.names("swarmd-" + id).forEach(kernel::delete));
  }
}

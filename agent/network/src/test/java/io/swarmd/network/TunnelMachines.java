package io.swarmd.network;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.kernel.linux.WireGuards;
import io.swarmd.network.tunnel.PublicKey;
import io.swarmd.network.tunnel.TunnelDevice;
import io.swarmd.network.tunnel.TunnelSettings;
import io.swarmd.network.tunnel.WireGuard;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with real WireGuard tunnels on several sites, with tasks in encrypted and plain networks. */
@Timeout(300)
abstract class TunnelMachines {

  /** By then, both ends have abandoned an unresponsive path. */
  static final Duration FAILOVER_TIME = Duration.ofSeconds(60);

  private static final int RESPONSE_TIMEOUT_MILLIS = 500;

  static final Network PLAIN = Cluster.network(7);
  static final Network ENCRYPTED = Cluster.encrypted(8);

  final Map<Integer, NodeNetworks> nodes = new HashMap<>();
  final Map<Integer, Kernel> kernels = new HashMap<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private final Map<Integer, Runnable> starts = new HashMap<>();
  private final Recorder recorder = new Recorder();
  private WireGuard wireGuard;
  @TempDir
  Path directory;
  Machines machines;
  TunnelManagers managers;

  @BeforeEach
  void start() {
    Namespaces.needNftables();
    Tools.need("wireguard-go");
    wireGuard = WireGuards.ofThisMachine();
    machines = new Machines();
    managers = new TunnelManagers(machines);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : open) {
      resource.close();
    }
    if (machines != null) {
      managers.close();
      nodes.values().forEach(NodeNetworks::erase);
      nodes.values().forEach(NodeNetworks::close);
      machines.close();
    }
  }

  /** Starts a node on the common network. */
  NodeNetworks node(int number) {
    return node(number, machines.plugIn(number), Machines.address(number), Machines.address(number), "");
  }

  /** Starts a node behind a router. */
  NodeNetworks node(int number, Site site) {
    return node(number, site.plugIn(number), site.inside(number), site.outside(), "");
  }

  /** @param outside the value of {@code --tunnel-addr} */
  NodeNetworks node(int number, Kernel kernel, IpAddress own, IpAddress seen, String outside) {
    kernels.put(number, kernel);
    var _ = savedState(number).getParent().toFile().mkdir();
    starts.put(number, () -> {
      NetworkServices helpers = recorder.helpers();
      TunnelSettings tunnel = new TunnelSettings(
          wireGuard, TunnelSettings.DEFAULT_PORT, () -> outside, directory.resolve("tunnel" + number));
      NodeNetworks node = machines.start(number, kernels.get(number),
          new NetworkServices(helpers.names(), helpers.ports(), helpers.outside(), helpers.listener(), tunnel), own);
      node.saveIn(savedState(number));
      nodes.put(number, node);
      managers.add(number, node, own, seen);
    });
    starts.get(number).run();
    return nodes.get(number);
  }

  Path savedState(int number) {
    return directory.resolve("worker" + number).resolve("networks");
  }

  /** Restarts a machine. Its tasks and its interfaces are gone. */
  void reboot(int number) {
    nodes.get(number).close();
    kernels.get(number).names(new KernelNames(machines.id(number)).nodePrefix()).forEach(kernels.get(number)::delete);
    kernels.put(number, machines.replace(number));
    starts.get(number).run();
  }

  /** Starts a node's daemon again. */
  void restart(int number) {
    nodes.get(number).close();
    starts.get(number).run();
  }

  /** Starts a task on a node. It answers with the last number of its address. */
  NetworkNamespace run(int host, int node, Network network) {
    int number = Integer.parseInt(network.getId().substring("net".length()));
    Task task = Task.newBuilder().setId("task" + host).setServiceId("web").addNetworks(NetworkAttachment.newBuilder()
        .setNetwork(network).addAllAddresses(Cluster.addresses(number, host))).build();
    managers.task(host, node, network);
    // The node needs its address in the tunnels first, which managers give it.
    NetworkNamespace[] namespace = new NetworkNamespace[1];
    await().ignoreExceptions().until(() -> {
      namespace[0] = kernels.get(node).open(nodes.get(node).open(task).namespace());
      return true;
    });
    open.add(new Greeter(Integer.toString(host), namespace[0]));
    return namespace[0];
  }

  /** Whether a delay fails a test. A busy machine delays packets too, so only {@code testing/bench/tunnel-times} checks that. */
  private static boolean checksTimes() {
    return Boolean.getBoolean("tunnel.check-times");
  }

  /** Ends the pings, and checks that they were not lost for this long. */
  void assertInterruptedLessThan(Pings pings, Duration limit) {
    if (checksTimes()) {
      assertThat(pings.longestUnanswered()).isLessThan(limit);
    }
    pings.stopSending();
    await().untilAsserted(() -> assertThat(pings.longestLoss()).isLessThan(limit));
  }

  /** Waits until a task answers another. */
  void awaitResponse(NetworkNamespace from, Network network, int host) {
    awaitResponse(from, network, host, FAILOVER_TIME);
  }

  /** @param promised the time that the product may take on an idle machine */
  void awaitResponse(NetworkNamespace from, Network network, int host, Duration promised) {
    await().atMost(checksTimes() ? promised : promised.plus(WAIT_TIMEOUT)).ignoreExceptions()
        .untilAsserted(() -> assertThat(query(from, network, host)).isEqualTo(Integer.toString(host)));
  }

  /** Returns the IPv4 address of a task. */
  static String address(Network network, int host) {
    return Cluster.addresses(Integer.parseInt(network.getId().substring("net".length())), host).getFirst().replaceAll("/.*", "");
  }

  /** Queries a task's name by datagram, with a short timeout. */
  static String query(NetworkNamespace from, Network network, int host) throws IOException {
    try (DatagramChannel channel = from.datagram(new InetSocketAddress("0.0.0.0", 0))) {
      channel.socket().setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
      channel.socket().send(new DatagramPacket(new byte[1], 1, new InetSocketAddress(address(network, host), 80)));
      DatagramPacket answer = new DatagramPacket(new byte[100], 100);
      channel.socket().receive(answer);
      return new String(answer.getData(), 0, answer.getLength(), StandardCharsets.UTF_8);
    }
  }

  /** Returns how many bytes arrive. */
  static int transfer(NetworkNamespace from, NetworkNamespace to, String address, int bytes) throws IOException {
    InetSocketAddress there = new InetSocketAddress(address, 7000);
    try (ServerSocketChannel server = to.listen(there); SocketChannel client = from.stream(new InetSocketAddress("0.0.0.0", 0))) {
      CompletableFuture<Integer> received = CompletableFuture.supplyAsync(() -> receive(server), Thread::startVirtualThread);
      client.connect(there);
      for (ByteBuffer all = ByteBuffer.allocate(bytes); all.hasRemaining(); ) {
        client.write(all);
      }
      client.shutdownOutput();
      return received.join();
    }
  }

  private static int receive(ServerSocketChannel server) {
    try (SocketChannel client = server.accept()) {
      return client.socket().getInputStream().readAllBytes().length;
    } catch (IOException failed) {
      return -1;
    }
  }

  /** Returns the keys of the peers that a node's tunnel has. */
  Set<PublicKey> peers(int node) {
    Set<PublicKey> found = new HashSet<>();
    changePeers(node, (device, keys) -> found.addAll(keys));
    return found;
  }

  /** Does something with a node's tunnel and its peers. */
  void changePeers(int node, BiConsumer<TunnelDevice, Set<PublicKey>> work) {
    try (TunnelDevice device = wireGuard.open(kernels.get(node).own(), tunnel(node), "wg0", TunnelSettings.DEFAULT_PORT)) {
      work.accept(device, device.peers().stream().map(peer -> peer.settings().key()).collect(Collectors.toSet()));
    }
  }

  /** Returns the namespace of a node's tunnel. */
  NetworkNamespace tunnel(int node) {
    Kernel kernel = kernels.get(node);
    return kernel.create(new KernelNames(machines.id(node)).tunnel(kernel.own()));
  }
}

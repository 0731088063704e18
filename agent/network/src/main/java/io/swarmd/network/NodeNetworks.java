package io.swarmd.network;

import io.swarmd.agent.image.ClusterImages;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.TaskWork;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.PathFault;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.port.UnavailablePorts;
import io.swarmd.network.image.DirectImages;
import io.swarmd.network.image.NodeSockets;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.liveness.PeerMonitor;
import io.swarmd.network.overlay.Families;
import io.swarmd.network.overlay.Leg;
import io.swarmd.network.overlay.LocalOverlay;
import io.swarmd.network.overlay.Underlay;
import io.swarmd.network.probe.NetworkProber;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.tunnel.EncryptionSwitch;
import io.swarmd.network.tunnel.NodeTunnel;
import io.swarmd.network.vip.VirtualIps;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Programs the kernel to carry the traffic of this node's tasks, as managers specify it. All work runs on one loop as kernel
 * calls of a few milliseconds each. {@link #update}, {@link #configure}, {@link #sweep}, {@link #expect} and {@link #withdraw} do
 * not block; methods that open, connect, release or remove something wait for the loop. Nothing is removed before the first
 * message of a manager: until then, the state that an earlier daemon left keeps working.
 */
public final class NodeNetworks implements TaskNetworks {

  private static final Logger log = LoggerFactory.getLogger(NodeNetworks.class);

  /** Gives the kernel time to send a process's last data and to close its connections. */
  private static final Duration FLUSH_DELAY = Duration.ofMillis(500);

  /** Well within {@link Withdrawals#PROPAGATION_DELAY}. */
  private static final Duration FLOW_RESET_DELAY = Duration.ofMillis(100);

  /** The claim on the machine's network namespace: only its holder manages networks there. */
  private static final String CLAIM = "swarmd-networks";

  private final EventLoop loop;
  private final EventLoop flowResets;
  private final NetworkNamespace.Claim claim;
  private final Kernel kernel;
  private final KernelNames names;
  private final NetworkServices helpers;
  private final UnderlayWatch underlay;
  private final NetworkNamespace own;
  private final NodeTunnel tunnel;
  private final EncryptionSwitch encryption;
  private final Overlays overlays;
  private final OpenTasks tasks;
  private final NetworkReconciler reconciler;
  private final NetworkNamespace.Watch watch;
  private final NetworkProber prober;
  private final PeerMonitor peers;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final IngressLeg ingress;
  private volatile Runnable changed = () -> { };
  private volatile Optional<DirectImages> images = Optional.empty();

  /**
   * Takes over the state that an earlier daemon left, without interrupting traffic.
   *
   * @param address the address to which other nodes send traffic for this node's tasks, or a loopback address while the machine
   *     has none; polled periodically
   * @throws RuntimeException with a message for users when another daemon manages networks here, or the kernel rejects a call
   */
  public NodeNetworks(
      Environment environment, String nodeId, Supplier<IpAddress> address, Kernel kernel, NetworkServices helpers) {
    this(environment, nodeId, address, Optional.empty(), kernel, helpers);
  }

  /** @param previous used while no interface has the address */
  public NodeNetworks(Environment environment, String nodeId, Supplier<IpAddress> address, Optional<Underlay> previous,
      Kernel kernel, NetworkServices helpers) {
    this.kernel = kernel;
    this.names = new KernelNames(nodeId);
    this.helpers = helpers;
    this.own = kernel.own();
    this.underlay = new UnderlayWatch(address, own, () -> changed.run());
    previous.ifPresent(underlay::resume);
    underlay.refresh();
    this.claim = own.claim(CLAIM).orElseThrow(() ->
        new IllegalStateException("another swarmd manages networks on this machine"));
    boolean isFirstDaemon = !hasLeftovers(kernel, nodeId);
    FormerNode.remove(kernel, names);
    FormerNetwork.remove(kernel, names);
    Families families = Families.ofThisMachine();
    this.tunnel = new NodeTunnel(environment, nodeId, kernel, names.tunnel(own), helpers.tunnel(),
        () -> underlay.current().mtu(), () -> changed.run());
    tunnel.open();
    this.overlays = new Overlays(kernel, families, helpers.names(), new TrafficPaths(nodeId, own, underlay, tunnel));
    this.flowResets = environment.newLoop("network-flows");
    VirtualIps virtualIps = new VirtualIps(families.ipv6(), reset -> flowResets.schedule(FLOW_RESET_DELAY, reset));
    this.prober = new NetworkProber(environment);
    this.loop = environment.newLoop("networks");
    this.tasks = new OpenTasks(kernel, names, overlays, virtualIps, helpers,
        new NamespacePool(environment, loop, kernel, overlays, virtualIps, helpers));
    this.ingress = new IngressLeg(own, overlays);
    this.peers = new PeerMonitor(environment, loop, nodeId, new OverlayProbes(overlays), new OverlayTraffic(overlays),
        () -> changed.run());
    this.encryption = new EncryptionSwitch(environment, loop, nodeId, tunnel, underlay::current,
        !kernel.names(names.overlayPrefix()).isEmpty(), () -> changed.run());
    this.reconciler = new NetworkReconciler(loop, own, underlay, tunnel, overlays, virtualIps, tasks, ingress, helpers, peers,
        new BusyPorts(loop, helpers.ports(), () -> changed.run()), new Withdrawals(loop, environment::monotonicNanos),
        encryption);
    if (isFirstDaemon) {
      loop.execute(reconciler::skipAdoption);
    }
    this.watch = own.watch(deletion -> loop.execute(() -> reconciler.deleted(deletion)));
  }

  @Override
  public NodeDescription describe(NodeDescription described) {
    NodeDescription.Builder carrying =
        NetworkCapabilities.overlay(underlay.current().address(), tunnel.missing()).addTo(described).toBuilder();
    carrying.setNetwork(underlay.report());
    carrying.getNetworkBuilder().addAllFaults(helpers.ports().faults()).addAllFaults(reconciler.serverFaults());
    carrying.getNetworkBuilder().addAllUnencryptedNodeIds(encryption.unencrypted()).setTunnelDisabled(tunnel.isDisabled());
    tunnel.report().ifPresent(carrying::setTunnel);
    helpers.names().checkServers().ifPresent(carrying.getNetworkBuilder()::addFaults);
    helpers.ports().problem().lines().findFirst()
        .ifPresent(words -> carrying.getEngineBuilder().putLabels(NetworkLabels.PORTS_MISSING, words));
    UnavailablePorts.toLabel(helpers.ports().busy())
        .ifPresent(ports -> carrying.getEngineBuilder().putLabels(NetworkLabels.PORTS_BUSY, ports));
    PathFault.toLabel(peers.brokenPaths())
        .ifPresent(paths -> carrying.getEngineBuilder().putLabels(NetworkLabels.BROKEN_PATHS, paths));
    return carrying.build();
  }

  /** Sets the callback for urgent changes to the result of {@link #describe}. */
  public void onDescriptionChange(Runnable action) {
    changed = action;
  }

  /** Accepts VXLAN from these addresses too, besides those of nodes. Call it before the first message of a manager. */
  public void allowSenders(List<Subnet> senders) {
    loop.execute(() -> overlays.filter().allow(senders));
  }

  /** Enables direct image transfers with other nodes, bypassing the managers. */
  public void enableDirectImages(NodeIdentity identity) {
    images = Optional.of(new DirectImages(new IngressSockets(), identity));
  }

  @Override
  public ClusterImages images(ClusterImages throughManagers) {
    return images.map(direct -> direct.reading(throughManagers)).orElse(throughManagers);
  }

  @Override
  public OfferedImages images(OfferedImages offered) {
    return images.map(direct -> direct.offering(offered)).orElse(offered);
  }

  private final class IngressSockets implements NodeSockets {

    @Override
    public void reach(NetworkNode other) throws IOException {
      opened(() -> {
        reconciler.reach(other);
        return other;
      });
    }

    @Override
    public ServerSocketChannel listen() throws IOException {
      return opened(ingress::listen);
    }

    @Override
    public SocketChannel open() throws IOException {
      return opened(ingress::open);
    }

    private <S> S opened(Supplier<S> socket) throws IOException {
      try {
        return onLoop(socket);
      } catch (IllegalStateException | KernelException refusal) {
        throw new IOException(refusal.getMessage(), refusal);
      }
    }
  }

  @Override
  public boolean isNeededBy(Task task) {
    return RequiredNetworks.of(task);
  }

  @Override
  public void update(NetworksMessage message) {
    loop.execute(() -> reconciler.update(message));
  }

  /** Keeps the managers' state in a file, for {@link #restore}, and next to it the tunnel's key and the peers that use it. */
  public void saveIn(Path file) {
    saveIn(file, List::of);
  }

  /** @param proxyItems supplies the routes that the file omits because of their keys */
  public void saveIn(Path file, Supplier<List<NetworkChange>> proxyItems) {
    loop.execute(() -> {
      tunnel.saveKeyIn(file.resolveSibling("tunnel-key"));
      encryption.saveIn(file.resolveSibling("encrypted-peers"), Files.exists(file));
      reconciler.saveIn(new SavedNetworks(file, loop), proxyItems);
    });
  }

  @Override
  public void restore() {
    loop.execute(reconciler::restoreSaved);
  }

  @Override
  public void setDown(String taskId, boolean down) {
    loop.execute(() -> reconciler.setDown(taskId, down));
  }

  @Override
  public void configure(Node known) {
    loop.execute(() -> reconciler.configure(known));
  }

  @Override
  public void sweep(Set<String> knownTaskIds) {
    loop.execute(() -> {
      tasks.sweep(knownTaskIds);
      overlays.sweep();
    });
  }

  @Override
  public ProcessNetwork open(Task task) {
    return onLoop(() -> {
      ProcessNetwork network = tasks.open(task);
      reconciler.opened(task.getId());
      return network;
    });
  }

  /** Returns the managers' last state without waiting for the kernel. Local tasks that are down do not serve in it. */
  public ClusterNetworks state() {
    return reconciler.state();
  }

  /** Calls the listener on the network loop with the current state and after each change. The result unsubscribes. */
  public Runnable subscribe(Consumer<ClusterNetworks> proxy) {
    loop.execute(() -> reconciler.addProxy(proxy));
    return () -> loop.execute(() -> reconciler.removeProxy(proxy));
  }

  /**
   * Connects a proxy, which was opened without them, to the networks of its task and to no others. Blocks.
   *
   * @return for each of these networks, why it could not be joined; empty if it was
   */
  public Map<String, String> connectProxy(Task proxy) {
    return onLoop(() -> {
      reconciler.scheduleCleanup();
      return tasks.connectProxy(proxy);
    });
  }

  /** Opens an unconnected IPv4 socket in a task's network namespace. Blocks. */
  public SocketChannel socketOf(String taskId) throws IOException {
    try {
      OpenTask task = onLoop(() -> tasks.get(taskId)).orElseThrow(() -> new IOException("the task's network is not open"));
      return task.namespace().stream(new InetSocketAddress("0.0.0.0", 0));
    } catch (IllegalStateException | KernelException gone) {
      throw new IOException(gone.getMessage(), gone);
    }
  }

  @Override
  public void freePorts(Task task) {
    if (PortNumber.onHost(task.getEndpoint()).isEmpty()) {
      return;
    }
    onLoop(() -> {
      helpers.ports().freePortsFor(task);
      return null;
    });
  }

  @Override
  public void open(Task task, ContainerNetwork network) {
    onLoop(() -> {
      tasks.open(task, network);
      reconciler.opened(task.getId());
      return null;
    });
  }

  @Override
  public String connect(ContainerEndpoint endpoint) {
    return onLoop(() -> {
      String link = KernelNames.link(endpoint.id());
      LocalOverlay overlay = overlays.getOrCreate(endpoint.network());
      overlay.join(KernelNames.port(link), own, link, List.of(new Leg(endpoint.addresses()).link(link, overlay.mtu())));
      return link;
    });
  }

  @Override
  public boolean renameInterface(ContainerEndpoint endpoint, Path namespace, String name) {
    return onLoop(() -> {
      try (NetworkNamespace container = kernel.open(namespace)) {
        return InterfaceRename.apply(container, endpoint, name);
      }
    });
  }

  @Override
  public void disconnect(String endpointId) {
    onLoop(() -> {
      String link = KernelNames.link(endpointId);
      overlays.removePort(KernelNames.port(link));
      own.change(List.of(new Link(link, 0, Optional.empty(), Optional.empty())), List.of());
      reconciler.scheduleCleanup();
      return null;
    });
  }

  @Override
  public void expect(String taskId) {
    loop.execute(() -> reconciler.expect(taskId));
  }

  @Override
  public CompletableFuture<Void> withdraw(String taskId) {
    return CompletableFuture.supplyAsync(() -> reconciler.withdraw(taskId), loop).thenCompose(done -> done);
  }

  @Override
  public NetworkProbeResult probe(String taskId, NetworkProbe probe) throws IOException {
    OpenTask task = onLoop(() -> tasks.get(taskId)).orElseThrow(
        () -> new IllegalStateException("the task's network is not open: try again once it runs"));
    return prober.probe(task.connected(), task.namespace(), probe);
  }

  @Override
  public TaskWork work(String taskId) {
    return onLoop(() -> tasks.get(taskId)).map(OpenTask::work).orElse(TaskWork.getDefaultInstance());
  }

  @Override
  public void release(String taskId) {
    boolean isProcess = onLoop(() -> tasks.get(taskId).flatMap(OpenTask::process).isPresent());
    LoopCalls.on(work -> loop.schedule(isProcess ? FLUSH_DELAY : Duration.ZERO, work), () -> {
      reconciler.release(taskId);
      return null;
    });
  }

  /** Returns the node and its networks from the file of {@link #saveIn}. */
  public static Optional<SavedState> saved(Path file) {
    return SavedNetworks.read(file).map(snapshot -> new SavedState(snapshot.node(), snapshot.state().networks().values().stream()
        .flatMap(members -> members.network().stream()).map(CarriedNetwork::getNetwork).toList()));
  }

  public record SavedState(Node node, List<Network> networks) {}

  /** Returns whether a daemon has left networks of this node on this machine. */
  public static boolean hasLeftovers(Kernel kernel, String nodeId) {
    return !kernel.names(new KernelNames(nodeId).nodePrefix()).isEmpty();
  }

  /** Removes everything created for this node when it leaves its cluster. Its tasks must have stopped. */
  public void erase() {
    requireOpen();
    // With a timeout, so that a node can always leave.
    LoopCalls.on(loop, () -> {
      reconciler.reset();
      BestEffort.of("unpublish all ports", helpers.ports()::erase);
      BestEffort.of("remove the tunnel", tunnel::erase);
      BestEffort.of("remove all networks", () -> names.deleteAll(kernel));
      BestEffort.of("remove the VXLAN filter", overlays.filter()::erase);
      BestEffort.of("remove outbound links", helpers.outside()::erase);
      return null;
    });
  }

  /** Runs work on the loop and waits for its result. */
  private <T> T onLoop(Supplier<T> work) {
    requireOpen();
    return LoopCalls.whileOpen(CompletableFuture.supplyAsync(work, loop), () -> !closed.get());
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException("the networks of this node are closed");
    }
  }

  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      watch.close();
      LoopCalls.on(loop, () -> {
        reconciler.reset();
        BestEffort.of("stop the DNS service", helpers.names()::close);
        BestEffort.of("release ports", helpers.ports()::close);
        tasks.close();
        ingress.close();
        overlays.close();
        tunnel.close();
        return null;
      });
      loop.close();
      flowResets.close();
      helpers.listener().ifPresent(NetworksListener::close);
      claim.close();
    }
  }

  /**
   * The node that this machine was before it got a new node id. Its leftovers must go, because the kernel allows each VXLAN id
   * only once. They are recognised by their interfaces, which lead to this machine's network namespace. Other nodes may share the
   * directory of namespace files, but their interfaces lead to their own namespaces.
   */
  static final class FormerNode {

    private static final Path DIRECTORY = Path.of("/run/netns");

    private FormerNode() {}

    /** Deletes the namespaces of other node ids that lead to this machine's network namespace. */
    static void remove(Kernel kernel, KernelNames names) {
      Set<String> others = kernel.names(KernelNames.COMMON_PREFIX).stream().filter(name -> !name.startsWith(names.nodePrefix()))
          .collect(Collectors.toSet());
      Set<KernelNames> former = others.stream()
          .filter(name -> KernelNames.isTunnel(name, kernel.own()) || isConnectedToHost(kernel, name)).map(KernelNames::owner)
          .collect(Collectors.toSet());
      former.forEach(node -> {
        log.info("this machine was previously node {}: removing that node's networks", node.node());
        node.deleteAll(kernel);
      });
    }

    private static boolean isConnectedToHost(Kernel kernel, String name) {
      try (NetworkNamespace left = kernel.open(DIRECTORY.resolve(name))) {
        return left.leadsTo(kernel.own());
      } catch (KernelException gone) {
        log.debug("cannot determine what {} is connected to: {}", name, gone.getMessage());
        return false;
      }
    }
  }

  /**
   * The network namespace that this machine had before: a container gets a new one at each start. Overlay networks that were
   * connected to the old one still exist while a process is left in them, but lead nowhere.
   */
  private static final class FormerNetwork {

    private FormerNetwork() {}

    /**
     * Deletes this node's overlay networks that are connected to another namespace than this machine's. They are created again.
     */
    static void remove(Kernel kernel, KernelNames names) {
      String tunnel = names.tunnel(kernel.own());
      kernel.names(names.tunnelPrefix()).stream().filter(name -> !name.equals(tunnel))
          .forEach(name -> KernelNames.delete(kernel, name));
      kernel.names(names.overlayPrefix()).stream().filter(name -> isElsewhere(kernel, name, tunnel)).forEach(name -> {
        log.info("the host network namespace has changed: recreating {}", name);
        KernelNames.delete(kernel, name);
      });
    }

    private static boolean isElsewhere(Kernel kernel, String name, String tunnel) {
      try (NetworkNamespace overlay = kernel.create(name)) {
        return overlay.links().stream().map(Link::name).anyMatch(LocalOverlay::isVxlan) && !overlay.leadsTo(kernel.own())
            && !leadsTo(overlay, kernel, tunnel);
      } catch (KernelException unknown) {
        log.debug("cannot determine what {} is connected to: {}", name, unknown.getMessage());
        return false;
      }
    }

    /** Returns whether the network is an encrypted one, which leads to the tunnel of this machine. */
    private static boolean leadsTo(NetworkNamespace overlay, Kernel kernel, String tunnel) {
      if (kernel.names(tunnel).isEmpty()) {
        return false;
      }
      try (NetworkNamespace place = kernel.create(tunnel)) {
        return overlay.leadsTo(place);
      }
    }
  }
}

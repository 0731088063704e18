package io.swarmd.network.kernel.linux;

import static java.net.StandardSocketOptions.SO_REUSEPORT;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.kernel.ClientConnection;
import io.swarmd.network.kernel.Deletion;
import io.swarmd.network.kernel.EchoSocket;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.TrafficTap;
import io.swarmd.network.kernel.Vxlan;
import io.swarmd.network.kernel.linux.Links.LinkInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.Channel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A network namespace, accessed through sockets that were opened in it. */
final class LinuxNamespace implements NetworkNamespace {

  private static final Logger log = LoggerFactory.getLogger(LinuxNamespace.class);

  /** The kernel's first value of the change counter. It means that there are no tables yet. */
  private static final int UNTOUCHED = 1;

  private volatile NamespaceFile file;
  private final NetlinkSocket route;
  private final ReferenceCount usage;
  private final AtomicInteger ownChanges = new AtomicInteger();
  /** The socket for packet rules and connection tracking, opened at the first use. */
  private Optional<NetlinkSocket> netfilter = Optional.empty();

  LinuxNamespace(NamespaceFile file) {
    this.file = file;
    try {
      this.route = file.inside(() -> new NetlinkSocket(NetlinkSocket.ROUTE));
    } catch (RuntimeException refused) {
      file.close();
      throw refused;
    }
    this.usage = new ReferenceCount(file.path().toString(), this::release);
  }

  /** @param route a socket that was opened in the namespace */
  LinuxNamespace(NamespaceFile file, NetlinkSocket route) {
    this.file = file;
    this.route = route;
    this.usage = new ReferenceCount(file.path().toString(), this::release);
  }

  @Override
  public Path path() {
    return file.path();
  }

  @Override
  public Object identity() {
    return file.identity();
  }

  /** Changes the file that represents the namespace. */
  void moveTo(Path path) {
    file = file.at(path);
  }

  boolean isOwn() {
    return file.isOwn();
  }

  /** Runs work with a socket for interfaces and the namespace's file descriptor. */
  <T> T withLinks(BiFunction<NetlinkSocket, Integer, T> work) {
    return use(() -> work.apply(route, file.descriptor()));
  }

  /** Deletes an interface, even if the namespace itself was deleted and only exists while it is open. Ignores a missing one. */
  void deleteLink(String name) {
    Exchange.Response response = usage.during(() -> route.get(Links.deletion(name), data -> { }));
    response.checkIgnoring(Errno.ENODEV, "remove the interface " + name);
  }

  /** Runs work on a thread in the namespace. See {@link NamespaceThread} for its limits. */
  <T> T inside(Supplier<T> work) {
    return use(() -> file.inside(work));
  }

  @Override
  public Set<KernelObject> read() {
    return use(() -> Snapshot.of(route));
  }

  @Override
  public Set<Link> links() {
    return use(() -> Set.copyOf(Links.configured(Links.all(route))));
  }

  @Override
  public void change(List<? extends KernelObject> removed, List<? extends KernelObject> put) {
    use(() -> {
      Change change = new Change(route);
      removed.forEach(change::remove);
      put.forEach(change::put);
      change.commit();
      return null;
    });
  }

  /** Checks that this process may change interfaces, by deleting one that does not exist. */
  void requirePermission() {
    use(() -> {
      Exchange.Response response = route.get(Links.deletion("swarmd-nothing"), data -> { });
      return response.errno() == Errno.ENODEV ? null : Errno.check(-response.errno(), "change interfaces of " + path());
    });
  }

  @Override
  public boolean leadsTo(NetworkNamespace other) {
    LinuxNamespace there = (LinuxNamespace) other;
    return use(() -> there.use(() -> LinkTargets.leadTo(route, there.file.descriptor())));
  }

  @Override
  public boolean restoreRoute(LinkAddress address) {
    return use(() -> Routes.restore(address, route));
  }

  @Override
  public Watch watch(Consumer<Deletion> listener) {
    return new DeletionWatch(this, () -> use(() -> Links.all(route).values()), listener);
  }

  @Override
  public void addBridge(String name) {
    use(() -> NewLinks.bridge(route, name));
  }

  @Override
  public void addVeth(String name, NetworkNamespace other, String otherName, int mtu) {
    LinuxNamespace there = (LinuxNamespace) other;
    use(() -> there.use(() -> NewLinks.veth(route, name, there.route, there.file.descriptor(), otherName, mtu)));
  }

  @Override
  public void rename(String link, String newName) {
    use(() -> Links.rename(route, link, newName));
  }

  @Override
  public void enableHairpin(String bridgePort) {
    use(() -> BridgePorts.set(route, bridgePort, BridgePorts.HAIRPIN));
  }

  @Override
  public void isolate(String bridgePort) {
    use(() -> BridgePorts.set(route, bridgePort, BridgePorts.ISOLATED));
  }

  @Override
  public boolean addVxlan(Vxlan vxlan, NetworkNamespace into) {
    LinuxNamespace there = (LinuxNamespace) into;
    return use(() -> there.use(() -> NewVxlan.create(route, there.route, there.file.descriptor(), vxlan)));
  }

  @Override
  public void filter(String rules) {
    PacketFilter.Outcome outcome = PacketFilter.ofThisMachine().change(this, rules);
    if (!outcome.error().isEmpty()) {
      throw new KernelException("nftables rejects rules for " + path() + ": " + outcome.error().strip(), 0);
    }
    ownChanges.incrementAndGet();
  }

  @Override
  public void changeMaps(String table, boolean ipv4, List<MapEntry> removed, List<MapEntry> put) {
    if (!removed.isEmpty() || !put.isEmpty()) {
      netfilter(socket -> {
        FilterMaps.change(socket, table, ipv4, removed, put);
        return ownChanges.incrementAndGet();
      });
    }
  }

  @Override
  public Set<MapEntry> readMap(String table, boolean ipv4, String map) {
    return netfilter(socket -> FilterMaps.read(socket, table, ipv4, map));
  }

  @Override
  public int foreignChanges() {
    return netfilter(FilterMaps::changes) - ownChanges.get();
  }

  @Override
  public String listTable(String family, String table) {
    if (netfilter(FilterMaps::changes) == UNTOUCHED) {
      return "";
    }
    PacketFilter.Outcome outcome = PacketFilter.ofThisMachine().list(this, "list table " + family + " " + table);
    if (outcome.error().contains(SystemCalls.errorMessage(Errno.ENOENT))) {
      return "";
    }
    if (!outcome.error().isEmpty()) {
      throw new KernelException("nftables does not list " + table + " of " + path() + ": " + outcome.error().strip(), 0);
    }
    return outcome.output();
  }

  @Override
  public void endConnections(Collection<IpAddress> sentTo) {
    netfilter(tracking -> {
      LostConnections.end(this, tracking, sentTo);
      return null;
    });
  }

  @Override
  public void endConnectionsFrom(Collection<IpAddress> clients) {
    netfilter(tracking -> {
      LostConnections.endFrom(this, tracking, Set.copyOf(clients));
      return null;
    });
  }

  @Override
  public Set<IpAddress> trackedSources() {
    return netfilter(tracking -> Connections.establishedFrom(tracking, List.of(Family.IPV4, Family.IPV6), _ -> true)).stream()
        .map(connection -> connection.original().own()).collect(Collectors.toSet());
  }

  @Override
  public void forgetDatagrams(Collection<IpAddress> sentTo) {
    netfilter(tracking -> {
      Connections.forget(tracking, Connections.sentTo(tracking, sentTo).stream()
          .filter(connection -> connection.protocol() == Connections.UDP).toList());
      return null;
    });
  }

  @Override
  public void forgetUnanswered(Collection<IpAddress> sentTo, IntPredicate ports) {
    netfilter(tracking -> {
      Connections.forget(tracking, Connections.sentTo(tracking, sentTo).stream()
          .filter(connection -> connection.unanswered() && ports.test(connection.original().otherPort())).toList());
      return null;
    });
  }

  @Override
  public EchoSocket echoSocket(String link) {
    int index = requireIndex(link);
    return inside(() -> new PacketEchoSocket(index));
  }

  @Override
  public TrafficTap trafficTap(String link) {
    int index = requireIndex(link);
    return inside(() -> new PacketTrafficTap(index));
  }

  private int requireIndex(String link) {
    return use(() -> Links.index(route, link)).orElseThrow(() -> Errno.exception("find " + link, Errno.ENODEV, ""));
  }

  @Override
  public void redirectDatagrams(Map<PortRange, Set<IpAddress>> validTargets) {
    netfilter(tracking -> {
      Connections.forget(tracking, Connections.misdirected(tracking, Addresses.own(route), validTargets));
      return null;
    });
  }

  @Override
  public Set<IpAddress> trackedDestinations() {
    return netfilter(Connections::trackedDestinations);
  }

  @Override
  public Set<Integer> inboundConnections(Set<IpAddress> own) {
    return netfilter(tracking -> Connections.inbound(tracking, own));
  }

  private <T> T netfilter(Function<NetlinkSocket, T> work) {
    return use(() -> work.apply(netfilter()));
  }

  private synchronized NetlinkSocket netfilter() {
    if (netfilter.isEmpty()) {
      netfilter = Optional.of(file.inside(() -> new NetlinkSocket(NetlinkSocket.NETFILTER)));
    }
    return netfilter.get();
  }

  @Override
  public void set(String setting, String value) {
    inside(() -> Settings.write(setting, value));
  }

  @Override
  public void setIfSupported(Map<String, String> settings) {
    List<String> unknown = inside(() -> Settings.writeKnown(settings));
    unknown.forEach(rejection -> log.debug("setting skipped in {}: {}", path(), rejection));
  }

  @Override
  public String setting(String setting) {
    return inside(() -> Settings.read(setting));
  }

  @Override
  public DatagramChannel datagram(InetSocketAddress address) {
    Sockets.prepare();
    return inside(() -> Sockets.datagram(address));
  }

  @Override
  public SocketChannel stream(InetSocketAddress address) {
    Sockets.prepare();
    return inside(() -> Sockets.stream(address));
  }

  @Override
  public ServerSocketChannel listen(InetSocketAddress address) {
    Sockets.prepare();
    return inside(() -> Sockets.listen(address));
  }

  @Override
  public DatagramChannel sharedDatagram(InetSocketAddress address) {
    Sockets.prepare();
    return inside(() -> Sockets.bound(family -> DatagramChannel.open(family).setOption(SO_REUSEPORT, true), address, "UDP"));
  }

  @Override
  public ServerSocketChannel sharedListener(InetSocketAddress address) {
    Sockets.prepare();
    return inside(() -> Sockets.bound(family -> ServerSocketChannel.open(family).setOption(SO_REUSEPORT, true), address, "TCP"));
  }

  @Override
  public boolean isServed(boolean datagrams, int port) {
    try (NetlinkSocket sockets = inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      return ProgramSockets.isServed(sockets, datagrams ? Connections.UDP : Connections.TCP, port);
    } catch (KernelException unknown) {
      return true;
    }
  }

  @Override
  public Set<Integer> ipv4OnlyPorts() {
    try (NetlinkSocket sockets = inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      return ProgramSockets.ipv4OnlyPorts(sockets);
    } catch (KernelException unknown) {
      return Set.of();
    }
  }

  @Override
  public Map<Integer, Set<IpAddress>> listeners(boolean datagrams) {
    try (NetlinkSocket sockets = inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      return ProgramSockets.listeners(sockets, datagrams ? Connections.UDP : Connections.TCP);
    }
  }

  @Override
  public boolean isConnected(Set<IpAddress> peers) {
    try (NetlinkSocket sockets = inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      return ProgramSockets.isConnected(sockets, peers);
    }
  }

  @Override
  public List<ClientConnection> clients() {
    try (NetlinkSocket sockets = inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      return ProgramSockets.clients(sockets);
    }
  }

  @Override
  public List<TaskWork.Connection> servers() {
    try (NetlinkSocket sockets = inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      return ProgramSockets.servers(sockets);
    }
  }

  @Override
  public boolean hasActiveClients(Duration within) {
    try (NetlinkSocket sockets = inside(() -> new NetlinkSocket(NetlinkSocket.SOCKETS))) {
      return ProgramSockets.hasActiveClients(sockets, within);
    }
  }

  @Override
  public Optional<Claim> claim(String role) {
    return inside(() -> NamespaceClaim.claim(role));
  }

  /** Has no effect on the node's own namespace, which all callers share. */
  @Override
  public void close() {
    if (!file.isOwn()) {
      usage.close();
    }
  }

  private <T> T use(Supplier<T> work) {
    return usage.during(() -> {
      file.requireExists();
      return work.get();
    });
  }

  private void release() {
    route.close();
    netfilter.ifPresent(NetlinkSocket::close);
    file.close();
  }

  /** Reads all configured objects of a namespace. */
  private static final class Snapshot {

    private Snapshot() {}

    static Set<KernelObject> of(NetlinkSocket socket) {
      Map<Integer, LinkInfo> links = Links.all(socket);
      Set<KernelObject> all = new HashSet<>(Links.configured(links));
      all.addAll(Addresses.all(socket, links));
      all.addAll(Forwardings.all(socket, links));
      for (boolean ipv6 : List.of(false, true)) {
        all.addAll(Neighbours.all(socket, links, ipv6));
        all.addAll(Routes.all(socket, links, ipv6));
        all.addAll(PolicyRules.all(socket, ipv6));
      }
      return all;
    }
  }

  /** Settings of bridge ports. */
  private static final class BridgePorts {

    private static final int SET = 19;
    private static final byte OF_BRIDGE = 7;
    private static final int IFLA_PROTINFO = 12;
    /** Lets a bridge send frames back through the port they came from. */
    static final int HAIRPIN = 4;
    /** Stops frames between ports that both have this setting. */
    static final int ISOLATED = 33;

    private BridgePorts() {}

    /** Turns a setting on. Ignored if the interface does not exist. */
    static Void set(NetlinkSocket socket, String port, int setting) {
      Links.index(socket, port).ifPresent(index -> {
        Message message = new Message(SET, Message.ACKNOWLEDGE).bytes(OF_BRIDGE, 0, 0, 0).integers(index, 0, 0)
            .nested(IFLA_PROTINFO, settings -> settings.attribute(setting, new byte[] {1}));
        Exchange.Response response = socket.get(message, data -> { });
        response.checkIgnoring(Errno.ENODEV, "change the bridge port " + port);
      });
      return null;
    }
  }

  /** Opens sockets in the namespace of the calling thread. */
  static final class Sockets {

    static {
      // Opening the first sockets makes the JVM start threads and other resources, which must not end up in another namespace.
      try (Channel datagram = DatagramChannel.open(); Channel stream = SocketChannel.open();
          Channel listening = ServerSocketChannel.open()) {
        assert datagram.isOpen() && stream.isOpen() && listening.isOpen();
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
    }

    private interface ChannelFactory<C extends NetworkChannel> {
      C open(StandardProtocolFamily family) throws IOException;
    }

    private Sockets() {}

    /** Loads this class, and the JVM's resources for sockets, in the namespace of the calling thread. */
    static void prepare() {}

    static DatagramChannel datagram(InetSocketAddress address) {
      return bound(DatagramChannel::open, address, "UDP");
    }

    static SocketChannel stream(InetSocketAddress address) {
      return bound(SocketChannel::open, address, "TCP");
    }

    static ServerSocketChannel listen(InetSocketAddress address) {
      return bound(ServerSocketChannel::open, address, "TCP");
    }

    private static <C extends NetworkChannel> C bound(ChannelFactory<C> factory, InetSocketAddress address, String protocol) {
      boolean ipv4 = address.getAddress() instanceof Inet4Address;
      try {
        C channel = factory.open(ipv4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
          channel.bind(address);
          return channel;
        } catch (IOException | RuntimeException refused) {
          channel.close();
          throw refused;
        }
      } catch (IOException refused) {
        throw new KernelException("cannot open " + address.getAddress().getHostAddress() + " port " + address.getPort()
            + " (" + protocol + "): " + refused.getMessage(), 0);
      }
    }
  }
}

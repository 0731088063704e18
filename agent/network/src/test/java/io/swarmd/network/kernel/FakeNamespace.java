package io.swarmd.network.kernel;

import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A network namespace in memory. Its sockets are real ones on this machine's loopback address, on any port. */
public final class FakeNamespace implements NetworkNamespace {

  private static final int NO_DEVICE = 19;

  private static long lastMac = 0x02_00_00_00_00_00L;

  private Path path;
  private volatile boolean activeClients;
  private volatile Map<Integer, IpAddress> inbound = Map.of();
  private volatile List<ClientConnection> clients = List.of();
  private volatile Map<Integer, Set<IpAddress>> listeners = Map.of();
  private final Predicate<FakeNamespace> endsWhenClosed;
  private final Map<String, FakeLink> links = new HashMap<>();
  private final Set<KernelObject> others = new HashSet<>();
  private final FakeFilter filter = new FakeFilter();
  private final List<Integer> mapChanges = new ArrayList<>();
  private int foreignChanges;
  private final Map<String, String> settings = new HashMap<>();
  private final List<IpAddress> forgottenDatagrams = new ArrayList<>();
  private final List<IpAddress> ended = new ArrayList<>();
  private final List<IpAddress> endedClients = new ArrayList<>();
  private final List<KernelObject> changes = new ArrayList<>();
  private final Set<String> claimed = new HashSet<>();

  FakeNamespace(Path path, Predicate<FakeNamespace> endsWhenClosed) {
    this.path = path;
    this.endsWhenClosed = endsWhenClosed;
  }

  @Override
  public boolean restoreRoute(LinkAddress address) {
    return false;
  }

  @Override
  public Watch watch(Consumer<Deletion> listener) {
    return () -> { };
  }

  @Override
  public synchronized Path path() {
    return path;
  }

  @Override
  public Object identity() {
    return System.identityHashCode(this);
  }

  synchronized void moveTo(Path other) {
    path = other;
  }

  @Override
  public synchronized Set<KernelObject> read() {
    Set<KernelObject> all = new HashSet<>(others);
    links.values().stream().filter(FakeLink::up).map(FakeLink::link).forEach(all::add);
    return all;
  }

  @Override
  public synchronized Set<Link> links() {
    return links.values().stream().filter(FakeLink::up).map(FakeLink::link).collect(Collectors.toSet());
  }

  @Override
  public synchronized void change(List<? extends KernelObject> removed, List<? extends KernelObject> put) {
    removed.forEach(object -> {
      if (object instanceof Link link) {
        removeLink(link.name());
      } else {
        others.remove(object);
      }
    });
    put.forEach(this::put);
    changes.addAll(removed);
    changes.addAll(put);
  }

  private void put(KernelObject object) {
    String name = FakeLink.nameIn(object);
    if (!name.isEmpty() && !links.containsKey(name)) {
      throw new KernelException("cannot put " + object + ": there is no interface " + name, NO_DEVICE);
    }
    if (object instanceof Link link) {
      // Like Linux, which deletes neighbour entries when the interface's MAC address changes.
      if (link.mac().isPresent() && !links.get(name).link().mac().equals(link.mac())) {
        others.removeIf(other -> other instanceof Neighbour neighbour && neighbour.link().equals(name));
      }
      links.computeIfPresent(name, (same, made) -> made.with(link));
    } else {
      others.removeIf(other -> isSame(other, object));
      others.add(object);
    }
  }

  private static boolean isSame(KernelObject one, KernelObject other) {
    return switch (one) {
      case Neighbour there when other instanceof Neighbour put ->
          there.link().equals(put.link()) && there.address().equals(put.address());
      case Forwarding there when other instanceof Forwarding put ->
          there.link().equals(put.link()) && there.mac().equals(put.mac());
      case LinkAddress there when other instanceof LinkAddress put ->
          there.link().equals(put.link()) && there.address().equals(put.address());
      default -> one.equals(other);
    };
  }

  @Override
  public synchronized boolean leadsTo(NetworkNamespace other) {
    return links.values().stream().anyMatch(link -> link.otherPlace().filter(place -> place == other).isPresent());
  }

  private synchronized void removeLink(String name) {
    FakeLink gone = links.remove(name);
    others.removeIf(object -> FakeLink.nameIn(object).equals(name));
    if (gone != null) {
      gone.otherPlace().ifPresent(place -> place.removeLink(gone.otherName()));
    }
  }

  synchronized void vanish() {
    List.copyOf(links.keySet()).forEach(this::removeLink);
  }

  private synchronized void createLink(String name, int mtu, Optional<FakeNamespace> other, String otherName,
      Optional<Vxlan> vxlan) {
    links.putIfAbsent(name, new FakeLink(new Link(name, mtu, Optional.of(new MacAddress(++lastMac)), Optional.empty()), false,
        other, otherName, vxlan));
  }

  @Override
  public synchronized void rename(String link, String newName) {
    FakeLink made = links.remove(link);
    if (made == null) {
      throw new KernelException("there is no interface " + link, NO_DEVICE);
    }
    links.put(newName, made.named(newName));
    made.otherPlace().ifPresent(place -> place.renamePeer(made.otherName(), newName));
  }

  private synchronized void renamePeer(String link, String name) {
    links.computeIfPresent(link, (same, made) -> made.withOtherNamed(name));
  }

  @Override
  public void addBridge(String name) {
    createLink(name, 1500, Optional.empty(), "", Optional.empty());
  }

  @Override
  public synchronized void addVeth(String name, NetworkNamespace other, String otherName, int mtu) {
    FakeNamespace place = (FakeNamespace) other;
    FakeLink there = links.get(name);
    if (there == null || there.otherPlace().filter(place::equals).isEmpty() || !there.otherName().equals(otherName)) {
      removeLink(name);
      place.removeLink(otherName);
      createLink(name, mtu, Optional.of(place), otherName, Optional.empty());
      place.createLink(otherName, mtu, Optional.of(this), name, Optional.empty());
    }
  }

  @Override
  public boolean addVxlan(Vxlan vxlan, NetworkNamespace into) {
    FakeNamespace place = (FakeNamespace) into;
    if (place.vxlan(vxlan.name()).equals(Optional.of(vxlan))) {
      return false;
    }
    place.removeLink(vxlan.name());
    place.createLink(vxlan.name(), vxlan.mtu(), Optional.of(this), "", Optional.of(vxlan));
    return true;
  }

  /** Returns the settings of a VXLAN interface. */
  public synchronized Optional<Vxlan> vxlan(String name) {
    return Optional.ofNullable(links.get(name)).flatMap(FakeLink::vxlan);
  }

  @Override
  public synchronized void filter(String rules) {
    filter.run(rules);
  }

  /** Changes rules like another program would. */
  public synchronized void changeExternally(String rules) {
    filter.run(rules);
    foreignChanges++;
  }

  @Override
  public synchronized int foreignChanges() {
    return foreignChanges;
  }

  @Override
  public synchronized void changeMaps(String table, boolean ipv4, List<MapEntry> removed, List<MapEntry> put) {
    filter.change((ipv4 ? "ip " : "ip6 ") + table, removed, put);
    mapChanges.add(removed.size() + put.size());
  }

  /** Returns the number of map entries in each change. */
  public synchronized List<Integer> mapChanges() {
    return List.copyOf(mapChanges);
  }

  @Override
  public synchronized Set<MapEntry> readMap(String table, boolean ipv4, String map) {
    return filter.entries((ipv4 ? "ip " : "ip6 ") + table, map);
  }

  @Override
  public synchronized String listTable(String family, String table) {
    return filter.list(family + " " + table);
  }

  /** Returns all nft commands in order. */
  public synchronized List<String> filtered() {
    return filter.texts();
  }

  @Override
  public synchronized void endConnections(Collection<IpAddress> sentTo) {
    ended.addAll(sentTo);
  }

  @Override
  public synchronized void endConnectionsFrom(Collection<IpAddress> clients) {
    endedClients.addAll(clients);
  }

  public synchronized List<IpAddress> endedClients() {
    return List.copyOf(endedClients);
  }

  @Override
  public Set<IpAddress> trackedSources() {
    return Set.of();
  }

  @Override
  public Set<IpAddress> trackedDestinations() {
    return Set.of();
  }

  @Override
  public Set<Integer> inboundConnections(Set<IpAddress> own) {
    Map<Integer, IpAddress> found = new HashMap<>(inbound);
    found.values().retainAll(own);
    return found.keySet();
  }

  /** @param destinations by connection id */
  public void setInboundConnections(Map<Integer, IpAddress> destinations) {
    inbound = destinations;
  }

  @Override
  public synchronized void forgetDatagrams(Collection<IpAddress> sentTo) {
    forgottenDatagrams.addAll(sentTo);
  }

  @Override
  public void forgetUnanswered(Collection<IpAddress> sentTo, IntPredicate ports) {}

  @Override
  public TrafficTap trafficTap(String link) {
    throw new KernelException("this kernel carries no packets", 0);
  }

  @Override
  public EchoSocket echoSocket(String link) {
    throw new KernelException("this kernel carries no packets", 0);
  }

  @Override
  public void redirectDatagrams(Map<PortRange, Set<IpAddress>> answering) {}

  public synchronized List<IpAddress> endedConnections() {
    return List.copyOf(ended);
  }

  public synchronized List<IpAddress> forgottenDatagrams() {
    return List.copyOf(forgottenDatagrams);
  }

  @Override
  public synchronized void set(String setting, String value) {
    settings.put(setting, value);
  }

  @Override
  public synchronized void setIfSupported(Map<String, String> several) {
    settings.putAll(several);
  }

  @Override
  public void enableHairpin(String bridgePort) {}

  @Override
  public void isolate(String bridgePort) {}

  @Override
  public synchronized String setting(String setting) {
    return settings.getOrDefault(setting, "");
  }

  public synchronized Map<String, String> settings() {
    return Map.copyOf(settings);
  }

  /** Returns the objects that were removed or put since the previous call. */
  public synchronized List<KernelObject> changes() {
    List<KernelObject> since = List.copyOf(changes);
    changes.clear();
    return since;
  }

  @Override
  public DatagramChannel datagram(InetSocketAddress address) {
    return LoopbackSockets.datagram();
  }

  @Override
  public SocketChannel stream(InetSocketAddress address) {
    return LoopbackSockets.stream();
  }

  @Override
  public ServerSocketChannel listen(InetSocketAddress address) {
    return LoopbackSockets.server();
  }

  @Override
  public DatagramChannel sharedDatagram(InetSocketAddress address) {
    return datagram(address);
  }

  @Override
  public ServerSocketChannel sharedListener(InetSocketAddress address) {
    return listen(address);
  }

  @Override
  public Set<Integer> ipv4OnlyPorts() {
    return Set.of();
  }

  @Override
  public Map<Integer, Set<IpAddress>> listeners(boolean datagrams) {
    return datagrams ? Map.of() : listeners;
  }

  public void setListeners(Map<Integer, Set<IpAddress>> byPort) {
    listeners = byPort;
  }

  @Override
  public boolean isServed(boolean datagrams, int port) {
    return false;
  }

  @Override
  public boolean hasActiveClients(Duration within) {
    return activeClients;
  }

  @Override
  public List<ClientConnection> clients() {
    return clients;
  }

  @Override
  public List<TaskWork.Connection> servers() {
    return List.of();
  }

  public void setClients(ClientConnection... connected) {
    clients = List.of(connected);
  }

  public void setActiveClients(boolean active) {
    activeClients = active;
  }

  @Override
  public boolean isConnected(Set<IpAddress> peers) {
    return false;
  }

  @Override
  public synchronized Optional<Claim> claim(String part) {
    return claimed.add(part) ? Optional.of(() -> free(part)) : Optional.empty();
  }

  private synchronized void free(String part) {
    claimed.remove(part);
  }

  @Override
  public void close() {
    if (endsWhenClosed.test(this)) {
      vanish();
    }
  }
}

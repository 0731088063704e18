package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves published ports by binding them, so that no other program on this machine can use them, and detects ports that are
 * already in use. Without this, the packet rules would silently take the traffic of a listening program. A range would need too
 * many sockets, so it is only compared with the machine's listeners when it is published. Not thread-safe.
 */
final class ReservedPorts implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ReservedPorts.class);
  private static final int MAX_LOGGED = 20;

  private final NetworkNamespace node;
  /** The wildcard address. The IPv6 one also accepts IPv4 clients. */
  private final String wildcardAddress;
  private final Function<ServerSocketChannel, CompletableFuture<Void>> listener;
  private final Map<PortRange, Reservation> reservations = new HashMap<>();
  /** Published ports that cannot be bound because a program uses them as the source port of outgoing connections. */
  private final Set<PortRange> sourcePorts = new HashSet<>();
  /** The published ranges, as last compared with the machine's listeners. */
  private NavigableSet<PortRange> ranges = new TreeSet<>();
  /** Published ports that another program uses, each on its own. */
  private volatile Set<PortRange> unavailable = Set.of();
  private Optional<PortRange> tunnel = Optional.empty();

  /** @param ended completes when the port is no longer served */
  private record Reservation(NetworkChannel channel, CompletableFuture<Void> ended) {}

  /** @param listener serves the sockets of TCP ports; only clients of the IPv6 loopback address reach them */
  ReservedPorts(NetworkNamespace node, Function<ServerSocketChannel, CompletableFuture<Void>> listener) {
    this.node = node;
    this.wildcardAddress = node.setting("ipv6/conf/all/disable_ipv6").equals("0") ? "::" : "0.0.0.0";
    this.listener = listener;
  }

  /** Reserves a port. Returns false when another program uses it. */
  boolean reserve(PortRange key) {
    return reservations.containsKey(key) || bind(key).isPresent();
  }

  /** Reserves a port for one task. Returns false when another program uses it, or it is already published here. */
  boolean reserveExclusively(PortRange key) {
    return !reservations.containsKey(key) && !sourcePorts.contains(key) && bind(key).isPresent();
  }

  /**
   * Reserves any free port.
   *
   * @return its number
   * @throws UncheckedIOException when no port is free
   */
  int reserveAny(PortConfig.Protocol protocol) {
    return bind(new PortRange(protocol, 0))
        .orElseThrow(() -> new UncheckedIOException(new IOException("this node has no free port"))).first();
  }

  private Optional<PortRange> bind(PortRange key) {
    try {
      InetSocketAddress wildcard = new InetSocketAddress(wildcardAddress, key.first());
      NetworkChannel channel = switch (key.protocol()) {
        case TCP -> node.listen(wildcard);
        case UDP -> node.datagram(wildcard);
        // Java has no SCTP sockets. A number that is free for UDP will do.
        case SCTP, UNRECOGNIZED -> key.first() == 0 ? node.datagram(wildcard) : DatagramChannel.open();
      };
      int number = key.first() == 0 ? ((InetSocketAddress) channel.getLocalAddress()).getPort() : key.first();
      PortRange taken = new PortRange(key.protocol(), number);
      sourcePorts.remove(taken);
      reservations.put(taken, new Reservation(channel, channel instanceof ServerSocketChannel server
          ? listener.apply(server) : CompletableFuture.completedFuture(null)));
      return Optional.of(taken);
    } catch (IOException | RuntimeException inUse) {
      return acceptSourcePort(key) ? Optional.of(key) : Optional.empty();
    }
  }

  /**
   * Accepts a port that is only the source port of outgoing connections. Machines use any port above 32,767 for those, which is
   * no reason to refuse clients of a service.
   */
  private boolean acceptSourcePort(PortRange key) {
    boolean isKnown = key.protocol() == PortConfig.Protocol.TCP || key.protocol() == PortConfig.Protocol.UDP;
    boolean isFree = key.first() != 0 && isKnown
        && !node.isServed(key.protocol() == PortConfig.Protocol.UDP, key.first());
    if (isFree) {
      sourcePorts.add(key);
    }
    return isFree;
  }

  void release(PortRange key) {
    sourcePorts.remove(key);
    Optional.ofNullable(reservations.remove(key)).ifPresent(ReservedPorts::close);
  }

  /**
   * Reserves the published ports and releases all ports that are in neither set. Ports that another program uses keep their
   * traffic, and are logged once.
   *
   * @param tunnel the port of the node's tunnel. It is never taken, not even while the tunnel is being created again
   */
  void reserveOnly(Set<PortRange> published, Set<PortRange> others, Optional<PortRange> tunnel) {
    others.stream().filter(sourcePorts::contains).forEach(this::reserve);
    Set<PortRange> busy = new HashSet<>();
    Set<PortRange> free = new HashSet<>(others);
    this.tunnel = tunnel;
    published.stream().filter(PortRange::isSingle).forEach(port -> (!isTunnel(port) && reserve(port) ? free : busy).add(port));
    keepOnly(free::contains);
    NavigableSet<PortRange> wanted =
        published.stream().filter(range -> !range.isSingle()).collect(Collectors.toCollection(TreeSet::new));
    if (!wanted.equals(ranges) || unavailable.stream().anyMatch(port -> port.findIn(wanted).isPresent())) {
      listeners(wanted).filter(port -> !others.contains(port) && !isTaken(port)).forEach(busy::add);
    }
    tunnel.filter(port -> port.findIn(wanted).isPresent()).ifPresent(busy::add);
    ranges = wanted;
    report(busy.stream().filter(port -> !unavailable.contains(port)).sorted().toList());
    unavailable = Set.copyOf(busy);
  }

  /** A program that binds a port of a published range comes too late, as it would for a reserved port. */
  private boolean isTaken(PortRange port) {
    return port.findIn(ranges).isPresent() && !unavailable.contains(port);
  }

  private boolean isTunnel(PortRange port) {
    return tunnel.equals(Optional.of(port));
  }

  private Stream<PortRange> listeners(NavigableSet<PortRange> within) {
    List<PortRange> found = new ArrayList<>();
    try {
      within.stream().map(PortRange::protocol).distinct().filter(protocol -> protocol != PortConfig.Protocol.SCTP)
          .forEach(protocol -> node.listeners(protocol == PortConfig.Protocol.UDP).keySet()
              .forEach(number -> found.add(new PortRange(protocol, number))));
    } catch (KernelException noSocketDiagnostics) {
      return within.stream().flatMap(PortRange::singles).filter(port -> !isTaken(port) && !canBind(port));
    }
    return found.stream().filter(port -> port.findIn(within).isPresent());
  }

  private boolean canBind(PortRange port) {
    boolean isFree = reserveExclusively(port);
    if (isFree) {
      release(port);
    }
    return isFree;
  }

  private void report(List<PortRange> busy) {
    busy.stream().limit(MAX_LOGGED).forEach(port -> log.warn("this node does not answer on published port {}: {}", port,
        isTunnel(port) ? "swarmd's tunnel uses it; --tunnel-port moves the tunnel"
            : "another program of this machine uses it"));
  }

  /** Returns whether a port that was in use has become free. */
  boolean hasFreedPort() {
    List<PortRange> inRanges = new ArrayList<>();
    for (PortRange port : unavailable) {
      if (isTunnel(port)) {
        continue;
      }
      if (port.findIn(ranges).isPresent()) {
        inRanges.add(port);
      } else if (reserve(port)) {
        return true;
      }
    }
    return !inRanges.isEmpty() && !listeners(ranges).collect(Collectors.toSet()).containsAll(inRanges);
  }

  /** Any thread may call this. */
  Set<PortRange> unavailable() {
    return unavailable;
  }

  private void keepOnly(Predicate<PortRange> wanted) {
    sourcePorts.removeIf(wanted.negate());
    Set.copyOf(reservations.keySet()).stream().filter(key -> !wanted.test(key)).forEach(this::release);
  }

  private static void close(Reservation port) {
    try {
      port.channel().close();
      port.ended().join();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    unavailable = Set.of();
    ranges = new TreeSet<>();
    keepOnly(key -> false);
  }
}

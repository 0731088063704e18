package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.PortKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves published ports by binding them, so that no other program on this machine can use them, and detects ports that are
 * already in use. Without this, the packet rules would silently take the traffic of a listening program. Not thread-safe.
 */
final class ReservedPorts implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ReservedPorts.class);

  private final NetworkNamespace node;
  /** The wildcard address. The IPv6 one also accepts IPv4 clients. */
  private final String wildcardAddress;
  private final Function<ServerSocketChannel, CompletableFuture<Void>> listener;
  private final Map<PortKey, Reservation> reservations = new HashMap<>();
  /** Published ports that cannot be bound because a program uses them as the source port of outgoing connections. */
  private final Set<PortKey> sourcePorts = new HashSet<>();
  /** Published ports that another program uses. */
  private volatile Set<PortKey> unavailable = Set.of();

  /** @param ended completes when the port is no longer served */
  private record Reservation(NetworkChannel channel, CompletableFuture<Void> ended) {}

  /** @param listener serves the sockets of TCP ports; only clients of the IPv6 loopback address reach them */
  ReservedPorts(NetworkNamespace node, Function<ServerSocketChannel, CompletableFuture<Void>> listener) {
    this.node = node;
    this.wildcardAddress = node.setting("ipv6/conf/all/disable_ipv6").equals("0") ? "::" : "0.0.0.0";
    this.listener = listener;
  }

  /** Reserves a port. Returns false when another program uses it. */
  boolean reserve(PortKey key) {
    return reservations.containsKey(key) || bind(key).isPresent();
  }

  /** Reserves a port for one task. Returns false when another program uses it, or it is already published here. */
  boolean reserveExclusively(PortKey key) {
    return !reservations.containsKey(key) && !sourcePorts.contains(key) && bind(key).isPresent();
  }

  /**
   * Reserves any free port.
   *
   * @return its number
   * @throws UncheckedIOException when no port is free
   */
  int reserveAny(PortConfig.Protocol protocol) {
    return bind(new PortKey(protocol, 0))
        .orElseThrow(() -> new UncheckedIOException(new IOException("this node has no free port"))).number();
  }

  private Optional<PortKey> bind(PortKey key) {
    try {
      InetSocketAddress wildcard = new InetSocketAddress(wildcardAddress, key.number());
      NetworkChannel channel = switch (key.protocol()) {
        case TCP -> node.listen(wildcard);
        case UDP -> node.datagram(wildcard);
        // Java has no SCTP sockets. A number that is free for UDP will do.
        case SCTP, UNRECOGNIZED -> key.number() == 0 ? node.datagram(wildcard) : DatagramChannel.open();
      };
      int number = key.number() == 0 ? ((InetSocketAddress) channel.getLocalAddress()).getPort() : key.number();
      PortKey taken = new PortKey(key.protocol(), number);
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
  private boolean acceptSourcePort(PortKey key) {
    boolean isKnown = key.protocol() == PortConfig.Protocol.TCP || key.protocol() == PortConfig.Protocol.UDP;
    boolean isFree = key.number() != 0 && isKnown
        && !node.isServed(key.protocol() == PortConfig.Protocol.UDP, key.number());
    if (isFree) {
      sourcePorts.add(key);
    }
    return isFree;
  }

  void release(PortKey key) {
    sourcePorts.remove(key);
    Optional.ofNullable(reservations.remove(key)).ifPresent(ReservedPorts::close);
  }

  /**
   * Reserves the published ports and releases all ports that are in neither set. Ports that another program uses keep their
   * traffic, and are logged once.
   *
   * @return the published ports that are reserved
   */
  Set<PortKey> reserveOnly(Set<PortKey> published, Set<PortKey> others) {
    others.stream().filter(sourcePorts::contains).forEach(this::reserve);
    Set<PortKey> free = published.stream().filter(this::reserve).collect(Collectors.toSet());
    Set<PortKey> busy = new HashSet<>(published);
    busy.removeAll(free);
    busy.stream().filter(port -> !unavailable.contains(port)).forEach(port -> log.warn(
        "this node does not answer on published port {}/{}: another program of this machine uses it",
        port.number(), port.protocol().name().toLowerCase(Locale.ROOT)));
    unavailable = Set.copyOf(busy);
    keepOnly(key -> free.contains(key) || others.contains(key));
    return free;
  }

  /** Any thread may call this. */
  Set<PortKey> unavailable() {
    return unavailable;
  }

  private void keepOnly(Predicate<PortKey> wanted) {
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
    keepOnly(key -> false);
  }
}

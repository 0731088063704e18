package io.swarmd.network.tunnel;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The peers of this node's WireGuard interface. Those that an earlier daemon left stay until the wanted ones are known. Methods
 * block. Not thread-safe.
 */
final class TunnelPeers implements AutoCloseable {

  /** Two peers that exchange packets agree on new keys more often than this. */
  private static final Duration SESSION = Duration.ofMinutes(3);

  private final TunnelDevice device;
  /** Where packets of each peer came from last. */
  private final Map<PublicKey, InetSocketAddress> endpoints = new HashMap<>();
  private Map<PublicKey, PeerStatus> found = Map.of();
  private Optional<Map<String, TunnelPeer>> wanted = Optional.empty();

  /** Takes ownership of the device. */
  TunnelPeers(TunnelDevice device) {
    this.device = device;
  }

  TunnelDevice device() {
    return device;
  }

  /** Returns the wanted peers by node id. */
  Map<String, TunnelPeer> wanted() {
    return wanted.orElse(Map.of());
  }

  /** Sets the wanted peers by node id, and writes the difference. */
  void set(Map<String, TunnelPeer> latest, Instant now) {
    Optional<Map<String, TunnelPeer>> before = wanted;
    wanted = Optional.of(latest);
    if (before.isEmpty()) {
      repair(now);
    } else if (!before.get().equals(latest)) {
      Map<PublicKey, TunnelPeer> old = byKey(before.get().values(), TunnelPeer::key);
      write(old, latest.values().stream().filter(peer -> !peer.equals(old.get(peer.key()))).toList());
    }
  }

  /** Reads the peers and writes what others changed. Returns the number of repaired ones. */
  int repair(Instant now) {
    found = byKey(device.peers(), peer -> peer.settings().key());
    found.forEach((key, peer) -> peer.endpoint().ifPresent(from -> endpoints.put(key, from)));
    return wanted.map(peers -> write(found.values().stream().map(PeerStatus::settings)
        .collect(Collectors.toMap(TunnelPeer::key, Function.identity())), peers.values().stream()
        .filter(peer -> !isAsWanted(found.get(peer.key()), peer, now)).toList())).orElse(0);
  }

  /** Returns the state of the wanted peers by node id, as last read. */
  Map<String, PeerStatus> found() {
    Map<String, PeerStatus> byNode = new HashMap<>();
    wanted().forEach((id, peer) -> Optional.ofNullable(found.get(peer.key())).ifPresent(status -> byNode.put(id, status)));
    return byNode;
  }

  private static <T> Map<PublicKey, T> byKey(Collection<T> peers, Function<T, PublicKey> key) {
    return peers.stream().collect(Collectors.toMap(key, Function.identity(), (one, other) -> other));
  }

  /** A peer may reply from an endpoint other than the advertised one: its NAT chooses the port. */
  private static boolean isAsWanted(PeerStatus there, TunnelPeer peer, Instant now) {
    return there != null && there.settings().keepAlive() == peer.keepAlive()
        && there.settings().addresses().equals(peer.addresses())
        && (peer.endpoint().isEmpty() || peer.endpoint().equals(there.endpoint())
            || there.lastHandshake().filter(last -> last.isAfter(now.minus(SESSION))).isPresent());
  }

  /** Removes peers that are no longer wanted, and writes some of the wanted ones. Returns the number of both. */
  private int write(Map<PublicKey, TunnelPeer> before, List<TunnelPeer> put) {
    Map<PublicKey, TunnelPeer> now = byKey(wanted().values(), TunnelPeer::key);
    List<PublicKey> removed = before.keySet().stream().filter(key -> !now.containsKey(key)).toList();
    if (!removed.isEmpty() || !put.isEmpty()) {
      // An address moves from one peer to another when the second is written, so that no packet finds it missing.
      Comparator<TunnelPeer> byGain = Comparator.comparingInt(peer ->
          Optional.ofNullable(before.get(peer.key())).map(old -> old.addresses().size()).orElse(0) - peer.addresses().size());
      device.change(removed, put.stream().sorted(byGain).map(peer -> withEndpoint(peer, before)).toList());
    }
    endpoints.keySet().retainAll(now.keySet());
    return removed.size() + put.size();
  }

  /** A peer that was missing is reached at once where it was last, even if others have to wait for its connection. */
  private TunnelPeer withEndpoint(TunnelPeer peer, Map<PublicKey, TunnelPeer> before) {
    return peer.endpoint().isPresent() || before.containsKey(peer.key()) ? peer : new TunnelPeer(
        peer.key(), Optional.ofNullable(endpoints.get(peer.key())), peer.keepAlive(), peer.addresses());
  }

  /** Closes the device. The interface keeps its peers. */
  @Override
  public void close() {
    device.close();
  }
}

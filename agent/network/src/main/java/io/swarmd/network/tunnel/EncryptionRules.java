package io.swarmd.network.tunnel;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkNode.Encryption;
import io.swarmd.network.tunnel.PublicPeers.Mode;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides for each peer on the internet whether its traffic goes through the tunnel (docs/reference/data-plane.md, 7). Times are
 * monotonic. Does no I/O. Not thread-safe.
 */
final class EncryptionRules {

  /** Covers three lost handshakes, and the time until the managers notice that a peer is down. */
  static final Duration TRIAL = Duration.ofSeconds(20);
  /** Nodes cannot tell that a peer was removed, so absent ones are forgotten only beyond this number. */
  private static final int MAX_REMEMBERED = 10_000;

  /** By node id, including peers that are absent now. */
  private final Map<String, Mode> modes;
  /** Since when the tunnel to a peer could have passed its test. */
  private final Map<String, Duration> testedSince = new HashMap<>();
  /** The present peers that may encrypt. */
  private final Set<String> peers = new HashSet<>();
  private boolean hasEarlierTraffic;

  /**
   * @param remembered the result of {@link #remembered} before a restart
   * @param hasEarlierTraffic whether the peers of the first update may exchange clear text with this node already
   */
  EncryptionRules(Map<String, Mode> remembered, boolean hasEarlierTraffic) {
    this.modes = new HashMap<>(remembered);
    this.hasEarlierTraffic = hasEarlierTraffic;
  }

  /** @param own what this node supports */
  void update(Collection<NetworkNode> latest, Encryption own, Duration now) {
    peers.clear();
    for (NetworkNode peer : latest) {
      String id = peer.getNodeId();
      if (own == Encryption.UNSUPPORTED || peer.getEncryption() == Encryption.UNSUPPORTED) {
        modes.put(id, Mode.CLEAR);
        continue;
      }
      peers.add(id);
      boolean supported = own == Encryption.SUPPORTED && peer.getEncryption() == Encryption.SUPPORTED;
      Mode mode = modes.getOrDefault(id, hasEarlierTraffic ? Mode.CLEAR : Mode.TRIAL);
      if (!mode.isEncrypted() && supported && peer.getReady()) {
        testedSince.putIfAbsent(id, now);
      } else {
        testedSince.remove(id);
      }
      modes.put(id, mode == Mode.TRIAL && (!supported || hasFailed(id, now)) ? Mode.CLEAR : mode);
    }
    hasEarlierTraffic = false;
    testedSince.keySet().retainAll(peers);
    if (modes.size() > MAX_REMEMBERED) {
      modes.keySet().retainAll(peers);
    }
  }

  /** Records that the peer has answered a full-size packet through the tunnel. */
  void confirm(String nodeId) {
    modes.put(nodeId, Mode.ENCRYPTED);
    testedSince.remove(nodeId);
  }

  /** Records that the peer sends only through the tunnel. That counts once this node does, too. */
  void peerSwitched(String nodeId) {
    modes.replace(nodeId, Mode.ENCRYPTED, Mode.BOTH_ENCRYPTED);
  }

  private boolean hasFailed(String nodeId, Duration now) {
    return testedSince.containsKey(nodeId) && now.minus(testedSince.get(nodeId)).compareTo(TRIAL) >= 0;
  }

  PublicPeers current() {
    return new PublicPeers(peers.stream().collect(Collectors.toMap(id -> id, modes::get)));
  }

  /** Returns the peers whose tunnel has not passed its test in time, sorted. */
  List<String> failed(Duration now) {
    return testedSince.keySet().stream().filter(id -> hasFailed(id, now)).sorted().toList();
  }

  /** Returns whether the test of some tunnel has begun recently. */
  boolean isTesting(Duration now) {
    return testedSince.keySet().stream().anyMatch(id -> !hasFailed(id, now));
  }

  /** Returns what has to outlast a restart. A trial just starts again. */
  Map<String, Mode> remembered() {
    Map<String, Mode> decided = new HashMap<>(modes);
    decided.values().removeAll(Set.of(Mode.TRIAL));
    return decided;
  }
}

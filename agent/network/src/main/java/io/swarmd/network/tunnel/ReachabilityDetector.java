package io.swarmd.network.tunnel;

import io.swarmd.loop.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detects nodes that this one cannot reach directly. WireGuard acknowledges all data within 10 s, so a longer silence means that
 * packets are lost. A node that answers again is on probation for a while, which grows each time it falls silent: every change
 * makes both ends switch paths.
 */
final class ReachabilityDetector {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(15);

  /**
   * For a peer that initiates the connection: its port may have just changed, which shows only when it sends again after 25 s.
   */
  private static final Duration INITIATOR_REPLY_TIMEOUT = Duration.ofSeconds(30);

  private static final Backoff PROBATION = new Backoff(Duration.ofSeconds(30), Duration.ofMinutes(10));

  /** A packet without data, which is not answered. */
  private static final int KEEP_ALIVE_BYTES = 32;

  private final Map<String, Peer> peers = new HashMap<>();

  /** @param unreachable the nodes that were unreachable when the daemon last ran */
  ReachabilityDetector(Set<String> unreachable) {
    unreachable.forEach(id -> peers.computeIfAbsent(id, any -> new Peer()).fall());
  }

  /**
   * Compares the traffic with that of the previous call.
   *
   * @param now monotonic time
   * @param found the nodes that should respond, by id
   * @param settings their desired settings
   * @param relays the nodes that forward packets meanwhile. There is no probation while none of them responds
   */
  void check(Duration now, Map<String, PeerStatus> found, Map<String, TunnelPeer> settings, Set<String> relays) {
    peers.keySet().retainAll(found.keySet());
    found.forEach((id, status) -> peers.computeIfAbsent(id, any -> new Peer())
        .check(now, status, settings.get(id).endpoint().isPresent() ? REPLY_TIMEOUT : INITIATOR_REPLY_TIMEOUT));
    if (unreachable().containsAll(relays)) {
      peers.values().forEach(peer -> peer.endProbation(now));
    }
  }

  Set<String> unreachable() {
    Set<String> unreachable = new TreeSet<>();
    peers.forEach((id, peer) -> {
      if (peer.unreachable) {
        unreachable.add(id);
      }
    });
    return unreachable;
  }

  private static final class Peer {

    private Optional<PeerStatus> before = Optional.empty();
    private Optional<Duration> sentAt = Optional.empty();
    private Optional<Duration> repliedAt = Optional.empty();
    private boolean unreachable;
    /** While marked unreachable: when it started responding again. */
    private Optional<Duration> backSince = Optional.empty();
    private Optional<Duration> recoveredAt = Optional.empty();
    private Duration probation = PROBATION.initial();

    void fall() {
      unreachable = true;
      backSince = Optional.empty();
    }

    void check(Duration now, PeerStatus status, Duration patience) {
      PeerStatus last = before.orElse(status);
      before = Optional.of(status);
      if (status.receivedBytes() > last.receivedBytes()) {
        sentAt = Optional.empty();
        repliedAt = Optional.of(now);
        backSince = backSince.or(() -> Optional.of(now));
      } else if (status.sentBytes() - last.sentBytes() > KEEP_ALIVE_BYTES) {
        sentAt = sentAt.or(() -> Optional.of(now));
      }
      boolean silent = hasElapsed(sentAt, patience, now);
      if (unreachable) {
        probe(now, silent);
      } else if (silent) {
        probation = hasElapsed(recoveredAt, PROBATION.max(), now) || recoveredAt.isEmpty() ? PROBATION.initial()
          : PROBATION.next(probation);
        fall();
      }
    }

    /** Marks a node reachable once it has responded throughout its probation. Both ends send every 25 s meanwhile. */
    private void probe(Duration now, boolean silent) {
      if (silent || hasElapsed(repliedAt, INITIATOR_REPLY_TIMEOUT, now)) {
        backSince = Optional.empty();
      } else if (hasElapsed(backSince, probation, now)) {
        endProbation(now);
      }
    }

    void endProbation(Duration now) {
      if (unreachable && backSince.isPresent()) {
        unreachable = false;
        recoveredAt = Optional.of(now);
      }
    }

      private static boolean hasElapsed(Optional<Duration> since, Duration time, Duration now) {
      return since.filter(begin -> now.minus(begin).compareTo(time) >= 0).isPresent();
    }
  }
}

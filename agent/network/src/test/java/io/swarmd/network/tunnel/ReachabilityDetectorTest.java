package io.swarmd.network.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReachabilityDetectorTest {

  private static final int CHECK_SECONDS = 5;

  private final ReachabilityDetector watch = new ReachabilityDetector(Set.of());
  private Optional<InetSocketAddress> endpoint = Optional.of(new InetSocketAddress("192.0.2.6", 51820));
  private Set<String> relays = Set.of("n1");
  private long second;
  private long received;
  private long sent;

  /** Lets time pass, with this traffic every five seconds. */
  private void pass(long seconds, int receivedBytes, int sentBytes) {
    for (long end = second + seconds; second < end; second += CHECK_SECONDS) {
      received += receivedBytes;
      sent += sentBytes;
      check(watch);
    }
  }

  private void check(ReachabilityDetector at) {
    TunnelPeer peer = new TunnelPeer(FakeWireGuard.key(6), endpoint, true, Set.of());
    at.check(Duration.ofSeconds(second), Map.of("n6", new PeerStatus(peer, Optional.empty(), received, sent)), Map.of("n6", peer),
        relays);
  }

  private boolean isUnreachable() {
    return watch.unreachable().contains("n6");
  }

  @Test
  void aNodeThatLeavesDataUnansweredFor15SecondsIsUnreachable() {
    pass(60, 100, 100);
    pass(15, 0, 148);
    assertThat(isUnreachable()).isFalse();

    pass(5, 0, 148);

    assertThat(isUnreachable()).isTrue();
  }

  @Test
  void keepalivesNeedNoReply() {
    pass(300, 0, 32);

    assertThat(isUnreachable()).isFalse();
  }

  /** Its NAT may have changed the port, which peers learn from its next packet. */
  @Test
  void initiatorGetsLongerTimeout() {
    endpoint = Optional.empty();
    pass(10, 100, 100);
    pass(30, 0, 148);
    assertThat(isUnreachable()).isFalse();

    pass(5, 0, 148);

    assertThat(isUnreachable()).isTrue();
  }

  @Test
  void probationGrowsWithEachFailure() {
    pass(10, 100, 100);
    pass(20, 0, 148);
    pass(30, 32, 32);
    assertThat(isUnreachable()).isTrue();
    pass(5, 32, 32);
    assertThat(isUnreachable()).isFalse();

    pass(20, 0, 148);
    pass(55, 32, 32);
    assertThat(isUnreachable()).isTrue();
    pass(10, 32, 32);
    assertThat(isUnreachable()).isFalse();
  }

  @Test
  void skipsProbationWithoutRelay() {
    relays = Set.of();
    pass(10, 100, 100);
    pass(20, 0, 148);
    assertThat(isUnreachable()).isTrue();

    pass(5, 92, 148);

    assertThat(isUnreachable()).isFalse();
  }

  /** Both are relays, and one of them is needed. */
  @Test
  void relaySkipsProbationWhenOtherRelayFails() {
    TunnelPeer one = new TunnelPeer(FakeWireGuard.key(7), endpoint, true, Set.of());
    TunnelPeer other = new TunnelPeer(FakeWireGuard.key(8), endpoint, true, Set.of());
    Map<String, TunnelPeer> settings = Map.of("n7", one, "n8", other);
    for (int look = 0; look < 12; look++) {
      watch.check(Duration.ofSeconds((long) CHECK_SECONDS * look), Map.of(
          "n7", new PeerStatus(one, Optional.empty(), Math.max(0, look - 5), 148L * look),
          "n8", new PeerStatus(other, Optional.empty(), Math.min(look, 6), 148L * look)), settings, settings.keySet());
      assertThat(watch.unreachable()).isEqualTo(look < 4 ? Set.of() : look < 10 ? Set.of("n7") : Set.of("n8"));
    }
  }

  @Test
  void singleReplyDoesNotEndProbation() {
    pass(10, 100, 100);
    pass(20, 0, 148);
    pass(5, 92, 148);

    pass(600, 0, 148);

    assertThat(isUnreachable()).isTrue();
  }

  @Test
  void unreachableStateSurvivesRestart() {
    ReachabilityDetector next = new ReachabilityDetector(Set.of("n6"));

    assertThat(next.unreachable()).containsExactly("n6");
    check(next);
    assertThat(next.unreachable()).containsExactly("n6");
  }
}

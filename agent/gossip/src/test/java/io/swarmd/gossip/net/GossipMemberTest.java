package io.swarmd.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.gossip.GossipSettings;
import io.swarmd.gossip.Member;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("longer")
class GossipMemberTest {

  private static final String KEY = "0123456789abcdef";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static void awaitJoin(LoopbackMember one, LoopbackMember other) {
    one.gossip.engines(Set.of(other.address));
    await().atMost(TIMEOUT).untilAsserted(() -> {
      assertThat(one.members).extracting(Member::address).containsExactly(other.address);
      assertThat(other.members).extracting(Member::address).containsExactly(one.address);
    });
  }

  @Test
  void membersJoinAndLeave() throws IOException {
    try (LoopbackMember one = new LoopbackMember(KEY)) {
      try (LoopbackMember other = new LoopbackMember(KEY)) {
        awaitJoin(one, other);
      }
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(one.members).isEmpty());
    }
  }

  @Test
  @Tag("gossip-28")
  void membersWithOldKeysAreReported() throws IOException {
    try (LoopbackMember one = new LoopbackMember(KEY); LoopbackMember other = new LoopbackMember("fedcba9876543210")) {
      one.gossip.engines(Set.of(other.address));

      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(other.unreadable).containsExactly(one.address));
      assertThat(one.members).isEmpty();
    }
  }

  @Test
  @Tag("gossip-34")
  void invalidMessagesAreIgnored() throws IOException {
    try (LoopbackMember one = new LoopbackMember(KEY); LoopbackMember other = new LoopbackMember(KEY)) {
      InetAddress target = InetAddress.ofLiteral(one.address.toString());
      Random random = new Random(1);
      try (DatagramSocket socket = new DatagramSocket()) {
        for (int length = 0; length < 3000; length += 7) {
          byte[] garbage = new byte[length];
          random.nextBytes(garbage);
          socket.send(new DatagramPacket(garbage, length, target, GossipSettings.DOCKER_PORT));
        }
      }
      for (String beginning : new String[] {"", "0a", "0a7fffffff", "0affffffff", "0a0000001e01", "0600000000", "474554202f"}) {
        try (Socket socket = new Socket(target, GossipSettings.DOCKER_PORT)) {
          socket.getOutputStream().write(HexFormat.of().parseHex(beginning));
          socket.shutdownOutput();
          assertThat(socket.getInputStream().read()).as("closed after " + beginning).isEqualTo(-1);
        }
      }

      awaitJoin(one, other);
    }
  }

  @Test
  void aPortIsFreeOnceItsMemberIsClosed() throws IOException {
    try (LoopbackMember other = new LoopbackMember(KEY)) {
      LoopbackMember one = new LoopbackMember(KEY);
      for (int time = 0; time < 3; time++) {
        awaitJoin(one, other);
        one.close();
        one = new LoopbackMember(one.address, KEY);
      }
      one.close();
    }
  }

  @Test
  void reportsPortInUse() throws IOException {
    try (LoopbackMember one = new LoopbackMember(KEY)) {
      assertThatThrownBy(() -> new LoopbackMember(one.address, KEY)).isInstanceOf(IOException.class)
          .hasMessageContaining(one.address + ":7946");
    }
  }
}

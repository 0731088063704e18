package io.swarmd.gossip.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BroadcastsTest {

  private static final int AVAILABLE_BYTES = 100;

  private final Broadcasts broadcasts = new Broadcasts();

  private static byte[] message(int mark) {
    byte[] message = new byte[40];
    message[0] = (byte) mark;
    return message;
  }

  private List<Integer> next() {
    return broadcasts.next(AVAILABLE_BYTES, 2, 9).stream().map(message -> (int) message[0]).toList();
  }

  @Test
  void newestAndLeastSentGoFirst() {
    broadcasts.add("a", message(1));
    broadcasts.add("b", message(2));
    broadcasts.add("c", message(3));

    assertThat(next()).containsExactly(3, 2);
    assertThat(next()).containsExactly(1, 3);
  }

  @Test
  void eachMessageIsSentSeveralTimes() {
    broadcasts.add("a", message(1));

    for (int time = 0; time < 4; time++) {
      assertThat(next()).containsExactly(1);
    }
    assertThat(next()).isEmpty();
    assertThat(broadcasts.isEmpty()).isTrue();
  }

  @Test
  void aNewMessageReplacesAnOlderOneOnTheSameSubject() {
    broadcasts.add("a", message(1));
    broadcasts.add("a", message(2));

    assertThat(next()).containsExactly(2);
  }

  @Test
  void theQueueIsLimited() {
    for (int number = 0; number < 5000; number++) {
      broadcasts.add("subject" + number, message(0));
    }

    assertThat(broadcasts.size()).isEqualTo(1024);
  }
}

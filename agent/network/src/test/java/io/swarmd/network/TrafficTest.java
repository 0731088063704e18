package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that tasks on two machines reach each other, and services by their virtual IPs. */
@Tag("longer")
class TrafficTest extends CarryingMachines {

  @Test
  void tasksReachEachOtherAcrossMachines() throws IOException {
    NetworkNamespace one = run(1, 5);
    NetworkNamespace other = run(2, 6);
    update(5, 6);

    awaitAnswer(one, "10.0.7.6", "6");
    assertThat(Greeter.ask(one, "fd00:7::6")).isEqualTo("6");
    assertThat(Greeter.ask(other, "10.0.7.5")).isEqualTo("5");
  }

  @Test
  @Tag("data-plane-4")
  void aVirtualIpSpreadsConnectionsEvenly() throws IOException {
    NetworkNamespace client = run(1, 5);
    NetworkNamespace backend = run(1, 6);
    run(2, 7);
    run(2, 8);
    update(6, 7, 8);
    awaitAnswer(client, "10.0.7.8", "8");

    assertThat(answers(900, () -> Greeter.ask(client, VIRTUAL))).satisfies(TrafficTest::isEven);
    assertThat(answers(900, () -> Greeter.askByDatagram(client, VIRTUAL))).satisfies(TrafficTest::isEven);
    assertThat(answers(40, () -> Greeter.ask(client, "fd00:7::64"))).containsOnlyKeys("6", "7", "8");
    assertThat(answers(40, () -> Greeter.ask(backend, VIRTUAL))).as("itself too").containsOnlyKeys("6", "7", "8");
  }

  private interface Question {
    String ask() throws IOException;
  }

  /** Returns the number of responses by task. */
  private static Map<String, Integer> answers(int times, Question question) throws IOException {
    Map<String, Integer> answers = new HashMap<>();
    for (int asked = 0; asked < times; asked++) {
      answers.merge(question.ask(), 1, Integer::sum);
    }
    return answers;
  }

  /** Each of the three tasks must serve 25 to 42 of 100 requests. */
  private static void isEven(Map<String, Integer> answers) {
    assertThat(answers).containsOnlyKeys("6", "7", "8");
    assertThat(answers.values()).allSatisfy(count -> assertThat(count).isBetween(225, 378));
  }

  @Test
  void aTaskReachesItselfByItsVirtualIpAndNobodyIsRefusedAtOnce() throws IOException {
    NetworkNamespace only = run(1, 5);
    update(5);
    awaitAnswer(only, VIRTUAL, "5");

    update();

    await().untilAsserted(() ->
        assertThatThrownBy(() -> Greeter.ask(only, VIRTUAL)).isInstanceOf(ConnectException.class));
  }

  @Test
  @Tag("data-plane-5")
  void changesOfBackendsLoseNoConnectionAndSendNobodyToWhoLeft() throws Exception {
    NetworkNamespace client = run(1, 5);
    run(1, 6);
    run(2, 7);
    run(2, 8);
    update(6, 7, 8);
    awaitAnswer(client, VIRTUAL, Greeter.ask(client, "10.0.7.6"));
    SocketChannel patient = Greeter.connect(client, VIRTUAL);
    open.add(patient);
    String partner = Greeter.ask(patient);

    for (int change = 0; change < 100; change++) {
      String left = Integer.toString(6 + (change + 2) % 3);
      update(6 + change % 3, 6 + (change + 1) % 3);
      assertThat(Greeter.ask(client, VIRTUAL)).isIn("6", "7", "8");
      await().pollInterval(Duration.ofMillis(10)).until(() -> !client.listTable("ip", "swarmd").contains("10.0.7." + left));
      assertThat(Greeter.ask(client, VIRTUAL)).isNotEqualTo(left);
      assertThat(Greeter.ask(patient)).isEqualTo(partner);
    }
  }
}

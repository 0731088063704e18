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
class TrafficTest extends OverlayMachines {

  @Test
  void tasksReachEachOtherAcrossMachines() throws IOException {
    NetworkNamespace one = run(1, 5);
    NetworkNamespace other = run(2, 6);
    update(5, 6);

    awaitResponse(one, "10.0.7.6", "6");
    assertThat(Greeter.query(one, "fd00:7::6")).isEqualTo("6");
    assertThat(Greeter.query(other, "10.0.7.5")).isEqualTo("5");
  }

  @Test
  @Tag("data-plane-4")
  void aVirtualIpSpreadsConnectionsEvenly() throws IOException {
    NetworkNamespace client = run(1, 5);
    NetworkNamespace backend = run(1, 6);
    run(2, 7);
    run(2, 8);
    update(6, 7, 8);
    awaitResponse(client, "10.0.7.8", "8");

    assertThat(responses(900, () -> Greeter.query(client, VIRTUAL))).satisfies(TrafficTest::isEven);
    assertThat(responses(900, () -> Greeter.queryByDatagram(client, VIRTUAL))).satisfies(TrafficTest::isEven);
    assertThat(responses(40, () -> Greeter.query(client, "fd00:7::64"))).containsOnlyKeys("6", "7", "8");
    assertThat(responses(40, () -> Greeter.query(backend, VIRTUAL))).as("itself too").containsOnlyKeys("6", "7", "8");
  }

  private interface Question {
    String ask() throws IOException;
  }

  /** Returns the number of responses by task. */
  private static Map<String, Integer> responses(int times, Question question) throws IOException {
    Map<String, Integer> responses = new HashMap<>();
    for (int asked = 0; asked < times; asked++) {
      responses.merge(question.ask(), 1, Integer::sum);
    }
    return responses;
  }

  /** Each of the three tasks must serve 25 to 42 of 100 requests. */
  private static void isEven(Map<String, Integer> responses) {
    assertThat(responses).containsOnlyKeys("6", "7", "8");
    assertThat(responses.values()).allSatisfy(count -> assertThat(count).isBetween(225, 378));
  }

  @Test
  void taskReachesOwnVirtualIpAndEmptyServiceFailsFast() throws IOException {
    NetworkNamespace only = run(1, 5);
    update(5);
    awaitResponse(only, VIRTUAL, "5");

    update();

    await().untilAsserted(() ->
        assertThatThrownBy(() -> Greeter.query(only, VIRTUAL)).isInstanceOf(ConnectException.class));
  }

  @Test
  @Tag("data-plane-5")
  void backendChangesLoseNoConnectionAndSkipRemovedBackends() throws Exception {
    NetworkNamespace client = run(1, 5);
    run(1, 6);
    run(2, 7);
    run(2, 8);
    update(6, 7, 8);
    awaitResponse(client, VIRTUAL, Greeter.query(client, "10.0.7.6"));
    SocketChannel patient = Greeter.connect(client, VIRTUAL);
    open.add(patient);
    String partner = Greeter.query(patient);

    for (int change = 0; change < 100; change++) {
      String left = Integer.toString(6 + (change + 2) % 3);
      update(6 + change % 3, 6 + (change + 1) % 3);
      assertThat(Greeter.query(client, VIRTUAL)).isIn("6", "7", "8");
      await().pollInterval(Duration.ofMillis(10)).until(() -> !client.listTable("ip", "swarmd").contains("10.0.7." + left));
      assertThat(Greeter.query(client, VIRTUAL)).isNotEqualTo(left);
      assertThat(Greeter.query(patient)).isEqualTo(partner);
    }
  }
}

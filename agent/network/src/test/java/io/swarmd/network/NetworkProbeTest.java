package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.ProbeAnswer;
import io.swarmd.api.v1.ProbeTarget;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Probes of the paths between tasks, on the real kernel. */
@Tag("longer")
class NetworkProbeTest extends OverlayMachines {

  private static final String DROP = """
      add table inet closed
      add chain inet closed input { type filter hook input priority 0; }
      add rule inet closed input %s drop
      """;

  private NetworkNamespace other;

  @BeforeEach
  void startTasks() {
    NetworkNamespace one = run(1, 5);
    other = run(2, 6);
    run(1, 7);
    update(5, 6, 7);
    awaitResponse(one, "10.0.7.6", "6");
  }

  private NetworkProbeResult probe(String... addresses) throws IOException {
    return nodes.get(1).probe("task5", NetworkProbe.newBuilder().setNetworkId("net7").addAllTargets(Stream.of(addresses)
        .map(address -> ProbeTarget.newBuilder().setTaskId("to " + address).setAddress(address).build()).toList()).build());
  }

  private ProbeAnswer answer(String address) throws IOException {
    return probe(address).getAnswers(0);
  }

  @Test
  void tasksOnBothNodesAnswerSmallAndLargePackets() throws IOException {
    NetworkProbeResult result = probe("10.0.7.6", "10.0.7.7", "fd00:7::6");

    assertThat(result.getMtu()).isEqualTo(1400);
    assertThat(result.getAnswersList()).extracting(ProbeAnswer::getTaskId)
        .containsExactlyInAnyOrder("to 10.0.7.6", "to 10.0.7.7", "to fd00:7::6");
    assertThat(result.getAnswersList()).allSatisfy(answer -> {
      assertThat(answer.getSmallAnswered()).isTrue();
      assertThat(answer.getLargeAnswered()).isTrue();
      assertThat(answer.getOnlyTcp()).isFalse();
      assertThat(answer.getMicroseconds()).isBetween(1, 900_000);
    });
  }

  /** Kernels allow each host a short burst of replies, then one per second. */
  @Test
  void repeatedProbesGetReplies() throws IOException {
    for (int time = 0; time < 5; time++) {
      assertThat(answer("10.0.7.6").getLargeAnswered()).as("time " + time).isTrue();
    }
  }

  @Test
  void closedPortGivesNoReply() throws IOException {
    kernels.get(2).own().filter(DROP.formatted("udp dport 4789"));

    assertThat(probe("10.0.7.6", "10.0.7.7").getAnswersList()).allSatisfy(answer -> {
      boolean isHere = answer.getTaskId().equals("to 10.0.7.7");
      assertThat(answer.getSmallAnswered()).isEqualTo(isHere);
      assertThat(answer.getLargeAnswered()).isEqualTo(isHere);
    });
  }

  @Test
  void smallMtuPathPassesOnlySmallPackets() throws IOException {
    machines.limitMtu(2, 1400);

    ProbeAnswer answer = answer("10.0.7.6");

    assertThat(answer.getSmallAnswered()).isTrue();
    assertThat(answer.getLargeAnswered()).isFalse();
  }

  @Test
  void taskThatDropsDatagramsAnswersByTcp() throws IOException {
    other.filter(DROP.formatted("meta l4proto udp"));

    ProbeAnswer answer = answer("10.0.7.6");

    assertThat(answer.getSmallAnswered()).isTrue();
    assertThat(answer.getOnlyTcp()).isTrue();
  }

  @Test
  void nodeSendsOnlyIntoNetworksOfTheTask() {
    for (String outside : List.of("192.0.2.2", "10.0.8.6", "127.0.0.1", "")) {
      assertThatThrownBy(() -> probe("10.0.7.6", outside)).isInstanceOf(IllegalStateException.class)
          .hasMessage("address " + outside + " is not in network net7");
    }
    assertThatThrownBy(() -> nodes.get(1).probe("task5", NetworkProbe.newBuilder().setNetworkId("net8").build()))
        .hasMessage("the task is in no overlay network net8");
    assertThatThrownBy(() -> nodes.get(1).probe("task6", NetworkProbe.newBuilder().setNetworkId("net7").build()))
        .hasMessage("the task's network is not open: try again once it runs");
  }
}

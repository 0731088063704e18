package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.time.WireTime;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockSkewTest {

  private final DispatcherFixture at = new DispatcherFixture(Samples.node("manager-1", NodeStatus.State.UNKNOWN),
      Samples.node("n1", NodeStatus.State.UNKNOWN), Samples.node("n2", NodeStatus.State.UNKNOWN));
  private final List<String> sessions = List.of(at.sessionId("manager-1"), at.sessionId("n1"), at.sessionId("n2"));

  private String problemsAfterHeartbeats(long... offsetSeconds) {
    for (int node = 1; node <= offsetSeconds.length; node++) {
      at.dispatcher.heartbeat("n" + node, HeartbeatRequest.newBuilder().setSessionId(sessions.get(node))
          .setTime(WireTime.timestamp(at.environment.now().plusSeconds(offsetSeconds[node - 1]))).build());
    }
    at.environment.runDue();
    return at.dispatcher.statuses().map(status -> status.getId() + ": " + status.getReason()).collect(Collectors.joining("; "));
  }

  @ParameterizedTest
  @CsvSource({
      "9, -9, ''",
      "90, 0, n1: its clock is 1m30s ahead of the leader host-manager-1",
      "0, -11, n2: its clock is 11s behind the leader host-manager-1",
      "-6912000, -6912001, manager-1: its clock is 80 days ahead of most nodes"})
  void twoHeartbeatsNameTheWrongClockWithoutAWrite(long first, long second, String expected) {
    long version = at.store.view().version();
    assertThat(problemsAfterHeartbeats(first, second)).isEmpty();
    assertThat(problemsAfterHeartbeats(first, second)).isEqualTo(expected);
    assertThat(at.dispatcher.statuses()).allMatch(status -> status.getNextStep().equals(NextStep.SYNCHRONIZE_CLOCKS.text()));
    problemsAfterHeartbeats(0, 0);
    assertThat(problemsAfterHeartbeats(0, 0)).isEmpty();
    assertThat(at.store.view().version()).isEqualTo(version);
  }
}

package io.swarmd.agent.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionSharesTest {

  private final TaskConnections.Shares shares = new TaskConnections.Shares();

  private long takeAll(String share) {
    return Stream.generate(() -> shares.tryAcquire(share)).takeWhile(taken -> taken).count();
  }

  @Test
  void aTeamLeavesConnectionsToOtherTeamsSchedulesAndAdmins() {
    assertThat(Stream.of("team shop", "team pay", "the schedules of team pay", "").map(this::takeAll))
        .containsExactly(100L, 34L, 11L, 100L);
    shares.giveBack("");
    assertThat(takeAll("")).isEqualTo(1);
  }
}

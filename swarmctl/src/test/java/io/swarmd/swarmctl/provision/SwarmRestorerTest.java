package io.swarmd.swarmctl.provision;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SwarmRestorerTest {

  private static final String SNAPSHOTS = """
      {"all": [{"id": "old", "hostname": "swarm@a", "time": "2027-01-30T03:00:00.9+01:00"},
               {"id": "new", "hostname": "swarm@a", "time": "2027-01-31T03:00:00.2Z"},
               {"id": "older", "hostname": "swarm@a", "time": "2027-01-31T03:00:00.1Z"},
               {"id": "other", "hostname": "swarm@b", "time": "2027-01-31T04:00:00Z"}]}""";

  @Test
  void triesTheNewestBackupOfEachSwarm() {
    assertThat(SwarmRestorer.newestOfEachSwarm(SNAPSHOTS, Optional.empty())).extracting(SwarmRestorer.Backup::id)
        .containsExactly("other", "new");
  }

  @Test
  void timeIncludesItsWholeSecond() {
    assertThat(SwarmRestorer.newestOfEachSwarm(SNAPSHOTS, Optional.of(Instant.parse("2027-01-30T02:00:00Z"))))
        .extracting(SwarmRestorer.Backup::id).containsExactly("old");
  }
}

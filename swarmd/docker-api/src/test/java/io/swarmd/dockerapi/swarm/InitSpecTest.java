package io.swarmd.dockerapi.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.TextFormat;
import io.swarmd.api.ClusterSpec;
import io.swarmd.dockerapi.object.ClusterShapes;
import io.swarmd.dockerapi.swarm.Swarm.InitSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitSpecTest {

  private static final String CHOSEN = "orchestration { task_history_retention_limit: 5 } "
      + "raft { snapshot_interval: 10000 keep_old_snapshots: 2 heartbeat_tick: 1 election_tick: 10 }";

  private static ClusterSpec spec(String text) throws TextFormat.ParseException {
    return TextFormat.parse(text, ClusterSpec.class);
  }

  /** An explicit zero applies where Docker's clients encode missing values differently. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "{'Orchestration':{},'Raft':{'ElectionTick':0,'HeartbeatTick':0}} | 5 | 2 | 10",
      "{'Orchestration':{'TaskHistoryRetentionLimit':null}} | 5 | 2 | 10",
      "{'Orchestration':{'TaskHistoryRetentionLimit':0}} | 0 | 2 | 10",
      "{'Orchestration':{'TaskHistoryRetentionLimit':7},'Raft':{'KeepOldSnapshots':0,'ElectionTick':12}} | 7 | 0 | 12"})
  void omittedOptionsKeepDefaults(String text, long history, long snapshots, int election) throws Exception {
    JsonNode json = new JsonMapper().readTree(text.replace('\'', '"'));
    ClusterSpec merged =
        InitSpec.merged(spec(CHOSEN), (ClusterSpec) ClusterShapes.SPEC.fromJson(json), json);
    assertThat(merged.getOrchestration().getTaskHistoryRetentionLimit()).isEqualTo(history);
    assertThat(merged.getRaft().getKeepOldSnapshots()).isEqualTo(snapshots);
    assertThat(merged.getRaft().getElectionTick()).isEqualTo(election);
    assertThat(merged.getRaft().getSnapshotInterval()).isEqualTo(10000);
  }
}

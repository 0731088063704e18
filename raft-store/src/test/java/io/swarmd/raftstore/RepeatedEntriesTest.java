package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.raftstore.transport.OrderedAppends;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow follower is still writing an entry when a longer request starts at the same index. */
class RepeatedEntriesTest {
  @TempDir Path root;

  @ParameterizedTest(name = "from a new leader: {0}")
  @ValueSource(booleans = {false, true})
  void theFollowerStoresTheLaterRequest(boolean fromNewLeader) throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(2)) {
      cluster.put("a", "1");
      cluster.awaitEqual();
      RaftNode follower = cluster.followers().getFirst().raftNode();
      RaftServer.Division division = follower.running().orElseThrow().division();
      RaftPeerId leader = cluster.leader().raftNode().running().orElseThrow().division().getId();
      cluster.leader().close();
      long term = division.getInfo().getCurrentTerm() + 1;
      long laterTerm = fromNewLeader ? term + 1 : term;
      AppendEntriesRequestProto first = request(division, leader, term, 1);
      AppendEntriesRequestProto later = request(division, leader, laterTerm, 2);
      long index = first.getEntries(0).getIndex();

      OrderedAppends appends = new OrderedAppends(follower::hasStored);
      CompletableFuture<AppendEntriesReplyProto> reply;
      try (AutoCloseableLock _ = ((RaftLogBase) division.getRaftLog()).writeLock()) {
        var _ = appends.append(division.getRaftServer(), first);
        reply = appends.append(division.getRaftServer(), later);
      }

      assertThat(reply.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS).getMatchIndex()).isEqualTo(index + 1);
      assertThat(follower.hasStored(TermIndex.valueOf(laterTerm, index))).isTrue();
      assertThat(follower.hasStored(TermIndex.valueOf(laterTerm, index + 1))).isTrue();
      assertThat(follower.hasStored(TermIndex.valueOf(laterTerm, index + 2))).isFalse();
      assertThat(follower.hasStored(TermIndex.valueOf(laterTerm + 1, index))).isFalse();
    }
  }

  private static AppendEntriesRequestProto request(RaftServer.Division follower, RaftPeerId leader, long term, int entries) {
    TermIndex last = follower.getRaftLog().getLastEntryTermIndex();
    AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(term)
        .setPreviousLog(last.toProto()).setLeaderCommit(last.getIndex());
    request.getServerRequestBuilder().setRequestorId(leader.toByteString()).setReplyId(follower.getId().toByteString())
        .getRaftGroupIdBuilder().setId(follower.getMemberId().getGroupId().toByteString());
    for (int i = 1; i <= entries; i++) {
      request.addEntries(LogEntryProto.newBuilder().setTerm(term).setIndex(last.getIndex() + i)
          .setMetadataEntry(MetadataProto.getDefaultInstance()));
    }
    return request.build();
  }
}

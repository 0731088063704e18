package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader sends entries again, and one more, while a slow follower is still writing them. */
class RepeatedEntriesTest {
  @TempDir Path root;

  @Test
  void theFollowerKnowsWhichEntryRatisHasDropped() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(2)) {
      cluster.put("a", "1");
      cluster.awaitEqual();
      RaftNode follower = cluster.followers().getFirst().raftNode();
      RaftServer.Division division = follower.running().orElseThrow().division();
      RaftPeerId leader = cluster.leader().raftNode().running().orElseThrow().division().getId();
      cluster.leader().close();
      TermIndex last = division.getRaftLog().getLastEntryTermIndex();
      TermIndex first = TermIndex.valueOf(division.getInfo().getCurrentTerm() + 1, last.getIndex() + 1);
      TermIndex second = TermIndex.valueOf(first.getTerm(), first.getIndex() + 1);
      AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(first.getTerm())
          .setPreviousLog(last.toProto()).setLeaderCommit(last.getIndex());
      request.getServerRequestBuilder().setRequestorId(leader.toByteString()).setReplyId(division.getId().toByteString())
          .getRaftGroupIdBuilder().setId(division.getMemberId().getGroupId().toByteString());

      CompletableFuture<AppendEntriesReplyProto> reply;
      try (AutoCloseableLock _ = ((RaftLogBase) division.getRaftLog()).writeLock()) {
        var _ = division.getRaftServer().appendEntriesAsync(request.addEntries(entry(first)).build());
        reply = division.getRaftServer().appendEntriesAsync(request.addEntries(entry(second)).build());
      }

      assertThat(reply.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS).getMatchIndex()).isEqualTo(second.getIndex());
      assertThat(follower.hasStored(second)).isFalse();
      assertThat(follower.hasStored(first)).isTrue();
      assertThat(follower.hasStored(TermIndex.valueOf(first.getTerm() + 1, first.getIndex()))).isFalse();
    }
  }

  private static LogEntryProto entry(TermIndex at) {
    return LogEntryProto.newBuilder().setTerm(at.getTerm()).setIndex(at.getIndex())
        .setMetadataEntry(MetadataProto.getDefaultInstance()).build();
  }
}

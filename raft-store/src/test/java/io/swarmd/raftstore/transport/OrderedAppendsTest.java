package io.swarmd.raftstore.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class OrderedAppendsTest {
  private static final AppendEntriesRequestProto ENTRY =
      AppendEntriesRequestProto.newBuilder().addEntries(LogEntryProto.newBuilder().setTerm(2).setIndex(7)).build();
  private static final AppendEntriesReplyProto SUCCESS = reply(AppendResult.SUCCESS);

  private final Set<TermIndex> stored = new HashSet<>();
  private final OrderedAppends appends = new OrderedAppends((entry, _) -> stored.contains(entry));
  private final Ratis ratis = new Ratis();
  private final CompletableFuture<AppendEntriesReplyProto> write = new CompletableFuture<>();

  @Test
  void aRepeatedEntryIsAcknowledgedAfterItsFirstWrite() throws IOException {
    var first = appends.append(ratis.replying(write), ENTRY);
    var repeated = appends.append(replyingWith(SUCCESS), ENTRY);
    assertThat(repeated).isNotDone();

    stored.add(TermIndex.valueOf(2, 7));
    write.complete(SUCCESS);

    assertThat(first).isCompletedWithValue(SUCCESS);
    assertThat(repeated).isCompletedWithValue(SUCCESS);
  }

  @Test
  void aRepeatedEntryIsRefusedIfItsFirstWriteFails() throws IOException {
    var first = appends.append(ratis.replying(write), ENTRY);
    var repeated = appends.append(replyingWith(SUCCESS), ENTRY);

    write.completeExceptionally(new IOException("no space left on device"));

    assertThat(first).isCompletedExceptionally();
    assertThat(repeated.exceptionNow()).hasMessageContaining("not stored");
    stored.add(TermIndex.valueOf(2, 7));
    assertThat(appends.append(replyingWith(SUCCESS), ENTRY)).isCompletedWithValue(SUCCESS);
  }

  @Test
  void heartbeatsAndRefusalsDoNotWaitForTheDisk() throws IOException {
    assertThat(appends.append(ratis.replying(write), ENTRY)).isNotDone();
    AppendEntriesReplyProto refusal = reply(AppendResult.NOT_LEADER);

    assertThat(appends.append(replyingWith(SUCCESS), AppendEntriesRequestProto.getDefaultInstance()))
        .isCompletedWithValue(SUCCESS);
    assertThat(appends.append(replyingWith(refusal), ENTRY)).isCompletedWithValue(refusal);
  }

  @Test
  void aNewServerDoesNotWaitForTheWritesOfAClosedOne() throws IOException {
    assertThat(appends.append(new Ratis().replying(write), ENTRY)).isNotDone();
    stored.add(TermIndex.valueOf(2, 7));

    assertThat(appends.append(replyingWith(SUCCESS), ENTRY)).isCompletedWithValue(SUCCESS);
  }

  private static AppendEntriesReplyProto reply(AppendResult result) {
    return AppendEntriesReplyProto.newBuilder().setResult(result).build();
  }

  private Ratis replyingWith(AppendEntriesReplyProto reply) {
    return ratis.replying(CompletableFuture.completedFuture(reply));
  }

  private static final class Ratis implements RaftServerAsynchronousProtocol {
    private CompletableFuture<AppendEntriesReplyProto> reply;

    Ratis replying(CompletableFuture<AppendEntriesReplyProto> next) {
      reply = next;
      return this;
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
      return reply;
    }

    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) {
      throw new UnsupportedOperationException();
    }
  }
}

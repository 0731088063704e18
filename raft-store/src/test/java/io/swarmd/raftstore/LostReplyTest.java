package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.swarmd.api.v1.RaftTransportGrpc;
import io.swarmd.store.group.ManagerGroup.Member;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower has committed the whole log, but the leader has missed its reply, and nothing more is written. */
@Tag("longer")
class LostReplyTest {

  @TempDir Path root;

  private final LossyWire wire = new LossyWire(new PlainWire(Optional.of("node1")));

  private TestCluster cluster() {
    TestCluster cluster = new TestCluster(root);
    cluster.wires = node -> node.equals("node1") ? Optional.of(wire) : Optional.empty();
    return cluster;
  }

  @Test
  void aJoiningManagerIsAdded() throws Exception {
    try (TestCluster cluster = cluster().start(1)) {
      cluster.put("a", "1");
      TestNode joining = cluster.node(1, new RaftSettings.Start.Join()).start();
      cluster.nodes.add(joining);
      wire.dropReplies();
      CompletableFuture<Void> added =
          cluster.leader().raft.group().add(new Member(0xa1, joining.nodeId, joining.address(), false, true));
      await().until(() -> joining.store.values().containsKey("a"));
      wire.breakStream();

      added.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertThat(cluster.leader().raft.group().members()).hasSize(2);
    }
  }

  @Test
  void aRestartedManagerCanTakeOverLeadership() throws Exception {
    try (TestCluster cluster = cluster().start(3)) {
      TestNode follower = cluster.nodes.get(1);
      follower.close();
      cluster.put("a", "1");
      wire.dropReplies();
      follower.start();
      await().until(() -> follower.store.values().containsKey("a"));
      wire.breakStream();

      cluster.leader().raft.group().transferLeadership(0xa1).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertThat(cluster.leader()).isSameAs(follower);
    }
  }

  /** Can drop a follower's replies to entries. Its replies to heartbeats always arrive. */
  private static final class LossyWire implements Wire, ServerInterceptor {

    private static final String APPEND_ENTRIES = RaftTransportGrpc.getAppendEntriesMethod().getFullMethodName();

    private final Wire plain;
    private final CompletableFuture<ServerCall<?, ?>> damaged = new CompletableFuture<>();
    private volatile boolean dropping;

    LossyWire(Wire plain) {
      this.plain = plain;
    }

    void dropReplies() {
      dropping = true;
    }

    /** Ends the stream that has lost a reply. The next one loses none. */
    void breakStream() throws Exception {
      ServerCall<?, ?> call = damaged.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      dropping = false;
      call.close(Status.UNAVAILABLE, new Metadata());
    }

    @Override
    public NettyServerBuilder server(InetSocketAddress address) {
      return plain.server(address).intercept(this);
    }

    @Override
    public ManagedChannel channel(String address) {
      return plain.channel(address);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (!call.getMethodDescriptor().getFullMethodName().equals(APPEND_ENTRIES)) {
        return next.startCall(call, headers);
      }
      return next.startCall(new SimpleForwardingServerCall<>(call) {
        @Override
        public void sendMessage(A reply) {
          if (dropping) {
            damaged.complete(call);
          } else {
            super.sendMessage(reply);
          }
        }
      }, headers);
    }
  }
}

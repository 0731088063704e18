package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All tests here would fail if they had to wait for an election timeout. */
@Tag("longer")
class EarlyElectionTest {

  private static final Duration TOO_LATE = WAIT_TIMEOUT.multipliedBy(3);

  @TempDir Path root;

  @Test
  void whenTheLeadersProcessEndsTheOthersElectAnotherAtOnce() throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, settings -> settings.withElectionTimeout(TOO_LATE)).start(5)) {
      for (int round = 0; round < 2; round++) {
        cluster.put("a" + round, "1");
        TestNode former = cluster.leader();
        long term = former.store.leadsIn;
        former.close();
        cluster.restartBase();
        cluster.put("b" + round, "1");
        assertThat(cluster.leader().store.leadsIn).isEqualTo(term + 1);
      }
      cluster.awaitEqual();
    }
  }

  /** Connections that break after a second. */
  private record BreakingWire(PlainWire plain, AtomicInteger broken) implements Wire {

    @Override
    public NettyServerBuilder server(InetSocketAddress address) {
      return plain.server(address).maxConnectionAge(1, TimeUnit.SECONDS)
          .maxConnectionAgeGrace(0, TimeUnit.SECONDS).addTransportFilter(new ServerTransportFilter() {
            @Override
            public void transportTerminated(Attributes attributes) {
              broken.incrementAndGet();
            }
          });
    }

    @Override
    public ManagedChannel channel(String address) {
      return plain.channel(address);
    }
  }

  @Test
  void liveLeaderSurvivesBrokenConnections() throws Exception {
    AtomicInteger broken = new AtomicInteger();
    try (TestCluster cluster = new TestCluster(root, settings -> settings.withElectionTimeout(TOO_LATE))) {
      cluster.wires = node -> Optional.of(new BreakingWire(new PlainWire(Optional.of(node)), broken));
      cluster.start(3);
      long term = cluster.leader().store.leadsIn;
      int before = broken.get();
      await().atMost(WAIT_TIMEOUT).until(() -> broken.get() > before + 20);
      cluster.put("a", "1");
      assertThat(cluster.leader().store.leadsIn).isEqualTo(term);
    }
  }

  /** Fails the call that asks whether a follower may start an election. */
  private record NoAgreementWire(PlainWire plain, AtomicInteger questions, AtomicInteger votes) implements Wire {

    @Override
    public NettyServerBuilder server(InetSocketAddress address) {
      return plain.server(address).intercept(new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
          String method = call.getMethodDescriptor().getBareMethodName();
          if ("AgreeToElection".equals(method)) {
            questions.incrementAndGet();
            call.close(Status.INTERNAL, new Metadata());
            return new ServerCall.Listener<>() {};
          }
          if ("RequestVote".equals(method)) {
            votes.incrementAndGet();
          }
          return next.startCall(call, headers);
        }
      });
    }

    @Override
    public ManagedChannel channel(String address) {
      return plain.channel(address);
    }
  }

  /** Each vote request delays an election of their own. */
  @Test
  void noVotesAreRequestedWithoutAgreement() throws Exception {
    AtomicInteger questions = new AtomicInteger();
    AtomicInteger votes = new AtomicInteger();
    try (TestCluster cluster = new TestCluster(root, settings -> settings.withElectionTimeout(TOO_LATE))) {
      cluster.wires = node -> Optional.of(new NoAgreementWire(new PlainWire(Optional.of(node)), questions, votes));
      cluster.start(3);
      cluster.put("a", "1");
      int before = votes.get();
      TestNode leader = cluster.leader();
      cluster.nodes.remove(leader);
      leader.close();
      await().atMost(WAIT_TIMEOUT).until(() -> questions.get() > 5);
      assertThat(votes).hasValue(before);
    }
  }
}

package io.swarmd.raftstore;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that was paused: stopped, collecting garbage, or without CPU time. */
@Tag("longer")
class PauseTest {

  private static final TimeDuration LONG = TimeDuration.valueOf(1, TimeUnit.HOURS);

  @TempDir Path root;

  /** Makes the leader's Ratis react as its own pause monitor would after such a pause. */
  private static void simulatePause(TestNode node) throws Exception {
    RaftServer server = ((RaftNode) field(node.raft.group(), "node")).running().orElseThrow().server();
    @SuppressWarnings("unchecked")
    var handler = (CheckedConsumer<TimeDuration, Exception>) field(field(server, "pauseMonitor"), "handler");
    handler.accept(LONG);
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  @Test
  void soleManagerStaysLeaderInNewOrShrunkGroup() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1)) {
      TestNode leader = cluster.leader();
      long term = leader.store.leadsIn;
      simulatePause(leader);
      cluster.put("a", "1");
      assertThat(leader.store.leadsIn).isEqualTo(term);

      cluster.join(1);
      cluster.put("b", "1");
      TestNode stays = cluster.leader();
      TestNode goes = cluster.followers().getFirst();
      stays.raft.group().remove(goes.raft.group().ownRaftId()).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      cluster.nodes.remove(goes);
      goes.close();
      cluster.put("c", "1");
      long aloneIn = cluster.leader().store.leadsIn;
      simulatePause(stays);
      cluster.put("d", "1");
      assertThat(stays.store.leadsIn).isEqualTo(aloneIn);
    }
  }
}

package io.swarmd.raftstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("longer")
class RatisThreadsTest {

  @TempDir Path root;

  private final List<Throwable> printed = new CopyOnWriteArrayList<>();

  /** Captures the uncaught exceptions of threads created within it. */
  private final ThreadGroup program = new ThreadGroup("program") {
    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
      printed.add(failure);
    }
  };

  @Test
  void suppressesOnlyClosedLogExceptions() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      FutureTask<TestCluster> start = new FutureTask<>(() -> cluster.start(1));
      Thread.ofPlatform().group(program).start(start);
      TestNode node = start.get().leader();
      ThreadGroup ratis = groupOfLeadersThread();
      RunningNode running = node.raftNode().running().orElseThrow();
      Runnable read = () -> running.division().getRaftLog().getLastEntryTermIndex();
      node.close();
      assertThatThrownBy(read::run).hasMessageContaining("CLOSED");

      Thread.ofPlatform().group(ratis).start(read).join();
      assertThat(printed).isEmpty();
      IllegalStateException fault = new IllegalStateException("a fault");
      Thread.ofPlatform().group(ratis).start(() -> {
        throw fault;
      }).join();
      assertThat(printed).containsExactly(fault);
    }
  }

  @Test
  void anErrorThatEndsAThreadFailsTheLog() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      FutureTask<TestCluster> start = new FutureTask<>(() -> cluster.start(1));
      Thread.ofPlatform().group(program).start(start);
      TestNode node = start.get().leader();
      Error exhausted = new OutOfMemoryError("Java heap space");

      Thread.ofPlatform().group(groupOfLeadersThread()).start(() -> {
        throw exhausted;
      }).join();

      assertThat(node.store.failure).isSameAs(exhausted);
    }
  }

  private ThreadGroup groupOfLeadersThread() {
    Thread[] threads = new Thread[1000];
    program.enumerate(threads);
    return Arrays.stream(threads).filter(Objects::nonNull).filter(thread -> thread.getName().contains("LeaderStateImpl"))
        .findFirst().orElseThrow().getThreadGroup();
  }
}

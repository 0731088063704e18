package io.swarmd.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
  private static final int LIMIT = DiskWatch.TICKS_UNTIL_PROBE + DiskWatch.MAX_PROBE_TICKS;

  private final CompletableFuture<Void> probe = new CompletableFuture<>();
  private final DiskWatch watch = new DiskWatch(Path.of("raft"), _ -> probe);

  @Test
  void theDiskHangsUntilTheProbeReturns() {
    IntStream.range(1, LIMIT).forEach(_ -> watch.tick(0, 1));
    assertThat(watch.hangs()).isFalse();
    watch.tick(0, 1);
    assertThat(watch.hangs()).isTrue();

    probe.complete(null);
    watch.tick(0, 1);
    assertThat(watch.hangs()).isFalse();
  }

  @Test
  void entriesThatWaitForAQuorumAreNotBlamedOnTheDisk() {
    probe.complete(null);
    IntStream.range(0, 2 * LIMIT).forEach(_ -> watch.tick(0, 1));
    assertThat(watch.hangs()).isFalse();
  }

  @Test
  void anIdleOrAdvancingLogIsNotProbed() {
    IntStream.range(0, 2 * LIMIT).forEach(_ -> watch.tick(0, 0));
    IntStream.range(0, 2 * LIMIT).forEach(index -> watch.tick(index, index + 1));
    assertThat(watch.hangs()).isFalse();
  }
}

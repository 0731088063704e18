package io.swarmd.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogWriterWatchTest {
  private final LogWriterWatch watch = new LogWriterWatch();

  private static long reports(IntPredicate tick) {
    return IntStream.range(0, 3 * LogWriterWatch.MAX_TICKS).filter(tick).count();
  }

  @Test
  void entriesThatAreNeverWrittenAreReportedOnce() {
    assertThat(reports(tick -> watch.hasStopped(7, 8 + tick, false))).isEqualTo(1);
  }

  @Test
  void anIdleLogASlowOneAndAHangingDiskAreNot() {
    assertThat(reports(_ -> watch.hasStopped(7, 7, false))).isZero();
    assertThat(reports(tick -> watch.hasStopped(tick / 100, 1000, false))).isZero();
    assertThat(reports(_ -> watch.hasStopped(7, 8, true))).isZero();
  }
}

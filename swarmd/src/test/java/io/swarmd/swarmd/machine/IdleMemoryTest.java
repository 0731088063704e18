package io.swarmd.swarmd.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmd.machine.IdleMemory.Action;
import io.swarmd.swarmd.machine.IdleMemory.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdleMemoryTest {

  private final IdleMemory memory = new IdleMemory(new Usage(Duration.ZERO, 0, 48L << 20, 0));
  private Duration cpuTime = Duration.ZERO;

  private Action interval(long cpuMillis, long residentMib, long heapMib) {
    cpuTime = cpuTime.plusMillis(cpuMillis);
    return memory.next(new Usage(cpuTime, residentMib << 20, heapMib << 20, heapMib << 19));
  }

  @Test
  void releasesAfterEachBurstAndAMinuteLater() {
    for (int burst = 0; burst < 2; burst++) {
      assertThat(interval(3000, 300, 90)).isEqualTo(Action.NONE);
      assertThat(interval(50, 300, 90)).isEqualTo(Action.COLLECT_AND_RELEASE);
      assertThat(List.of(interval(150, 220, 60), interval(50, 210, 60), interval(50, 210, 60)))
          .containsExactly(Action.NONE, Action.NONE, Action.RELEASE);
      assertThat(interval(50, 210, 50)).isEqualTo(Action.NONE);
      assertThat(interval(50, 215, 50)).isEqualTo(Action.NONE);
    }
  }

  @Test
  void burstRightAfterReleaseIsNotTheNewNormal() {
    interval(50, 300, 90);
    interval(3000, 300, 90);

    assertThat(interval(50, 300, 90)).isEqualTo(Action.COLLECT_AND_RELEASE);
  }

  @ParameterizedTest
  @ValueSource(longs = {48, 2000})
  void collectsNeitherUnchangedNorLargeHeap(long heapMib) {
    assertThat(interval(50, 200 + heapMib, heapMib)).isEqualTo(Action.RELEASE);
  }

  @Test
  void measuresThisProcess() throws IOException {
    assertThat(IdleMemory.measure().privateBytes()).isBetween(20L << 20, 20L << 30);
  }
}

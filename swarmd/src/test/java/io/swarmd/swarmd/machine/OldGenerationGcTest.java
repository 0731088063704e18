package io.swarmd.swarmd.machine;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("longer")
class OldGenerationGcTest {

  private static final int MIB = 1 << 20;
  /** More than fits into the space for new objects, so that each becomes old before it is garbage. */
  private static final int KEPT = 200;
  private static final int GARBAGE = 1200;

  @Test
  void garbageAmongOldObjectsIsCollectedBeforeTheHeapIsFull() {
    MemoryPoolMXBean old = ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals("Tenured Gen")).findFirst().orElseThrow();
    OldGenerationGc.watch(old);
    byte[][] objects = new byte[KEPT][];
    for (int i = 0; i < GARBAGE; i++) {
      objects[i % KEPT] = new byte[MIB];
    }
    await().atMost(WAIT_TIMEOUT)
        .untilAsserted(() -> assertThat(old.getUsage().getUsed()).isLessThan(700L * MIB));
    assertThat(objects[0]).hasSize(MIB);
  }

  @Test
  void boundGrowsWithLiveData() {
    assertThat(OldGenerationGc.bound(0, 4000L * MIB)).isEqualTo(192L * MIB);
    assertThat(OldGenerationGc.bound(500L * MIB, 4000L * MIB)).isEqualTo(1500L * MIB);
    assertThat(OldGenerationGc.bound(500L * MIB, 1000L * MIB)).isEqualTo(1000L * MIB);
    assertThat(OldGenerationGc.bound(0, 100L * MIB)).isEqualTo(100L * MIB);
  }
}

package io.swarmd.raftstore.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteQueueTest {

  private static final int MIB = 1 << 20;

  private static AppliedEntry step(int bytes) {
    return new AppliedEntry(Position.START, List.of(), bytes);
  }

  @Test
  void limitsBatchSize() {
    WriteQueue queue = new WriteQueue(Long.MAX_VALUE);
    queue.add(step(5 * MIB));
    assertThat(queue.fillsBatch()).isFalse();
    queue.add(step(5 * MIB));
    queue.add(step(0));
    assertThat(queue.fillsBatch()).isTrue();
    assertThat(queue.take()).hasSize(2);
    queue.written(10L * MIB);
    assertThat(queue.fillsBatch()).isFalse();
    assertThat(queue.take()).hasSize(1);
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void manySmallChangesFillABatch() {
    WriteQueue queue = new WriteQueue(Long.MAX_VALUE);
    AppliedEntry thousand = new AppliedEntry(Position.START, Collections.nCopies(1000, null), 1);
    for (int step = 0; step < 49; step++) {
      queue.add(thousand);
    }
    assertThat(queue.fillsBatch()).isFalse();
    queue.add(thousand);
    queue.add(thousand);
    assertThat(queue.fillsBatch()).isTrue();
    assertThat(queue.take()).hasSize(50);
    assertThat(queue.fillsBatch()).isFalse();
    assertThat(queue.take()).hasSize(1);
  }

  @Test
  void aSnapshotThatIsDueDoesNotWait() {
    WriteQueue queue = new WriteQueue(1000);
    queue.add(step(999));
    assertThat(queue.fillsBatch()).isFalse();
    queue.add(step(1));
    assertThat(queue.fillsBatch()).isTrue();
  }

  @Test
  void isFullUntilEnoughIsWritten() {
    WriteQueue queue = new WriteQueue(Long.MAX_VALUE);
    queue.add(step(64 * MIB));
    assertThat(queue.isFull()).isFalse();
    queue.add(step(1));
    queue.take();
    assertThat(queue.isFull()).as("what is being written is in memory, too").isTrue();
    queue.written(64L * MIB);
    assertThat(queue.isFull()).isFalse();
  }
}

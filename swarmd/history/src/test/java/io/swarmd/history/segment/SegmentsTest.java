package io.swarmd.history.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.loop.SimulatedEnvironment;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentsTest {

  private static final Instant START = Instant.parse("2026-11-21T03:00:00Z");

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private Segments segments = new Segments(environment, new MemoryFiles());

  private boolean write(Instant at, int value) {
    return segments.append(segments.writable(Category.CHANGES, at), ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  private List<Integer> values() {
    return segments.between(Instant.EPOCH, Instant.MAX).reversed().stream().filter(file -> file.category() == Category.CHANGES)
        .flatMap(file -> segments.records(file).stream()).map(ByteBuffer::getInt).toList();
  }

  @Test
  void damageLosesOnlyTheRecordThatItHits() {
    IntStream.range(0, 3).forEach(value -> write(START, value));
    byte[] file = segments.chunk(segments.writable(Category.CHANGES, START).name(), 0);

    for (int position = 0; position < file.length; position++) {
      byte[] damaged = file.clone();
      damaged[position] ^= (byte) 0x81;
      int hit = position * 3 / file.length;
      assertThat(Frames.decode(damaged).stream().map(ByteBuffer::getInt)).hasSize(2).doesNotContain(hit);
      assertThat(Frames.decode(Arrays.copyOf(file, position))).hasSize(hit);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-3650, 3650})
  void aClockJumpDeletesNothingOfTheLastWeek(int days) {
    IntStream.range(0, 200).forEach(hour -> write(START.plus(Duration.ofHours(hour)), hour));
    write(START.plus(Duration.ofDays(days)), 200);
    write(START.plus(Duration.ofHours(201)), 201);

    assertThat(values()).containsAll(IntStream.rangeClosed(201 - 7 * 24, 201).boxed().toList()).doesNotContain(0);
  }

  @Test
  void aFullCategoryDisplacesNoOtherAndIsNotCopiedBack() {
    write(START, 1);
    Map<String, Long> everWritten = new HashMap<>();
    for (int record = 0; record < 40; record++) {
      segments.append(segments.writable(Category.FAILURES, START), new byte[500_000]);
      everWritten.putAll(segments.sizesByName());
    }

    assertThat(values()).containsExactly(1);
    assertThat(segments.sizesByName().values().stream().mapToLong(size -> size).sum()).isBetween(7L << 20, 8L << 20);
    assertThat(segments.missing(everWritten)).isEmpty();
  }

  @Test
  void oneFailedReadHidesNothingFromLaterOnes() {
    segments = new Segments(environment, new FirstReadFails(new MemoryFiles(), new AtomicBoolean()));
    write(START, 1);
    assertThat(values()).isEmpty();
    assertThat(values()).containsExactly(1);
  }

  private record FirstReadFails(SegmentFiles files, AtomicBoolean hasFailed) implements SegmentFiles {

    @Override
    public Map<String, Long> sizes() throws IOException {
      return files.sizes();
    }

    @Override
    public byte[] read(String name, long offset, int maxBytes) throws IOException {
      if (!hasFailed.getAndSet(true)) {
        throw new FileNotFoundException("Too many open files");
      }
      return files.read(name, offset, maxBytes);
    }

    @Override
    public void append(String name, long offset, byte[] data) throws IOException {
      files.append(name, offset, data);
    }

    @Override
    public void delete(String name) throws IOException {
      files.delete(name);
    }
  }

  @Test
  void continuesAfterItsFileIsDeletedAndIgnoresOtherFiles(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("notes"), "text");
    segments = new Segments(environment, new DiskFiles(directory));
    write(START, 1);
    Files.delete(directory.resolve(segments.writable(Category.CHANGES, START).name()));

    assertThat(write(START, 2)).isFalse();
    assertThat(write(START, 3)).isTrue();
    segments = new Segments(environment, new DiskFiles(directory));
    assertThat(values()).containsExactly(3);
    assertThat(segments.chunk("notes", 0)).isEmpty();
    assertThat(segments.missing(Map.of("../member", 5L))).isEmpty();
  }
}

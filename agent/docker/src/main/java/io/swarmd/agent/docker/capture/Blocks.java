package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.OpenFile;
import io.swarmd.model.resource.Amounts;
import java.io.IOException;
import java.nio.file.Path;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Sets of a file's blocks. Their numbers are unsigned, which is enough for the largest file of ext4. */
final class Blocks {

  static final int BYTES = 4 << 10;

  private static final long MAX_COUNT = 1L << 32;

  /** Reading a hole of a smaller file costs less than asking for it. */
  private static final long MIN_SPARSE_BYTES = 256 << 10;

  private Blocks() {}

  /** Takes consecutive blocks. */
  interface Run {
    void accept(long first, int count) throws IOException;
  }

  static long count(long bytes) {
    return Math.ceilDiv(bytes, BYTES);
  }

  /** Those of a file with this size. */
  static RoaringBitmap all(long size) throws IOException {
    if (count(size) > MAX_COUNT) {
      throw new TooLargeException("it has a file of more than " + Amounts.bytes(MAX_COUNT * BYTES));
    }
    return RoaringBitmap.bitmapOfRange(0, count(size));
  }

  /** Those that may have anything but zeros. */
  static RoaringBitmap withData(Path path, long size) throws IOException {
    RoaringBitmap all = all(size);
    if (size < MIN_SPARSE_BYTES) {
      return all;
    }
    RoaringBitmap data = new RoaringBitmap();
    try (OpenFile file = OpenFile.of(path)) {
      long start = file.nextData(0).orElse(size);
      while (start < size) {
        long end = Math.clamp(file.nextHole(start).orElse(size), start + 1, size);
        data.add(start / BYTES, count(end));
        start = file.nextData(end).orElse(size);
      }
    }
    return data;
  }

  static void forEachRun(RoaringBitmap blocks, int maxCount, Run run) throws IOException {
    PeekableIntIterator numbers = blocks.getIntIterator();
    while (numbers.hasNext()) {
      int first = numbers.next();
      int count = 1;
      while (count < maxCount && numbers.hasNext() && numbers.peekNext() == first + count) {
        numbers.next();
        count++;
      }
      run.accept(Integer.toUnsignedLong(first), count);
    }
  }
}

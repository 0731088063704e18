package io.swarmd.agent.docker.capture;

import com.google.common.primitives.ImmutableLongArray;
import io.swarmd.agent.system.OpenFile;
import java.io.IOException;
import java.nio.file.Files;
import org.roaringbitmap.RoaringBitmap;

/**
 * Where a file's blocks lie on the disk. Those that are only reserved, or not placed yet, count as holes.
 *
 * @param extents for each, its first block in the file and on the disk, and its length in blocks
 */
record FileLayout(long size, ImmutableLongArray extents) {

  private static final int FIELDS = 3;

  /** FIEMAP's flags for an unknown place, a delayed allocation and an unwritten extent. */
  private static final int WITHOUT_DATA = 0x2 | 0x4 | 0x800;

  /** For the last extent, a merged and a shared one. */
  private static final int HARMLESS = 0x1 | 0x1000 | 0x2000;

  /** @throws IOException also if the file is inline, encoded or unaligned */
  static FileLayout of(OpenFile file) throws IOException {
    long size = Files.size(file.path());
    ImmutableLongArray.Builder extents = ImmutableLongArray.builder();
    file.visitExtents(size, (offset, onDisk, length, flags) -> {
      if ((flags & ~(WITHOUT_DATA | HARMLESS)) != 0 || (offset | onDisk) % Blocks.BYTES != 0) {
        throw new IOException("the file does not consist of plain blocks");
      }
      if ((flags & WITHOUT_DATA) == 0 && offset < size) {
        extents.add(offset / Blocks.BYTES).add(onDisk / Blocks.BYTES).add(Blocks.count(Math.min(length, size - offset)));
      }
    });
    return new FileLayout(size, extents.build().trimmed());
  }

  private long start(int extent) {
    return extents.get(extent);
  }

  private long end(int extent) {
    return start(extent) + extents.get(extent + 2);
  }

  /** What gives the place on the disk if it is added to the number of one of the extent's blocks. */
  private long shift(int extent) {
    return extents.get(extent + 1) - start(extent);
  }

  RoaringBitmap inFile() {
    RoaringBitmap blocks = new RoaringBitmap();
    for (int extent = 0; extent < extents.length(); extent += FIELDS) {
      blocks.add(start(extent), end(extent));
    }
    return blocks;
  }

  RoaringBitmap onDisk() {
    RoaringBitmap blocks = new RoaringBitmap();
    for (int extent = 0; extent < extents.length(); extent += FIELDS) {
      blocks.add(start(extent) + shift(extent), end(extent) + shift(extent));
    }
    return blocks;
  }

  /**
   * A block is unchanged if it lies where it lay, and nothing has written there, or if it is still a hole.
   *
   * @param written blocks of the disk
   */
  RoaringBitmap changedSince(FileLayout old, RoaringBitmap written) {
    RoaringBitmap changed = RoaringBitmap.or(inFile(), old.inFile());
    int before = 0;
    int now = 0;
    while (before < old.extents.length() && now < extents.length()) {
      long from = Math.max(old.start(before), start(now));
      long to = Math.min(old.end(before), end(now));
      long shift = shift(now);
      if (from < to && old.shift(before) == shift) {
        changed.remove(from, to);
        written.forEachInRange((int) (from + shift), (int) (to - from), (int block) -> changed.add((int) (block - shift)));
      }
      if (old.end(before) <= end(now)) {
        before += FIELDS;
      } else {
        now += FIELDS;
      }
    }
    // The copy may still have what the file had beyond its former end.
    long shorter = Math.min(old.size, size);
    if (old.size != size) {
      changed.add(shorter / Blocks.BYTES, Blocks.count(size));
    }
    changed.remove(Blocks.count(size), Math.max(Blocks.count(size), Blocks.count(old.size)));
    return changed;
  }
}

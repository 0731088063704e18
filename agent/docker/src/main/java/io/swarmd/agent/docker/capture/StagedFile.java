package io.swarmd.agent.docker.capture;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.http.Closeables;
import io.swarmd.restic.Cancellation;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.roaringbitmap.RoaringBitmap;

/**
 * What a round has of one file: the blocks that differ from the kept copy, each at its own offset, or the whole of a new file.
 * The kept copy is only read. For one thread.
 */
final class StagedFile implements Closeable {

  private static final int CHUNK_BLOCKS = 256;

  /** While the kernel writes back gigabytes, each sync of a database on the same disk takes seconds. */
  private static final int MAX_UNSYNCED_BYTES = 16 << 20;

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(CHUNK_BLOCKS * Blocks.BYTES).asReadOnlyBuffer();

  /**
   * What the files of one pass share.
   *
   * @param isPaused whether the writers wait, so that nothing is synced
   * @param written takes the number of bytes that were just written, and throws if the disk has no room for more
   */
  record Pass(ByteBuffer wanted, ByteBuffer present, boolean isPaused, Written written, Cancellation cancellation) {

    static Pass of(Arena arena, boolean isPaused, Written written, Cancellation cancellation) {
      long bytes = (long) CHUNK_BLOCKS * Blocks.BYTES;
      return new Pass(arena.allocate(bytes, Blocks.BYTES).asByteBuffer(), arena.allocate(bytes, Blocks.BYTES).asByteBuffer(),
          isPaused, written, cancellation);
    }
  }

  private interface Reader {
    int read(ByteBuffer buffer, long offset) throws IOException;
  }

  interface Written {
    void add(long bytes) throws IOException;
  }

  private final Optional<RawPath> basePath;
  private final Path path;
  private final RoaringBitmap blocks;
  private final Pass pass;
  private Optional<FileChannel> base = Optional.empty();
  private Optional<FileChannel> staged = Optional.empty();
  private long unsyncedBytes;

  /**
   * @param basePath the file of the kept copy
   * @param path is created when it gets its first block
   * @param blocks those that it has so far; it adds the others
   */
  StagedFile(Optional<RawPath> basePath, Path path, RoaringBitmap blocks, Pass pass) {
    this.basePath = basePath;
    this.path = path;
    this.blocks = blocks;
    this.pass = pass;
  }

  /** Makes these blocks equal to those of the source, and returns the ones that were not. */
  RoaringBitmap update(SourceFile source, ChangeFinder.Changes changes, RoaringBitmap candidates) throws IOException {
    RoaringBitmap differing = new RoaringBitmap();
    Reader reader = changes.isTraced() ? source.direct()::read : source.channel()::read;
    Blocks.forEachRun(RoaringBitmap.and(candidates, changes.data()), CHUNK_BLOCKS, (first, count) -> {
      read(reader, pass.wanted().slice(0, count * Blocks.BYTES), first, changes.isTraced());
      writeDifferences(pass.wanted().slice(0, count * Blocks.BYTES), first, differing);
    });
    // A hole is never read: it may hold data for a moment, and be a hole again in the next pass.
    RoaringBitmap holes = RoaringBitmap.andNot(candidates, changes.data());
    if (!holes.isEmpty()) {
      holes.and(basePath.isEmpty() ? blocks : RoaringBitmap.or(blocks, dataOfBase()));
      Blocks.forEachRun(holes, CHUNK_BLOCKS, (first, count) ->
          writeDifferences(ZEROS.slice(0, count * Blocks.BYTES), first, differing));
    }
    return differing;
  }

  /** By a descriptor, as its path may not be text. */
  private RoaringBitmap dataOfBase() throws IOException {
    int descriptor = SystemCalls.pin(basePath.orElseThrow().toBytes());
    try {
      return Blocks.withData(Path.of("/proc/self/fd/" + descriptor), base().size());
    } finally {
      SystemCalls.close(descriptor);
    }
  }

  /** What lies beyond the end of the file reads as zeros. A direct read cannot continue within a block. */
  private static void read(Reader file, ByteBuffer buffer, long firstBlock, boolean isDirect) throws IOException {
    int length;
    do {
      length = file.read(buffer, firstBlock * Blocks.BYTES + buffer.position());
    } while (length > 0 && buffer.hasRemaining() && (!isDirect || length % Blocks.BYTES == 0));
    buffer.put(ZEROS.slice(0, buffer.remaining()));
  }

  private void writeDifferences(ByteBuffer wanted, long first, RoaringBitmap differing) throws IOException {
    pass.cancellation().check();
    int count = wanted.limit() / Blocks.BYTES;
    ByteBuffer present = present(first, count);
    RoaringBitmap changed = new RoaringBitmap();
    for (int block = 0; block < count; block++) {
      if (wanted.slice(block * Blocks.BYTES, Blocks.BYTES).mismatch(present.slice(block * Blocks.BYTES, Blocks.BYTES)) >= 0) {
        changed.add(block);
      }
    }
    Blocks.forEachRun(changed, count, (start, length) -> {
      write(wanted.slice((int) start * Blocks.BYTES, length * Blocks.BYTES), (first + start) * Blocks.BYTES);
      blocks.add(first + start, first + start + length);
      differing.add(first + start, first + start + length);
    });
  }

  /** These blocks as the copy would have them now. */
  private ByteBuffer present(long first, int count) throws IOException {
    boolean hasStaged = blocks.intersects(first, first + count);
    if (basePath.isEmpty() && !hasStaged) {
      return ZEROS;
    }
    ByteBuffer present = pass.present();
    read(basePath.isEmpty() ? staged()::read : base()::read, present.slice(0, count * Blocks.BYTES), first, false);
    if (basePath.isPresent() && hasStaged) {
      Blocks.forEachRun(RoaringBitmap.and(blocks, RoaringBitmap.bitmapOfRange(first, first + count)), count, (start, length) ->
          read(staged()::read, present.slice((int) (start - first) * Blocks.BYTES, length * Blocks.BYTES), start, false));
    }
    return present;
  }

  private void write(ByteBuffer bytes, long offset) throws IOException {
    while (bytes.hasRemaining()) {
      staged().write(bytes, offset + bytes.position());
    }
    pass.written().add(bytes.limit());
    unsyncedBytes += bytes.limit();
    if (unsyncedBytes >= MAX_UNSYNCED_BYTES && !pass.isPaused()) {
      staged().force(false);
      unsyncedBytes = 0;
    }
  }

  private FileChannel base() throws IOException {
    if (base.isEmpty()) {
      base = Optional.of(FileChannel.open(basePath.orElseThrow().toPath(), StandardOpenOption.READ, NOFOLLOW_LINKS));
    }
    return base.get();
  }

  /** Creates it if it does not exist. */
  FileChannel staged() throws IOException {
    if (staged.isEmpty()) {
      staged = Optional.of(FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }
    return staged.get();
  }

  @Override
  public void close() {
    base.ifPresent(Closeables::closeQuietly);
    staged.ifPresent(Closeables::closeQuietly);
  }
}

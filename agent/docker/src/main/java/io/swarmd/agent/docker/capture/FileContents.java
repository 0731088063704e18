package io.swarmd.agent.docker.capture;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Updates the copy of a file by writing only the blocks that differ. Holes stay holes. */
final class FileContents {

  private static final int MAX_CHUNK_BYTES = 256 << 10;
  private static final int BLOCK_BYTES = 4 << 10;
  /** While the kernel writes back gigabytes, each sync of a database on the same disk takes seconds. */
  private static final int MAX_UNSYNCED_BYTES = 16 << 20;

  private FileContents() {}

  /**
   * Reads as far as the source reaches at first, so it ends although the source grows.
   *
   * @param isPaused whether the writers wait, so that nothing is synced
   */
  static void update(FileChannel source, Path copy, boolean isPaused, Cancellation cancellation) throws IOException {
    try (FileChannel target = FileChannel.open(copy, CREATE, READ, WRITE, NOFOLLOW_LINKS); Arena arena = Arena.ofConfined()) {
      long size = source.size();
      resize(target, size);
      int chunk = (int) Math.min(size, MAX_CHUNK_BYTES);
      ByteBuffer wanted = arena.allocate(chunk).asByteBuffer();
      ByteBuffer present = arena.allocate(chunk).asByteBuffer();
      long unsyncedBytes = 0;
      for (long position = 0; position < size; position += chunk) {
        cancellation.check();
        read(source, wanted.clear().limit((int) Math.min(chunk, size - position)), position);
        read(target, present.clear().limit(wanted.limit()), position);
        unsyncedBytes += writeDifferences(wanted, present, target, position);
        if (unsyncedBytes >= MAX_UNSYNCED_BYTES && !isPaused) {
          target.force(false);
          unsyncedBytes = 0;
        }
      }
    }
  }

  private static void resize(FileChannel file, long size) throws IOException {
    if (file.size() < size) {
      file.write(ByteBuffer.allocate(1), size - 1);
    }
    file.truncate(size);
  }

  private static void read(FileChannel file, ByteBuffer buffer, long position) throws IOException {
    int length = 0;
    while (buffer.hasRemaining() && length >= 0) {
      length = file.read(buffer, position + buffer.position());
    }
    buffer.flip();
  }

  /** Returns the number of bytes written. */
  private static int writeDifferences(ByteBuffer wanted, ByteBuffer present, FileChannel target, long position)
      throws IOException {
    int written = 0;
    int start = 0;
    while (start < wanted.limit()) {
      int end = start;
      while (end < wanted.limit() && !block(wanted, end).equals(block(present, end))) {
        end = Math.min(end + BLOCK_BYTES, wanted.limit());
      }
      for (ByteBuffer changed = wanted.slice(start, end - start); changed.hasRemaining(); ) {
        written += target.write(changed, position + start + changed.position());
      }
      start = end + BLOCK_BYTES;
    }
    return written;
  }

  private static ByteBuffer block(ByteBuffer buffer, int offset) {
    return buffer.slice(offset, Math.min(BLOCK_BYTES, buffer.limit() - offset));
  }
}

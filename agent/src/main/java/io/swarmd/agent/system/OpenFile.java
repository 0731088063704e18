package io.swarmd.agent.system;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.OptionalLong;

/** A descriptor for the calls that tell where a file has data. Those of a {@code FileChannel} cannot be had. For one thread. */
public final class OpenFile implements AutoCloseable {

  private static final NativeFunction LSEEK = new NativeFunction("lseek");
  private static final NativeFunction IOCTL = new NativeFunction("ioctl");
  private static final NativeFunction READ = new NativeFunction("read");
  private static final NativeFunction PREAD = new NativeFunction("pread");

  private static final int O_RDWR = 2;
  private static final int O_NONBLOCK = 0x800;
  /** Both on x86-64. */
  private static final int O_DIRECT = 0x4000;
  private static final int O_TMPFILE = 0x410000;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;
  private static final int ENXIO = 6;
  private static final int EAGAIN = 11;

  private static final long FS_IOC_FIEMAP = 0xC020660BL;
  private static final int FIEMAP_FLAG_SYNC = 1;
  private static final int HEADER_BYTES = 32;
  private static final int EXTENT_BYTES = 56;
  private static final int EXTENTS_PER_CALL = 512;
  private static final int LAST_EXTENT = 1;

  /** Takes the parts of a file in their order. All values are in bytes. */
  public interface ExtentVisitor {

    /** @param flags {@code FIEMAP_EXTENT_*} */
    void visit(long offset, long onDisk, long length, int flags) throws IOException;
  }

  private final int descriptor;

  private OpenFile(Path path, int flags) throws IOException {
    this.descriptor = SystemCalls.require(SystemCalls.open(path.toString(), flags), "open " + path);
  }

  /** For reading, which never waits. */
  public static OpenFile of(Path path) throws IOException {
    return new OpenFile(path, O_NONBLOCK);
  }

  /** For reading what the disk has, in whole blocks. */
  public static OpenFile direct(Path path) throws IOException {
    return new OpenFile(path, O_DIRECT);
  }

  /** A file without a name, which leaves no trace in the directory. */
  public static OpenFile temporaryIn(Path directory) throws IOException {
    return new OpenFile(directory, O_TMPFILE | O_RDWR);
  }

  /** Leads to this very file. */
  public Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  /** The first offset from this one on that is not in a hole; empty if there is none. */
  public OptionalLong nextData(long offset) throws IOException {
    return seek(offset, SEEK_DATA);
  }

  /** The end of the file counts as a hole. Empty beyond it. */
  public OptionalLong nextHole(long offset) throws IOException {
    return seek(offset, SEEK_HOLE);
  }

  private OptionalLong seek(long offset, int whence) throws IOException {
    NativeFunction.Result result = LSEEK.call(descriptor, offset, whence);
    if (result.value() < 0 && result.errno() != ENXIO) {
      SystemCalls.require(-result.errno(), "find the holes of a file");
    }
    return result.value() < 0 ? OptionalLong.empty() : OptionalLong.of(result.value());
  }

  /** Writes its dirty pages to the disk. Unlike a sync, it does not wait for the file system's journal. */
  public void flush() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      map(arena.allocate(HEADER_BYTES, Long.BYTES), 0, 1, FIEMAP_FLAG_SYNC, 0);
    }
  }

  public void visitExtents(long size, ExtentVisitor visitor) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment map = arena.allocate(HEADER_BYTES + EXTENTS_PER_CALL * EXTENT_BYTES, Long.BYTES);
      long next = 0;
      while (next < size) {
        ByteBuffer found = map(map, next, size - next, 0, EXTENTS_PER_CALL);
        next = size;
        for (int at = HEADER_BYTES, left = found.getInt(20); left > 0; at += EXTENT_BYTES, left--) {
          int flags = found.getInt(at + 40);
          visitor.visit(found.getLong(at), found.getLong(at + 8), found.getLong(at + 16), flags);
          next = (flags & LAST_EXTENT) != 0 ? size : found.getLong(at) + found.getLong(at + 16);
        }
      }
    }
  }

  /** Returns the {@code struct fiemap}. */
  private ByteBuffer map(MemorySegment map, long offset, long length, int flags, int maxExtents) throws IOException {
    ByteBuffer fields = map.asByteBuffer().order(ByteOrder.nativeOrder());
    fields.putLong(0, offset).putLong(8, length).putInt(16, flags).putInt(20, 0).putInt(24, maxExtents);
    SystemCalls.require(SystemCalls.uninterrupted(IOCTL, descriptor, FS_IOC_FIEMAP, map.address()), "map a file");
    return fields;
  }

  /** Returns 0 if there is nothing to read now. */
  public int read(MemorySegment buffer) throws IOException {
    int length = SystemCalls.uninterrupted(READ, descriptor, buffer.address(), buffer.byteSize());
    return length == -EAGAIN ? 0 : SystemCalls.require(length, "read a file");
  }

  /** Advances the buffer, which must be a direct one. Returns 0 at the end of the file. */
  public int read(ByteBuffer buffer, long offset) throws IOException {
    long address = MemorySegment.ofBuffer(buffer).address();
    int length =
        SystemCalls.require(SystemCalls.uninterrupted(PREAD, descriptor, address, buffer.remaining(), offset), "read a file");
    buffer.position(buffer.position() + length);
    return length;
  }

  @Override
  public void close() {
    SystemCalls.close(descriptor);
  }
}

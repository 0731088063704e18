package io.swarmd.images;

import com.github.luben.zstd.util.Native;
import io.swarmd.http.BulkInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PushbackInputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.slf4j.LoggerFactory;

/**
 * Converts between a blob and the compressed blocks in which nodes send and keep it (docs/reference/dispatch/images.md, 13.7).
 */
public final class CompressedBlobs {

  static final int MARKER_BYTES = 32;

  private CompressedBlobs() {}

  /** Loads the native code at the first transfer, so that an idle node has none of it in memory. */
  private static final class Library {

    static final boolean IS_LOADED = load();

    private static boolean load() {
      try {
        Native.load();
        return true;
      } catch (LinkageError failure) {
        LoggerFactory.getLogger(CompressedBlobs.class)
            .warn("this node transfers images uncompressed, as zstd cannot be loaded: {}", failure.getMessage());
        return false;
      }
    }
  }

  /** Whether zstd runs on this machine. */
  public static boolean isAvailable() {
    return Library.IS_LOADED;
  }

  public static boolean isStartOfBlock(long offset) {
    return offset >= 0 && offset % Block.SIZE == 0;
  }

  /** A response may also have plain bytes. No blob contains its own digest, so the digest marks compressed blocks. */
  public static InputStream marked(String digest, InputStream blocks) {
    return new SequenceInputStream(new ByteArrayInputStream(marker(digest)), blocks);
  }

  /** Returns whether blocks follow. If not, nothing is consumed. */
  static boolean skipMarker(String digest, PushbackInputStream response) throws IOException {
    byte[] first = response.readNBytes(MARKER_BYTES);
    boolean isMarked = Arrays.equals(first, marker(digest));
    if (!isMarked) {
      response.unread(first);
    }
    return isMarked;
  }

  private static byte[] marker(String digest) {
    return HexFormat.of().parseHex(Blob.hex(digest));
  }

  /** Compresses while the result is read. Closing the result closes the given stream. */
  public static InputStream compress(InputStream plain) {
    return new Converted(plain) {
      @Override
      ByteBuffer next(Block block) throws IOException {
        return block.readPlain(plain, Block.SIZE) == 0 ? ByteBuffer.allocate(0) : block.encoded();
      }
    };
  }

  /**
   * Decompresses a blob from an offset on.
   *
   * @param blocks all blocks of the blob; they are not read before the result is
   */
  static InputStream decompress(InputStream blocks, long size, long offset) {
    return new Converted(blocks) {
      private long position = offset;

      @Override
      ByteBuffer next(Block block) throws IOException {
        if (position >= size) {
          return ByteBuffer.allocate(0);
        }
        if (position == offset) {
          Block.skip(blocks, offset / Block.SIZE);
        }
        int within = (int) (position % Block.SIZE);
        int length = (int) Math.min(Block.SIZE, size - position + within);
        if (!block.readEncoded(blocks, length)) {
          throw new EOFException("a blob ended after " + position + " of " + size + " bytes");
        }
        position += length - within;
        return block.plain().position(within);
      }
    };
  }

  private abstract static class Converted extends BulkInputStream {

    private static final ExecutorService THREADS =
        Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("image-block").factory());

    private final InputStream input;
    private final Block current = new Block();
    private ByteBuffer unread = ByteBuffer.allocate(0);

    Converted(InputStream input) {
      this.input = input;
    }

    /** Converts the next block; empty at the end. */
    abstract ByteBuffer next(Block block) throws IOException;

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (!unread.hasRemaining()) {
        unread = nextOnPlatformThread();
      }
      int taken = Math.min(length, unread.remaining());
      unread.get(target, offset, taken);
      return taken == 0 ? -1 : taken;
    }

    /** With a fast receiver a virtual thread would never block, and would starve the others (design notes, D5). */
    private ByteBuffer nextOnPlatformThread() throws IOException {
      Future<ByteBuffer> converted = THREADS.submit(() -> next(current));
      try {
        return converted.get();
      } catch (ExecutionException failure) {
        throw failure.getCause() instanceof IOException cause ? cause : new IOException(failure.getCause());
      } catch (InterruptedException interrupted) {
        converted.cancel(true);
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }

    @Override
    public void close() throws IOException {
      input.close();
    }
  }
}

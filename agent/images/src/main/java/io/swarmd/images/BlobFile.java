package io.swarmd.images;

import io.swarmd.http.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blob that is fetched from another node, and kept in the compressed blocks in which it came. It can be read while it
 * downloads. Its last block is held back until the digest is verified, so that no reader gets a complete but corrupt blob.
 */
final class BlobFile {

  private static final Logger log = LoggerFactory.getLogger(BlobFile.class);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration CANCEL_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final Blob blob;
  private final Path path;
  private final InstantSource clock;
  private MessageDigest digest = Blob.newDigest();
  /** Uncompressed bytes received. */
  private long received;
  /** Bytes written to the file. */
  private long written;
  /** Bytes of the file that are visible to readers. */
  private long released;
  /** Counts how often the download restarted because the blob was corrupt. */
  private int attempt;
  /** Whether some bytes were hashed but not written, because the disk is full. */
  private boolean isDamaged;
  private boolean fetching;
  private boolean complete;
  private Optional<IOException> failure = Optional.empty();
  /** Those of the last fetch. Images that share the blob have different ones. */
  private Optional<BlobSources> fetchedFrom = Optional.empty();
  private Instant used;

  BlobFile(Blob blob, Path path, InstantSource clock) {
    this.blob = blob;
    this.path = path;
    this.clock = clock;
    this.used = clock.instant();
  }

  /** Fetches the rest of the blob, unless it is being fetched already. */
  synchronized void fetch(BlobSources sources) {
    used = clock.instant();
    if (!fetching && !complete) {
      fetching = true;
      failure = Optional.empty();
      fetchedFrom = Optional.of(sources);
      // With a fast source this thread decompresses and hashes without ever blocking (design notes, D5).
      Thread.ofPlatform().daemon().name("image-part").start(() -> run(sources));
    }
  }

  /** Waits until the blob is verified. If the fetch for another image fails, these sources continue it. */
  synchronized void awaitComplete(BlobSources sources) throws IOException {
    long seen = received;
    long seenNanos = System.nanoTime();
    while (!complete) {
      sources.requireNeeded();
      if (failure.isPresent() && fetchedFrom.equals(Optional.of(sources))) {
        throw new IOException(failure.get().getMessage(), failure.get());
      }
      if (received != seen) {
        seen = received;
        seenNanos = System.nanoTime();
      } else if (System.nanoTime() - seenNanos > STALL_TIMEOUT.toNanos()) {
        throw new IOException("the transfer has made no progress for " + STALL_TIMEOUT.toMinutes() + " minutes");
      }
      fetch(sources);
      try {
        wait(CANCEL_CHECK_INTERVAL.toMillis());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
  }

  private void run(BlobSources sources) {
    Optional<IOException> why = Optional.empty();
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (!isComplete()) {
        BlobSources.Source source = sources.current();
        Optional<String> fault = readFrom(source, file);
        fault.ifPresent(reason -> {
          log.info("another source is used for {}: {}", blob.digest(), reason);
          sources.failed(source, reason);
        });
      }
    } catch (IOException failed) {
      why = Optional.of(failed);
    } catch (RuntimeException failed) {
      why = Optional.of(new IOException(failed.getMessage(), failed));
    }
    synchronized (this) {
      if (isDamaged) {
        restart();
      }
      fetching = false;
      failure = why;
      notifyAll();
    }
  }

  synchronized boolean isComplete() {
    return complete;
  }

  private synchronized long length() {
    return received;
  }

  /** Returns the source's error, if any. A local write failure is thrown. */
  private Optional<String> readFrom(BlobSources.Source source, FileChannel file) throws IOException {
    Block block = new Block();
    try (var input = new PushbackInputStream(source.read(blob.digest(), length()), CompressedBlobs.MARKER_BYTES)) {
      boolean isEncoded = CompressedBlobs.skipMarker(blob.digest(), input);
      while (length() < blob.size()) {
        int wanted = (int) Math.min(Block.SIZE, blob.size() - length());
        boolean isWhole = isEncoded ? block.readEncoded(input, wanted) : block.readPlain(input, wanted) == wanted;
        if (!isWhole) {
          return Optional.of("it ended after " + length() + " of " + blob.size() + " bytes");
        }
        write(file, block);
        source.delivered(wanted);
      }
    } catch (LocalWriteException full) {
      throw new IOException(
          "blobs of images cannot be written to " + path.getParent() + ": " + full.getCause().getMessage(), full);
    } catch (IOException | RuntimeException broken) {
      return Optional.of(broken.getMessage() == null ? broken.toString() : broken.getMessage());
    }
    return check();
  }

  /** Distinguishes a full local disk from a failure of the source. */
  private static final class LocalWriteException extends IOException {

    LocalWriteException(IOException cause) {
      super(cause);
    }
  }

  private void write(FileChannel file, Block block) throws IOException {
    digest.update(block.plain());
    ByteBuffer bytes = block.encoded();
    long position = written;
    try {
      while (bytes.hasRemaining()) {
        position += file.write(bytes, position);
      }
    } catch (IOException full) {
      isDamaged = true;
      throw new LocalWriteException(full);
    }
    synchronized (this) {
      written = position;
      received += block.plain().remaining();
      if (received < blob.size()) {
        released = written;
      }
      used = clock.instant();
      notifyAll();
    }
  }

  private synchronized Optional<String> check() {
    if (Blob.digest(digest).equals(blob.digest())) {
      complete = true;
      released = written;
      notifyAll();
      return Optional.empty();
    }
    restart();
    return Optional.of("it sent wrong bytes");
  }

  private synchronized void restart() {
    digest = Blob.newDigest();
    isDamaged = false;
    received = 0;
    written = 0;
    released = 0;
    attempt++;
    notifyAll();
  }

  /** Opens the blob at an offset; reads block until data arrives. The caller closes the stream. */
  InputStream open(long offset) throws IOException {
    return CompressedBlobs.decompress(follow(), blob.size(), offset);
  }

  /** Like {@link #open}, but returns the blocks as received. Waits until the download reaches the offset. */
  InputStream openCompressed(long offset) throws IOException {
    InputStream blocks = follow();
    try {
      Block.skip(blocks, offset / Block.SIZE);
      return blocks;
    } catch (IOException failure) {
      blocks.close();
      throw failure;
    }
  }

  private synchronized InputStream follow() throws IOException {
    // The reader or the fetching thread creates the file, whichever is first. CREATE works only with WRITE.
    return new Follower(FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ),
        attempt);
  }

  private final class Follower extends BulkInputStream {

    private final FileChannel file;
    private final int openedAttempt;
    private long position;

    Follower(FileChannel file, int openedAttempt) {
      this.file = file;
      this.openedAttempt = openedAttempt;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      long readable = awaitMore();
      if (readable == 0) {
        return -1;
      }
      int taken = file.read(ByteBuffer.wrap(target, offset, (int) Math.min(length, readable)), position);
      position += taken;
      return taken;
    }

    @Override
    public long skip(long bytes) throws IOException {
      long skipped = bytes <= 0 ? 0 : Math.min(bytes, awaitMore());
      position += skipped;
      return skipped;
    }

    /** The number of bytes that can be read now; 0 at the end. */
    private long awaitMore() throws IOException {
      synchronized (BlobFile.this) {
        used = clock.instant();
        while (true) {
          if (attempt != openedAttempt) {
            throw new IOException("blob " + blob.digest() + " was corrupt and is being fetched again");
          }
          if (position < released || complete) {
            return released - position;
          }
          if (!fetching) {
            throw new IOException(failure.map(Throwable::getMessage).orElse("blob " + blob.digest() + " is not being fetched"),
                failure.orElse(null));
          }
          try {
            BlobFile.this.wait();
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
          }
        }
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  /** Deletes the file if it is unused since that time. Readers that have it open can continue. */
  synchronized boolean deleteUnused(Instant since) throws IOException {
    if (fetching || used.isAfter(since)) {
      return false;
    }
    Files.deleteIfExists(path);
    return true;
  }
}

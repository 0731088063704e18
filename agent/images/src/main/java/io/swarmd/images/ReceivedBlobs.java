package io.swarmd.images;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches blobs received from other nodes for a while, so that this node can serve them before its own Engine has unpacked them.
 * Thread-safe.
 */
public final class ReceivedBlobs {

  private static final Logger log = LoggerFactory.getLogger(ReceivedBlobs.class);

  private final Path directory;
  private final InstantSource clock;
  private final Map<String, BlobFile> files = new ConcurrentHashMap<>();
  private final Map<String, ReceivedImage> images = new ConcurrentHashMap<>();

  /**
   * @param directory for files; whatever an earlier process left there is deleted
   * @throws IOException if the directory cannot be written
   */
  public ReceivedBlobs(Path directory, InstantSource clock) throws IOException {
    this.directory = directory;
    this.clock = clock;
    Files.createDirectories(directory);
    try (Stream<Path> left = Files.list(directory)) {
      for (Path file : left.toList()) {
        Files.delete(file);
      }
    }
  }

  /** Starts to receive an image. Blobs are fetched only when they are read. */
  public ReceivedImage receive(Manifest manifest, BlobSources sources, ReceivedImage.LocalBlobs own) {
    ReceivedImage image = new ReceivedImage(manifest, this, sources, own);
    synchronized (this) {
      images.put(manifest.digest(), image);
      notifyAll();
    }
    return image;
  }

  /** Blocks until this node starts to receive an image, or the timeout expires. */
  public synchronized void await(String digest, Duration timeout) throws InterruptedIOException {
    long end = System.nanoTime() + timeout.toNanos();
    try {
      for (long left = timeout.toNanos(); left > 0 && !images.containsKey(digest); left = end - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /** Finds an image that is being received or was received recently, by its manifest digest. */
  public Optional<ReceivedImage> image(String digest) {
    return Optional.ofNullable(images.get(digest));
  }

  /** Finding the file and marking it as used are one step, so that {@link #sweep} cannot delete it in between. */
  BlobFile fetch(Blob blob, BlobSources sources) {
    return files.compute(blob.digest(), (digest, known) -> {
      BlobFile file = known == null ? new BlobFile(blob, directory.resolve(Blob.hex(digest)), clock) : known;
      file.fetch(sources);
      return file;
    });
  }

  boolean contains(Blob blob) {
    BlobFile file = files.get(blob.digest());
    return file != null && file.isComplete();
  }

  /** Deletes files that nobody has read for a while, unless their image still waits for others. */
  public void sweep() {
    Instant since = clock.instant().minus(SavedImages.RETENTION);
    Set<String> awaited = images.values().stream().flatMap(image -> image.awaitedBlobs().stream()).collect(Collectors.toSet());
    files.keySet().forEach(digest -> files.computeIfPresent(digest, (_, file) -> {
      try {
        return !awaited.contains(digest) && file.deleteUnused(since) ? null : file;
      } catch (IOException failure) {
        log.warn("a blob of an image cannot be deleted: {}", failure.getMessage());
        return file;
      }
    }));
    images.values().removeIf(image -> image.isUnused(files::containsKey));
  }
}

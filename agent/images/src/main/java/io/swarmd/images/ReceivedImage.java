package io.swarmd.images;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** An image that this node is receiving from other nodes. Thread-safe. */
public final class ReceivedImage {

  /** Blobs of images that this node's Engine has already, perhaps under another name. */
  @FunctionalInterface
  public interface LocalBlobs {

    /** Opens a blob at an offset; empty if the Engine does not have it. The caller closes it. */
    Optional<InputStream> open(Blob blob, long offset) throws IOException;
  }

  private static final int MAX_JSON_BYTES = 20 << 20;
  /** As many as an Engine pulls at a time. */
  private static final int PARALLEL_BLOBS = 3;

  private final Manifest manifest;
  private final ReceivedBlobs files;
  private final BlobSources sources;
  private final LocalBlobs own;
  private final Map<String, Blob> blobs = new HashMap<>();
  private volatile boolean finished;

  ReceivedImage(Manifest manifest, ReceivedBlobs files, BlobSources sources, LocalBlobs own) {
    this.manifest = manifest;
    this.files = files;
    this.sources = sources;
    this.own = own;
    add(manifest);
  }

  private synchronized void add(Manifest read) {
    read.blobs().forEach(blob -> blobs.putIfAbsent(blob.digest(), blob));
  }

  public Manifest manifest() {
    return manifest;
  }

  /** Fetches the manifest of a platform, whose blobs then belong to the image. */
  Manifest manifest(Blob entry) throws IOException {
    try {
      Manifest platform = Manifest.parse(entry.mediaType(), text(entry));
      add(platform);
      return platform;
    } catch (IllegalArgumentException unreadable) {
      throw new IOException(unreadable.getMessage(), unreadable);
    }
  }

  /** Fetches a manifest or a config. */
  String text(Blob blob) throws IOException {
    if (blob.size() > MAX_JSON_BYTES) {
      throw new IOException("the image has a manifest or config of more than " + MAX_JSON_BYTES + " bytes");
    }
    fetch(List.of(blob));
    try (InputStream bytes = open(blob, 0)) {
      return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Blocks until the blobs are on this node, and verified. */
  void fetch(List<Blob> wanted) throws IOException {
    Deque<BlobFile> running = new ArrayDeque<>();
    for (Blob blob : wanted) {
      if (running.size() == PARALLEL_BLOBS) {
        running.removeFirst().awaitComplete(sources);
      }
      Optional<InputStream> local = openLocal(blob, 0);
      if (local.isPresent()) {
        local.get().close();
      } else {
        running.addLast(files.fetch(blob, sources));
      }
    }
    for (BlobFile file : running) {
      file.awaitComplete(sources);
    }
  }

  private Optional<InputStream> openLocal(Blob blob, long offset) throws IOException {
    return files.contains(blob) ? Optional.empty() : own.open(blob, offset);
  }

  /** Finds a blob by its digest. Those of a platform are known once the platform's manifest was opened. */
  private synchronized Optional<Blob> blob(String digest) {
    return Optional.ofNullable(blobs.get(digest));
  }

  InputStream open(Blob blob, long offset) throws IOException {
    Optional<InputStream> local = openLocal(blob, offset);
    return local.isPresent() ? local.get() : files.fetch(blob, sources).open(offset);
  }

  /**
   * Opens a blob for another node. Empty if it has to come from the Engine: the image has arrived and its files are gone, or the
   * image has no such blob. The caller closes it.
   */
  public Optional<InputStream> open(String digest, long offset) throws IOException {
    Optional<Blob> blob = offered(digest);
    return blob.isEmpty() ? Optional.empty() : Optional.of(open(blob.get(), offset));
  }

  /** Like {@link #open(String, long)}, but returns compressed blocks. Received blocks are forwarded unchanged. */
  public Optional<InputStream> openCompressed(String digest, long offset) throws IOException {
    Optional<Blob> blob = offered(digest);
    if (blob.isEmpty()) {
      return Optional.empty();
    }
    Optional<InputStream> plain = openLocal(blob.get(), offset);
    return Optional.of(
        plain.isPresent() ? CompressedBlobs.compress(plain.get()) : files.fetch(blob.get(), sources).openCompressed(offset));
  }

  private Optional<Blob> offered(String digest) throws IOException {
    Optional<Blob> blob = blob(digest).filter(wanted -> !finished || files.contains(wanted));
    if (blob.isPresent() && Manifest.isManifest(blob.get().mediaType())) {
      // The reader asks for its blobs next, perhaps before this node does.
      manifest(blob.get());
    }
    return blob;
  }

  /** Reports that the Engine has the image, or does not want it any more. */
  public void finish() {
    finished = true;
  }

  /** The digests of the blobs that the Engine may yet need. */
  synchronized Set<String> awaitedBlobs() {
    return finished ? Set.of() : Set.copyOf(blobs.keySet());
  }

  synchronized boolean isUnused(Predicate<String> kept) {
    return finished && blobs.keySet().stream().noneMatch(kept);
  }
}

package io.swarmd.images;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** An image that this node is receiving from other nodes. Thread-safe. */
public final class ReceivedImage {

  /** Blobs of images that this node's Engine has already, perhaps under another name. */
  @FunctionalInterface
  public interface LocalBlobs {

    /** Opens a blob at an offset; empty if the Engine does not have it. The caller closes it. */
    Optional<InputStream> open(Blob blob, long offset) throws IOException;
  }

  private static final int MAX_MANIFEST_BYTES = 4 << 20;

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

  /** Finds a blob by its digest. Those of a platform are known once the platform's manifest was opened. */
  synchronized Optional<Blob> blob(String digest) {
    return Optional.ofNullable(blobs.get(digest));
  }

  InputStream open(Blob blob, long offset) throws IOException {
    if (!Manifest.isManifest(blob.mediaType())) {
      return openBytes(blob, offset);
    }
    try (InputStream bytes = openBytes(blob, 0)) {
      byte[] text = bytes.readNBytes(MAX_MANIFEST_BYTES);
      add(Manifest.parse(blob.mediaType(), new String(text, StandardCharsets.UTF_8)));
      return new ByteArrayInputStream(text, (int) Math.min(offset, text.length), text.length);
    } catch (IllegalArgumentException unreadable) {
      throw new IOException(unreadable.getMessage(), unreadable);
    }
  }

  private InputStream openBytes(Blob blob, long offset) throws IOException {
    Optional<InputStream> here = own.open(blob, offset);
    if (here.isPresent()) {
      return here.get();
    }
    return files.fetch(blob, sources).open(offset);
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
    Optional<InputStream> plain =
        Manifest.isManifest(blob.get().mediaType()) ? Optional.of(open(blob.get(), offset)) : own.open(blob.get(), offset);
    return Optional.of(
        plain.isPresent() ? CompressedBlobs.compress(plain.get()) : files.fetch(blob.get(), sources).openCompressed(offset));
  }

  private Optional<Blob> offered(String digest) {
    return blob(digest).filter(wanted -> !finished || files.contains(wanted));
  }

  /** Reports that the Engine has the image, or does not want it any more. */
  public void finish() {
    finished = true;
  }

  synchronized boolean isUnused(Predicate<String> kept) {
    return finished && blobs.keySet().stream().noneMatch(kept);
  }
}

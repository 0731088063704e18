package io.swarmd.images;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** An image on its way from other nodes to this one. Thread-safe. */
public final class ReceivedImage {

  /** Parts of images that this node's Engine has already, perhaps under another name. */
  @FunctionalInterface
  public interface OwnParts {

    /** Opens a part at an offset; empty if the Engine does not have it. The caller closes it. */
    Optional<InputStream> open(Blob part, long offset) throws IOException;
  }

  private static final int MAX_MANIFEST_BYTES = 4 << 20;

  private final Manifest manifest;
  private final ReceivedBlobs files;
  private final BlobSources sources;
  private final OwnParts own;
  private final Map<String, Blob> parts = new HashMap<>();
  private volatile boolean over;

  ReceivedImage(Manifest manifest, ReceivedBlobs files, BlobSources sources, OwnParts own) {
    this.manifest = manifest;
    this.files = files;
    this.sources = sources;
    this.own = own;
    add(manifest);
  }

  private synchronized void add(Manifest read) {
    read.parts().forEach(part -> parts.putIfAbsent(part.digest(), part));
  }

  public Manifest manifest() {
    return manifest;
  }

  /** Finds a part by its digest. Those of a platform are known once the platform's manifest was opened. */
  synchronized Optional<Blob> part(String digest) {
    return Optional.ofNullable(parts.get(digest));
  }

  InputStream open(Blob part, long offset) throws IOException {
    if (!Manifest.isManifest(part.mediaType())) {
      return openBytes(part, offset);
    }
    try (InputStream bytes = openBytes(part, 0)) {
      byte[] text = bytes.readNBytes(MAX_MANIFEST_BYTES);
      add(Manifest.parse(part.mediaType(), new String(text, StandardCharsets.UTF_8)));
      return new ByteArrayInputStream(text, (int) Math.min(offset, text.length), text.length);
    } catch (IllegalArgumentException unreadable) {
      throw new IOException(unreadable.getMessage(), unreadable);
    }
  }

  private InputStream openBytes(Blob part, long offset) throws IOException {
    Optional<InputStream> here = own.open(part, offset);
    if (here.isPresent()) {
      return here.get();
    }
    return files.fetch(part, sources).open(offset);
  }

  /**
   * Opens a part for another node. Empty if it has to come from the Engine: the image has arrived and its files are gone, or the
   * image has no such part. The caller closes it.
   */
  public Optional<InputStream> open(String digest, long offset) throws IOException {
    Optional<Blob> part = part(digest).filter(wanted -> !over || files.isHere(wanted));
    return part.isEmpty() ? Optional.empty() : Optional.of(open(part.get(), offset));
  }

  /** Reports that the Engine has the image, or does not want it any more. */
  public void end() {
    over = true;
  }

  synchronized boolean isUnused(Predicate<String> kept) {
    return over && parts.keySet().stream().noneMatch(kept);
  }
}

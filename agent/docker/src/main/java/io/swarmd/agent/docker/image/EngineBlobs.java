package io.swarmd.agent.docker.image;

import io.swarmd.images.Blob;
import io.swarmd.images.ReceivedImage;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds an image's layers in other local images. An Engine requests a layer that it already has if it pulled that layer from a
 * registry, because compressed layers have different digests.
 */
final class EngineBlobs implements ReceivedImage.LocalBlobs {

  /** Below this size, a transfer is cheaper than having the Engine save an image. */
  private static final long MIN_REUSE_BYTES = 1 << 20;

  private final EngineImages images;
  private Optional<Map<String, String>> imagesByLayer = Optional.empty();

  EngineBlobs(EngineImages images) {
    this.images = images;
  }

  @Override
  public Optional<InputStream> open(Blob blob, long offset) throws IOException {
    if (blob.size() < MIN_REUSE_BYTES) {
      return Optional.empty();
    }
    String id = layers().get(blob.digest());
    return id == null ? Optional.empty() : images.saved().get(id).open(blob.digest(), offset);
  }

  /** Image ids by layer digest, cached on the first call. */
  private synchronized Map<String, String> layers() {
    if (imagesByLayer.isEmpty()) {
      Map<String, String> found = new HashMap<>();
      images.all().map(EngineImages::id).forEach(id -> images.inspect(id).ifPresent(
          image -> image.path("RootFS").path("Layers").forEach(layer -> found.put(layer.asText(), id))));
      imagesByLayer = Optional.of(found);
    }
    return imagesByLayer.get();
  }
}

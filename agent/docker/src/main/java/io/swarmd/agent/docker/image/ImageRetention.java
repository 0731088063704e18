package io.swarmd.agent.docker.image;

import io.swarmd.agent.image.ClusterImages;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.images.RetainedImages;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps copies of the images that tasks have run here, that no registry has, and that the managers still need
 * (docs/services/images.md, "Images for rollbacks"). Thread-safe.
 */
final class ImageRetention {

  private static final Logger log = LoggerFactory.getLogger(ImageRetention.class);

  private final EngineImages images;
  private final RetainedImages retained;
  /** References that tasks have used, until the managers have decided about them. */
  private final Set<String> pending = ConcurrentHashMap.newKeySet();

  ImageRetention(EngineImages images) {
    this.images = images;
    this.retained = images.saved().retained();
  }

  /** Returns whether the image was not waiting for an update already. */
  boolean markUsed(String reference) {
    return pending.add(reference);
  }

  /** Blocks. Without a response from the managers, every copy stays. */
  synchronized void update(ClusterImages managers) {
    Map<String, String> used = unpublishedIds();
    NodeImages candidates = NodeImages.newBuilder()
        .addAllImages(Stream.concat(used.values().stream(), retained.ids().stream()).distinct().map(this::describe).toList())
        .build();
    if (candidates.getImagesCount() == 0) {
      return;
    }
    managers.selectNeeded(candidates).ifPresent(response -> {
      Set<String> needed = response.getImagesList().stream().map(StoredImage::getId).collect(Collectors.toSet());
      pending.removeAll(used.keySet());
      retained.ids().stream().filter(id -> !needed.contains(id)).forEach(retained::remove);
      used.values().stream().filter(needed::contains).forEach(this::retain);
    });
  }

  /** Returns the ids of the pending images that need a copy, by reference, and forgets the others. */
  private Map<String, String> unpublishedIds() {
    Map<String, String> ids = new HashMap<>();
    for (String reference : Set.copyOf(pending)) {
      images.inspect(reference).filter(images.inRegistry().negate())
          .filter(image -> image.path("Size").asLong() <= retained.capacity())
          .ifPresentOrElse(image -> ids.put(reference, EngineImages.id(image)), () -> pending.remove(reference));
    }
    return ids;
  }

  /** Without names, because a copy is found only by its id or digest. */
  private StoredImage describe(String id) {
    return StoredImage.newBuilder().setId(id).addDigests(id).addAllDigests(images.saved().digests(id)).build();
  }

  private void retain(String id) {
    try {
      images.saved().retain(id);
    } catch (IOException | RuntimeException failure) {
      log.warn("cannot keep a copy of image {} for rollbacks: {}", id, failure.getMessage());
    }
    retained.trim();
  }
}

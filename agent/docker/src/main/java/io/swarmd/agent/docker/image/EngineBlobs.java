package io.swarmd.agent.docker.image;

import io.swarmd.images.Blob;
import io.swarmd.images.ReceivedImage;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds an image's layers in the images that the Engine had before its transfer. Thread-safe. */
final class EngineBlobs implements ReceivedImage.LocalBlobs {

  /** Below this size, a transfer is cheaper than having the Engine save an image. */
  private static final long MIN_REUSE_BYTES = 1 << 20;

  private final EngineImages images;
  private final Map<String, List<String>> layersById;

  EngineBlobs(EngineImages images) {
    this.images = images;
    this.layersById = images.layersById();
  }

  /** How many of these layers, from the base up, the Engine has unpacked in the same order. */
  int sharedLayers(List<String> diffIds) {
    return layersById.values().stream().mapToInt(own -> commonLength(own, diffIds)).max().orElse(0);
  }

  private static int commonLength(List<String> first, List<String> second) {
    int length = 0;
    while (length < Math.min(first.size(), second.size()) && first.get(length).equals(second.get(length))) {
      length++;
    }
    return length;
  }

  @Override
  public Optional<InputStream> open(Blob blob, long offset) throws IOException {
    if (blob.size() < MIN_REUSE_BYTES) {
      return Optional.empty();
    }
    Optional<String> holder = layersById.keySet().stream().filter(id -> layersById.get(id).contains(blob.digest())).sorted()
        .filter(id -> images.inspect(id).filter(images::isComplete).isPresent()).findFirst();
    return holder.isEmpty() ? Optional.empty() : images.saved().get(holder.get()).open(blob.digest(), offset);
  }
}

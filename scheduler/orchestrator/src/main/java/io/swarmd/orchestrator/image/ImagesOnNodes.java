package io.swarmd.orchestrator.image;

import io.swarmd.api.v1.NodeImages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Access to the images on nodes. Calls are non-blocking and always complete: an unresponsive node yields an error.
 *
 * @param list lists the images of all nodes
 * @param remove removes images from one node and returns those removed
 */
public record ImagesOnNodes(Supplier<CompletableFuture<List<NodeImages>>> list,
    Function<NodeImages, CompletableFuture<NodeImages>> remove) {

  /** For clusters whose nodes cannot be reached. */
  public static final ImagesOnNodes NONE = new ImagesOnNodes(() -> CompletableFuture.completedFuture(List.of()),
      chosen -> CompletableFuture.completedFuture(chosen.toBuilder().clearImages().build()));
}

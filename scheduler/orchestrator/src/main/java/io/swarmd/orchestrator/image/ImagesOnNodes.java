package io.swarmd.orchestrator.image;

import io.swarmd.api.v1.NodeImages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reaches the images of nodes. No call blocks, and each ends by itself: a node that does not answer has an error.
 *
 * @param list asks all nodes what they have
 * @param remove has one node remove images, and returns those that went
 */
public record ImagesOnNodes(Supplier<CompletableFuture<List<NodeImages>>> list,
    Function<NodeImages, CompletableFuture<NodeImages>> remove) {

  /** For clusters whose nodes cannot be reached. */
  public static final ImagesOnNodes NONE = new ImagesOnNodes(() -> CompletableFuture.completedFuture(List.of()),
      chosen -> CompletableFuture.completedFuture(chosen.toBuilder().clearImages().build()));
}

package io.swarmd.store.image;

import io.swarmd.api.Service;
import io.swarmd.store.StoreView;
import java.util.List;

/** Finds the images that the swarm would lose with a node. Only the leader knows them. Thread-safe, and never blocks. */
@FunctionalInterface
public interface SoleImages {

  /** For managers that cannot call nodes. */
  SoleImages NONE = (_, _) -> List.of();

  /** The state of an image's second copy. */
  enum Copy {
    /** Nodes have not responded yet, so there may be one. */
    UNKNOWN,
    /** Another node is getting it. */
    PENDING,
    /** No node can take it, or the last attempt failed. Waiting is unlikely to help. */
    IMPOSSIBLE
  }

  /** @param image its name in the service's spec */
  record SoleImage(Service service, String image, Copy copy) {}

  /**
   * Returns the services whose current image is on this node, and neither in a registry nor on another node that stays. They are
   * sorted by name. The result may change without a change of the store.
   */
  List<SoleImage> onlyOn(String nodeId, StoreView view);
}

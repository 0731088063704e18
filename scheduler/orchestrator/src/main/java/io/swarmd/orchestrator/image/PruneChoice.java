package io.swarmd.orchestrator.image;

import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.PrunedImage;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.image.UnneededImages;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Selects the images to remove from full nodes (docs/reference/dispatch/images.md, 13.6). Pure. */
final class PruneChoice {

  /** They are stored in one object. The rest waits for the next round. */
  private static final int MAX_IMAGES_PER_ROUND = 200;
  private static final int MAX_NAMES = 3;

  private PruneChoice() {}

  /**
   * @param lists of all nodes, read after {@code earlier}
   * @param full ids of the nodes to prune
   * @param earlier the recorded removals
   */
  static List<PrunedImage> of(List<NodeImages> lists, Set<String> full, UnneededImages unneeded, List<PrunedImage> earlier,
      Instant now) {
    // The nodes that will keep a copy, by image id.
    Map<String, Set<String>> holders = new HashMap<>();
    lists.forEach(node -> node.getImagesList().forEach(
        image -> holders.computeIfAbsent(image.getId(), _ -> new HashSet<>()).add(node.getNodeId())));
    earlier.stream().filter(pruned -> PruneRecord.mayBeRemoving(pruned, now) && holders.containsKey(pruned.getImage().getId()))
        .forEach(pruned -> holders.get(pruned.getImage().getId()).remove(pruned.getNodeId()));
    List<PrunedImage> chosen = new ArrayList<>();
    for (NodeImages node : lists.stream().filter(list -> full.contains(list.getNodeId())).toList()) {
      for (StoredImage image : node.getImagesList()) {
        Set<String> copies = holders.get(image.getId());
        if (chosen.size() < MAX_IMAGES_PER_ROUND && !image.getIsBase() && unneeded.has(image)
            && (image.getInRegistry() || copies.size() > 1) && copies.remove(node.getNodeId())) {
          chosen.add(PrunedImage.newBuilder().setNodeId(node.getNodeId()).setNodeName(node.getNodeName()).setImage(brief(image))
              .setAt(WireTime.timestamp(now)).build());
        }
      }
    }
    return chosen;
  }

  private static StoredImage brief(StoredImage image) {
    return image.toBuilder().clearDigests().clearNames().addAllNames(image.getNamesList().stream().limit(MAX_NAMES).toList())
        .build();
  }
}

package io.swarmd.dispatcher.image;

import io.swarmd.api.NodeRole;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.dispatcher.image.NodeQuery.Outcome;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Chooses among the images that nodes have under one tag (docs/reference/dispatch/images.md, 13.8). Pure. */
final class TagChoice {

  private TagChoice() {}

  /**
   * Returns the images by node, the preferred one first.
   *
   * @param managerId the node that the client called; empty if that is unknown
   */
  static List<Map.Entry<String, ImageDescription>> ranked(Map<String, ImageDescription> found, String managerId, StoreView view) {
    return found.entrySet().stream().sorted(
        Comparator.comparing((Map.Entry<String, ImageDescription> copy) -> copy.getValue().getTaggedBySwarmd())
            .thenComparing(copy -> !copy.getKey().equals(managerId))
            .thenComparing(copy -> !isManager(copy.getKey(), view))
            .thenComparing(copy -> copy.getValue().getFromRegistry())
            .thenComparing(copy -> NodeName.of(view.get(Table.NODE, copy.getKey()), copy.getKey()))
            .thenComparing(Map.Entry::getKey)).toList();
  }

  /** All copies of the preferred image. */
  static Map<String, ImageDescription> preferred(Map<String, ImageDescription> found, StoreView view) {
    String id = found.isEmpty() ? "" : ranked(found, "", view).getFirst().getValue().getId();
    return found.entrySet().stream().filter(copy -> copy.getValue().getId().equals(id))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** The copies used without querying the registry: those of a manager's own build with a plain name. */
  static Map<String, ImageDescription> beforeRegistry(String reference, Map<String, ImageDescription> found, StoreView view) {
    Map<String, ImageDescription> preferred = preferred(found, view);
    boolean isOfManager = preferred.entrySet().stream()
        .anyMatch(copy -> isManager(copy.getKey(), view) && isOwnBuild(copy.getValue()));
    return isOfManager && ImageName.of(reference).isPlain() ? preferred : Map.of();
  }

  /** Whether a user built, loaded or tagged the image on the node that describes it. */
  static boolean isOwnBuild(ImageDescription image) {
    return !image.getId().isEmpty() && !image.getFromRegistry() && !image.getTaggedBySwarmd();
  }

  /** The images of the nodes that have one. */
  static Map<String, ImageDescription> found(Map<String, Outcome<ImageDescription>> outcomes) {
    return outcomes.entrySet().stream().filter(node -> node.getValue().isAnswer() && !node.getValue().response().getId()
        .isEmpty())
        .collect(Collectors.toMap(Map.Entry::getKey, node -> node.getValue().response()));
  }

  private static boolean isManager(String nodeId, StoreView view) {
    return view.get(Table.NODE, nodeId).filter(node -> node.getRole() == NodeRole.MANAGER).isPresent();
  }
}

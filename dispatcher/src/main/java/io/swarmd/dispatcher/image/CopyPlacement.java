package io.swarmd.dispatcher.image;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.release.Release;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.Teams;
import io.swarmd.store.image.ImageCopies;
import io.swarmd.store.image.NeededImage;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the nodes for the copies of one image (docs/reference/dispatch/images.md, 13.10). Pure. */
record CopyPlacement(String reference, Map<String, NeededImage> needsByOwner, StoreView view) {

  private static final int COPIES = 2;

  /** What the choice depends on. Other changes of a node are frequent. */
  static List<Object> factsOf(Node node) {
    return List.of(node.getStatus().getState(), node.getSpec(), node.getRole(), node.getDescription().getRelease(),
        node.getDescription().getHostname(), node.getDescription().getPlatform(),
        node.getDescription().getEngine().toBuilder().removeLabels(DiskLabels.FREE).build(),
        Evacuations.of(node).map(Evacuation::getCause));
  }

  /** A reboot alone is not worth a third copy. */
  static boolean areEnough(List<Node> holders) {
    return holders.stream().anyMatch(ImageCopies::stays)
        && holders.stream().filter(node -> ImageCopies.stays(node) || reboots(node)).count() >= COPIES;
  }

  private static boolean reboots(Node node) {
    return !NodeFitness.drained(node)
        && Evacuations.of(node).filter(evacuation -> evacuation.getCause() == Evacuation.Cause.REBOOT).isPresent();
  }

  private static boolean hasRoom(Node node) {
    return DiskLabels.usedPercent(node.getDescription()) == 0;
  }

  /**
   * The best place comes first: a node with a task, then one that could get one. The order is the same on every leader, so the
   * next one finds a copy early. It differs between repositories, but not between their versions, which share layers.
   */
  List<Node> ranked(Collection<Node> nodes) {
    if (nodes.size() < 2) {
      return List.copyOf(nodes);
    }
    Set<String> withTasks = needsByOwner.keySet().stream().flatMap(id -> view.find(Index.TASK_BY_SERVICE, id).stream())
        .filter(task -> ResolvedImages.exactReference(task.getSpec().getContainer()).equals(reference))
        .map(Task::getNodeId).collect(Collectors.toSet());
    ServiceConstraints constraints = ServiceConstraints.of(first().spec().getTask()).and(teamConstraints(first()));
    int repository = ImageName.of(first().name()).path().hashCode();
    record Ranked(Node node, int group, int hash) {}
    return nodes.stream().map(node -> new Ranked(node, withTasks.contains(node.getId()) ? 0 : constraints.met(node) ? 1 : 2,
            node.getId().hashCode() ^ repository))
        .sorted(Comparator.comparingInt(Ranked::group).thenComparingInt(Ranked::hash)).map(Ranked::node).toList();
  }

  /** Accepts the nodes that may get a copy. */
  Predicate<Node> accepts(ImageDescription image) {
    if (RegistryOnly.applies(NodeRules.taskOf(Service.newBuilder().setSpec(first().spec()).build()), view)) {
      return _ -> false;
    }
    List<List<Constraint>> teams = needsByOwner.values().stream().map(this::teamConstraints).distinct().toList();
    return node -> NodeFitness.takesTasks(node) && ImageCopies.stays(node) && Release.isSupported(node)
        && hasRoom(node) && WantedImage.of(Task.getDefaultInstance(), node).fits(image)
        && teams.stream().anyMatch(team -> Constraint.allMatch(team, node));
  }

  NeededImage first() {
    return Collections.max(needsByOwner.values(), Comparator.comparing(NeededImage::isCurrent));
  }

  private List<Constraint> teamConstraints(NeededImage need) {
    return Teams.constraints(Service.newBuilder().setSpec(need.spec()).build(), view);
  }
}

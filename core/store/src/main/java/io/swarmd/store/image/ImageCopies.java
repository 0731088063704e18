package io.swarmd.store.image;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the leader knows about the copies of images (docs/reference/dispatch/images.md, 13.10). Thread-safe. */
public final class ImageCopies implements SoleImages {

  /**
   * @param holders ids of nodes; empty for an image of a registry
   * @param next the state of another copy
   * @param isSafe whether a registry has it, or enough nodes
   */
  public record Copies(Set<String> holders, Copy next, boolean isSafe) {

    public static final Copies UNKNOWN = new Copies(Set.of(), Copy.UNKNOWN, false);
  }

  private volatile Map<String, Copies> byReference = Map.of();

  /** Forgets everything, and returns the map to fill. The loop of an earlier term keeps writing to its own. */
  public Map<String, Copies> reset() {
    Map<String, Copies> empty = new ConcurrentHashMap<>();
    byReference = empty;
    return empty;
  }

  public Optional<Copies> find(String reference) {
    return Optional.ofNullable(byReference.get(reference));
  }

  /** Whether the node can send images to others. */
  public static boolean servesImages(Node node) {
    return node.getDescription().getEngine().getLabelsOrDefault(NetworkCarrier.EXECUTOR_LABEL, "").equals("docker")
        && !NodeFitness.down(node);
  }

  /** Whether a task has begun to wait while it is prepared. Users may have removed its image from the nodes that had it. */
  public static boolean mayHaveMissedAnImage(Change<?> change) {
    if (!(change instanceof Change.Updated<?> updated && updated.object() instanceof Task task)) {
      return false;
    }
    String error = task.getStatus().getErr();
    return task.getStatus().getState() == TaskState.PREPARING && !error.isEmpty()
        && !error.equals(((Task) updated.old()).getStatus().getErr());
  }

  /** Whether a copy on the node counts. A drained node may be switched off at any time. */
  public static boolean stays(Node node) {
    return !NodeFitness.down(node) && !NodeFitness.drained(node) && !Evacuations.isStopping(node);
  }

  @Override
  public List<SoleImage> onlyOn(String nodeId, StoreView view) {
    return view.all(Table.SERVICE).stream().flatMap(service -> sole(service, nodeId, ImageCopies::stays, view).stream())
        .sorted(Comparator.comparing(sole -> Table.SERVICE.objectName(sole.service()))).toList();
  }

  /** Present if no node could get the service's image after this one has failed. */
  public Optional<SoleImage> lostWith(String nodeId, Service service, StoreView view) {
    return sole(service, nodeId, ImageCopies::servesImages, view);
  }

  private Optional<SoleImage> sole(Service service, String nodeId, Predicate<Node> counts, StoreView view) {
    return NeededImage.all(service.getSpec(), true).flatMap(image -> {
      Copies copies = find(image.reference()).orElse(Copies.UNKNOWN);
      boolean mayBeHere = copies.holders().contains(nodeId) || (copies.next() == Copy.UNKNOWN && image.isBuilt()
          && view.get(Table.NODE, nodeId).filter(ImageCopies::servesImages).isPresent());
      boolean isElsewhere = copies.holders().stream().filter(id -> !id.equals(nodeId))
          .flatMap(id -> view.get(Table.NODE, id).stream()).anyMatch(counts);
      return mayBeHere && !isElsewhere ? Stream.of(new SoleImage(service, image.name(), copies.next())) : Stream.empty();
    }).findFirst();
  }
}

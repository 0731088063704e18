package io.swarmd.orchestrator.image;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.PrunedImage;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.image.UnneededImages;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes old images from nodes whose disks are nearly full (docs/reference/dispatch/images.md, 13.6). Uses a single key, since
 * removals on one node determine what another must keep.
 *
 * <p>A round lists the images of all nodes, stores its selection, and only then removes them. That write is conditional on the
 * record's version from before the listing, so no round of any leader relies on a copy about to be removed.
 */
public final class ImagePruning extends Reconciler<String> {

  private static final Logger log = LoggerFactory.getLogger(ImagePruning.class);
  private static final String KEY = PruneRecord.ID;
  /** Between rounds while a disk stays full. */
  private static final Duration ROUND_INTERVAL = Duration.ofMinutes(10);
  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(ROUND_INTERVAL);

  private record Removal(List<PrunedImage> requested, NodeImages removed) {}

  private final ImagesOnNodes nodes;
  /** Disk usage of the nodes eligible for pruning, by id. */
  private final Map<String, String> full = new HashMap<>();
  private final List<Removal> removals = new ArrayList<>();
  private final AsyncCall<List<NodeImages>> listing = newCall(KEY, NODE_CALL);
  private Optional<Resource> recordBeforeListing = Optional.empty();
  /** Planned removals whose write is in flight. */
  private List<PrunedImage> claimed = List.of();
  private Instant nextRound = Instant.MIN;

  public ImagePruning(ImagesOnNodes nodes) {
    this.nodes = nodes;
  }

  @Override
  public String name() {
    return "image-pruning";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.CLUSTER).lookingUp(Table.SERVICE, Table.TASK, Table.RESOURCE, Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.table() == Table.CLUSTER || change.wasOrIs(Node.class, node -> diskUsage(node).isPresent());
  }

  /** The node's disk usage, if it needs pruning. */
  private static Optional<String> diskUsage(Node node) {
    return Optional.ofNullable(node.getDescription().getEngine().getLabelsMap().get(DiskLabels.USED))
        .filter(_ -> node.getStatus().getState() == NodeStatus.State.READY && !NetworkCarrier.runsProcesses(node.getDescription())
            && PruneRecord.isAllowedBy(node.getSpec().getAnnotations()));
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    full.clear();
    claimed = List.of();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.table() == Table.NODE) {
      Optional<String> use = after.get(Table.NODE, change.id()).flatMap(ImagePruning::diskUsage);
      if (use.isEmpty()) {
        full.remove(change.id());
      } else if (!use.get().equals(full.put(change.id(), use.get()))) {
        nextRound = now;
      }
    }
    enqueue(KEY);
  }

  @Override
  protected void reconcile(String key, StoreView view, Instant now) {
    Optional<Resource> stored = view.get(Table.RESOURCE, PruneRecord.ID);
    List<PrunedImage> recorded = PruneRecord.read(stored);
    List<PrunedImage> confirmed = confirmed(recorded, removals);
    if (!confirmed.equals(recorded)) {
      store(confirmed, stored, view, now);
      return;
    }
    removals.clear();
    if (full.isEmpty()
        || !view.all(Table.CLUSTER).stream().allMatch(cluster -> PruneRecord.isAllowedBy(cluster.getSpec().getAnnotations()))) {
      listing.cancel();
      nextRound = now;
    } else if (listing.result().isPresent()) {
      choose(listing.result().get().fold(images -> images, _ -> List.of()), stored, view, now);
    } else if (now.isBefore(nextRound)) {
      enqueueAt(KEY, nextRound);
    } else if (listing.isReady()) {
      nextRound = now.plus(ROUND_INTERVAL);
      recordBeforeListing = stored;
      listing.start(now, nodes.list());
    }
  }

  private void choose(List<NodeImages> images, Optional<Resource> stored, StoreView view, Instant now) {
    listing.cancel();
    List<PrunedImage> recorded = PruneRecord.read(stored);
    if (!stored.equals(recordBeforeListing)) {
      nextRound = now;
    } else {
      claimed = PruneChoice.of(images, full.keySet(), UnneededImages.ofAllVersions(view), recorded, now);
    }
    if (claimed.isEmpty()) {
      enqueueAt(KEY, nextRound);
    } else {
      store(Stream.concat(recorded.stream(), claimed.stream()).toList(), stored, view, now);
    }
  }

  private void store(List<PrunedImage> images, Optional<Resource> stored, StoreView view, Instant now) {
    write(KEY, new Unit(KEY, Records.putting(view, Table.RESOURCE, PruneRecord.with(images, stored, now))));
  }

  /** Marks removed images and drops those that a node kept. After an error the outcome stays unknown. */
  private static List<PrunedImage> confirmed(List<PrunedImage> recorded, List<Removal> ended) {
    List<PrunedImage> after = new ArrayList<>(recorded);
    for (Removal removal : ended) {
      NodeImages gone = removal.removed;
      for (PrunedImage requested : removal.requested) {
        if (gone.getImagesList().stream().anyMatch(image -> image.getId().equals(requested.getImage().getId()))) {
          Collections.replaceAll(after, requested, requested.toBuilder().setConfirmed(true).build());
        } else if (gone.getError().isEmpty()) {
          after.remove(requested);
        }
      }
    }
    return after;
  }

  @Override
  protected void settled(String key, Outcome outcome, Instant now) {
    if (outcome instanceof Outcome.Committed) {
      claimed.stream().collect(Collectors.groupingBy(PrunedImage::getNodeId, TreeMap::new, Collectors.toList())).values()
          .forEach(images -> remove(images, now));
      enqueue(KEY);
    } else if (!claimed.isEmpty()) {
      nextRound = now;
    }
    claimed = List.of();
  }

  private void remove(List<PrunedImage> ofOneNode, Instant now) {
    String node = ofOneNode.getFirst().getNodeName();
    NodeImages request = NodeImages.newBuilder().setNodeName(node).setNodeId(ofOneNode.getFirst().getNodeId())
        .addAllImages(ofOneNode.stream().map(PrunedImage::getImage).toList()).build();
    this.<NodeImages>newCall(KEY, NODE_CALL).start(now, () -> nodes.remove().apply(request), (result, _) -> {
      NodeImages gone = result.fold(images -> images, failure -> NodeImages.newBuilder().setError(failure.toString()).build());
      removals.add(new Removal(ofOneNode, gone));
      if (!gone.getError().isEmpty()) {
        log.warn("the removal of old images from node {} is not confirmed: {}", node, gone.getError());
      } else if (gone.getImagesCount() > 0) {
        log.info("removed {} old images from node {}, whose disk is nearly full", gone.getImagesCount(), node);
      }
    });
  }
}

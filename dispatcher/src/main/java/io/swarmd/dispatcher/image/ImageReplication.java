package io.swarmd.dispatcher.image;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.KeepImage;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.dispatcher.image.KnownImage.Transfer;
import io.swarmd.loop.Backoff;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.stack.RevisionContents;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.image.ImageCopies;
import io.swarmd.store.image.ImageCopies.Copies;
import io.swarmd.store.image.NeededImage;
import io.swarmd.store.image.SoleImages.Copy;
import io.swarmd.store.image.UnneededImages;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps each needed image that no registry has on two nodes (docs/reference/dispatch/images.md, 13.10). Keys are references of
 * images. It stores nothing: a new leader queries the nodes again.
 */
public final class ImageReplication extends Reconciler<String> {

  public static final String NAME = "image-replication";

  private static final Logger log = LoggerFactory.getLogger(ImageReplication.class);

  private static final int NODES_PER_QUERY = 8;
  private static final int MAX_QUERIES = 8;
  private static final int MAX_TRANSFERS = 2;
  /** After so many failures in a row, nobody should wait for the copy. */
  private static final int MAX_FAILURES = 3;
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final CallPolicy TRANSFER = CallPolicy.withTimeout(Duration.ofHours(1));
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(30));
  /** After an election all nodes change within seconds. */
  private static final Duration DEBOUNCE = Duration.ofMillis(500);

  private final ImageCalls calls;
  private final TransferPermits permits;
  private final ImageCopies copies;
  private final Map<String, Image> images = new HashMap<>();
  /** By the id of a service, or of a revision's secret. */
  private final Map<String, Set<String>> referencesByOwner = new HashMap<>();
  /** Those that serve images. */
  private final Map<String, Node> nodes = new HashMap<>();
  private final Slots queries = new Slots(MAX_QUERIES);
  private final Slots transfers = new Slots(MAX_TRANSFERS);
  private Map<String, Copies> published = new HashMap<>();

  private final class Image {
    private final String reference;
    private final Map<String, NeededImage> needs = new TreeMap<>();
    private final Set<String> builtFor = new HashSet<>();
    private final Map<String, ImageDescription> holders = new TreeMap<>();
    private final Set<String> queried = new HashSet<>();
    /** Queried without a response. */
    private final Set<String> silent = new HashSet<>();
    private final AsyncCall<Map<String, NodeQuery.Outcome<ImageDescription>>> query;
    private final AsyncCall<ImageDescription> transfer;
    private Set<String> transferNodes = Set.of();
    private boolean wasPulled;
    private int failures;
    private Instant retryAt = Instant.MIN;

    Image(String reference) {
      this.reference = reference;
      this.query = newCall(reference, CallPolicy.NO_TIMEOUT);
      this.transfer = newCall(reference, TRANSFER);
    }

    boolean isBuilt() {
      return !builtFor.isEmpty();
    }

    boolean isInRegistry() {
      return wasPulled && !isBuilt();
    }

    boolean isSafe() {
      return isInRegistry() || CopyPlacement.areEnough(holders.keySet().stream().map(nodes::get).toList());
    }

    void backOff(Instant now) {
      retryAt = now.plus(BACKOFF.after(++failures));
      queried.clear();
      silent.clear();
    }

    void cancel() {
      query.cancel();
      transfer.cancel();
    }
  }

  /** Limits concurrent calls. Images that services run now go before those for rollbacks. */
  private final class Slots {
    private final int limit;
    private final Set<Image> active = new HashSet<>();
    private final SequencedSet<Image> waiting = new LinkedHashSet<>();

    Slots(int limit) {
      this.limit = limit;
    }

    boolean acquire(Image image) {
      if (active.size() < limit) {
        return active.add(image);
      }
      if (image.needs.values().stream().anyMatch(NeededImage::isCurrent)) {
        waiting.addFirst(image);
      } else {
        waiting.addLast(image);
      }
      return false;
    }

    void release(Image image) {
      active.remove(image);
      waiting.remove(image);
      if (active.size() < limit && !waiting.isEmpty()) {
        enqueue(waiting.getFirst().reference);
      }
    }

    void clear() {
      active.clear();
      waiting.clear();
    }
  }

  /** @param secrets generates read permits */
  public ImageReplication(ImageCalls calls, RandomGenerator secrets, ImageCopies copies) {
    this.calls = calls;
    this.permits = new TransferPermits(calls, secrets);
    this.copies = copies;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.TASK, Table.SECRET, Table.RESOURCE).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    Object old = change instanceof Change.Updated<?> updated ? updated.old() : change;
    return switch (change.object()) {
      case Task _ when ImageCopies.mayHaveMissedAnImage(change) -> true;
      case Task task -> hasImage(task) && !(old instanceof Task before && hasImage(before))
          && after.get(Table.NODE, task.getNodeId()).filter(ImageCopies::servesImages).isPresent()
          && copies.find(reference(task)).filter(known -> !known.isSafe() && !known.holders().contains(task.getNodeId()))
              .isPresent();
      case Node node -> !(old instanceof Node before && CopyPlacement.factsOf(before).equals(CopyPlacement.factsOf(node)));
      case Service service -> !(old instanceof Service before && before.getSpec().equals(service.getSpec())
          && before.getPreviousSpec().equals(service.getPreviousSpec()));
      case Secret secret -> secret.getId().startsWith(StackRecord.CONTENT_PREFIX);
      default -> Teams.changesPolicy(change);
    };
  }

  private static boolean hasImage(Task task) {
    return task.getStatus().getState() == TaskState.RUNNING || TaskStates.completed(task);
  }

  private static String reference(Task task) {
    return ResolvedImages.exactReference(task.getSpec().getContainer());
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    images.values().forEach(Image::cancel);
    images.clear();
    referencesByOwner.clear();
    nodes.clear();
    queries.clear();
    transfers.clear();
    published = copies.reset();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (!isWokenBy(change, after)) {
      return;
    }
    String id = change.id();
    switch (change.object()) {
      case Task task when !hasImage(task) -> UnneededImages.references(task.getSpec().getContainer()).map(images::get)
          .filter(image -> image != null && !image.isInRegistry()).forEach(image -> forgetHolders(image, now));
      case Task task -> Optional.ofNullable(images.get(reference(task))).ifPresent(image -> {
        image.queried.remove(task.getNodeId());
        image.retryAt = now;
        enqueue(image.reference);
      });
      case Node _ -> nodeChanged(id, after.get(Table.NODE, id).filter(ImageCopies::servesImages), now);
      case Service _ -> setNeeds(id, now, after.get(Table.SERVICE, id).stream().flatMap(service ->
          Stream.concat(NeededImage.all(service.getPreviousSpec(), false), NeededImage.all(service.getSpec(), true))));
      case Secret _ -> setNeeds(id, now, UnreadableRecordException
          .skipping(() -> RevisionContents.read(after.get(Table.SECRET, id))).stream()
          .flatMap(content -> content.getServicesList().stream()).flatMap(service -> NeededImage.all(service.getSpec(), false)));
      default -> images.keySet().forEach(this::enqueue);
    }
  }

  /** The nodes are queried again, so that a lost image is copied or restored from its backup. */
  private void forgetHolders(Image image, Instant now) {
    if (!image.holders.isEmpty() && !image.query.isRunning() && !image.transfer.isRunning()) {
      image.holders.clear();
      image.queried.clear();
      image.failures = 0;
      image.retryAt = now;
      enqueueAt(image.reference, now.plus(DEBOUNCE));
      publish(image, Copy.UNKNOWN);
    }
  }

  private void setNeeds(String owner, Instant now, Stream<NeededImage> needs) {
    for (String reference : Objects.requireNonNullElse(referencesByOwner.remove(owner), Set.<String>of())) {
      Image image = images.get(reference);
      image.needs.remove(owner);
      image.builtFor.remove(owner);
      needsChanged(image, now);
    }
    needs.forEach(need -> {
      Image image = images.computeIfAbsent(need.reference(), Image::new);
      image.needs.put(owner, need);
      referencesByOwner.computeIfAbsent(owner, _ -> new HashSet<>()).add(image.reference);
      if (need.isBuilt()) {
        image.builtFor.add(owner);
      }
      needsChanged(image, now);
    });
  }

  /** A placement reads all services of its image, so it is not repeated for each one of a burst. */
  private void needsChanged(Image image, Instant now) {
    if (image.needs.size() > 1) {
      enqueueAt(image.reference, now.plus(DEBOUNCE));
    } else {
      enqueue(image.reference);
    }
  }

  private void nodeChanged(String id, Optional<Node> node, Instant now) {
    nodes.compute(id, (_, _) -> node.orElse(null));
    for (Image image : images.values()) {
      boolean wasHolder = image.holders.containsKey(id);
      image.queried.remove(id);
      image.silent.remove(id);
      if (wasHolder) {
        // Tasks may have fetched it since, and users may have removed it.
        image.queried.clear();
        image.failures = 0;
      }
      if (node.isEmpty()) {
        image.holders.remove(id);
        if (image.transferNodes.contains(id)) {
          image.transfer.cancel();
        }
      }
      if (wasHolder || image.transferNodes.contains(id) || (!image.isSafe() && !nodes.isEmpty())) {
        image.retryAt = now;
        enqueueAt(image.reference, now.plus(DEBOUNCE));
        publish(image, image.holders.isEmpty() ? Copy.UNKNOWN : Copy.PENDING);
      }
    }
  }

  @Override
  protected void reconcile(String reference, StoreView view, Instant now) {
    Image image = images.get(reference);
    if (image == null || (!image.needs.isEmpty() && (image.query.isRunning() || image.transfer.isRunning()))) {
      return;
    }
    queries.release(image);
    transfers.release(image);
    if (image.needs.isEmpty()) {
      image.cancel();
      images.remove(reference);
      published.remove(reference);
    } else if (image.isSafe()) {
      image.failures = 0;
      publish(image, Copy.PENDING);
    } else {
      publish(image, advance(image, new CopyPlacement(reference, image.needs, view), now));
    }
  }

  private void publish(Image image, Copy next) {
    published.put(image.reference, image.isInRegistry() ? new Copies(Set.of(), Copy.PENDING, true)
        : new Copies(Set.copyOf(image.holders.keySet()), image.failures < MAX_FAILURES ? next : Copy.IMPOSSIBLE, image.isSafe()));
  }

  /** Takes the next step for an image with too few copies. */
  private Copy advance(Image image, CopyPlacement placement, Instant now) {
    if (now.isBefore(image.retryAt)) {
      enqueueAt(image.reference, image.retryAt);
      return Copy.UNKNOWN;
    }
    List<Node> ranked = placement.ranked(nodes.values());
    // Only a build is worth a search of the whole swarm. Most are on a manager.
    List<Node> unqueried = Stream.of(image.holders.keySet().stream().map(nodes::get), ranked.stream().limit(NODES_PER_QUERY),
            ranked.stream().filter(node -> node.getRole() == NodeRole.MANAGER),
            ranked.stream().limit(image.holders.isEmpty() && image.isBuilt() ? ranked.size() : 0))
        .flatMap(some -> some).filter(node -> !image.queried.contains(node.getId())).toList();
    if (!unqueried.isEmpty()) {
      query(image, unqueried.stream().filter(NodeQuery::isQueryable).map(Node::getId).distinct().limit(NODES_PER_QUERY).toList(),
          now);
      return Copy.UNKNOWN;
    }
    List<String> targets = image.holders.values().stream().limit(1)
        .flatMap(found -> ranked.stream().filter(placement.accepts(found))).map(Node::getId)
        .filter(id -> !image.holders.containsKey(id) && !image.silent.contains(id)).toList();
    // A node that has just connected may miss the first query, and may have a copy.
    if (!image.silent.isEmpty() && (targets.isEmpty() || image.failures == 0)) {
      image.backOff(now);
      return advance(image, placement, now);
    }
    if (!targets.isEmpty() && transfers.acquire(image)) {
      // After a failure another pair tries, as either node may have caused it.
      List<String> sources = List.copyOf(image.holders.keySet());
      copy(image, sources.get(image.failures / targets.size() % sources.size()), targets.get(image.failures % targets.size()),
          placement, now);
    }
    return targets.isEmpty() ? Copy.IMPOSSIBLE : Copy.PENDING;
  }

  private void query(Image image, List<String> nodeIds, Instant now) {
    if (!nodeIds.isEmpty() && queries.acquire(image)) {
      image.queried.addAll(nodeIds);
      image.query.start(now, () -> NodeQuery.brief(image.reference, CALL_TIMEOUT).queryAll(nodeIds, calls), (result, at) ->
          result.fold(Optional::of, _ -> Optional.<Map<String, NodeQuery.Outcome<ImageDescription>>>empty())
              .ifPresent(outcomes -> outcomes.forEach((nodeId, outcome) -> recordOutcome(image, nodeId, outcome, at))));
    }
  }

  private void recordOutcome(Image image, String nodeId, NodeQuery.Outcome<ImageDescription> outcome, Instant now) {
    if (!nodes.containsKey(nodeId)) {
      return;
    }
    if (NodeImageLookup.offersNoImages(outcome)) {
      nodeChanged(nodeId, Optional.empty(), now);
    } else if (outcome.isAnswer()) {
      ImageDescription found = outcome.response();
      image.silent.remove(nodeId);
      image.holders.compute(nodeId, (_, _) -> found.getId().isEmpty() ? null : found);
      image.wasPulled |= found.getFromRegistry() && !found.getOriginUnknown();
    } else {
      image.silent.add(nodeId);
    }
  }

  private void copy(Image image, String from, String to, CopyPlacement placement, Instant now) {
    String name = placement.first().name();
    String what = name + " from " + NodeName.of(nodes.get(from)) + " to " + NodeName.of(nodes.get(to));
    image.transferNodes = Set.of(from, to);
    image.transfer.start(now, () -> NodeQuery.withManifest(image.reference).query(from, calls)
        .thenCompose(whole -> permits.issue(new Transfer(to, from, require(whole)), false, placement.view()))
        .thenCompose(source -> poll(to, KeepImage.newBuilder().setName(name).setSource(source).build()))
        .thenCompose(_ -> NodeQuery.brief(image.reference, CALL_TIMEOUT).query(to, calls)).thenApply(ImageReplication::require),
        (result, at) -> {
          if (result instanceof CallResult.Succeeded<ImageDescription>(ImageDescription copy)) {
            log.info("copied image {}, as no registry has it", what);
            image.holders.put(to, copy);
          } else {
            log.warn("cannot copy image {}: {}", what, result.fold(_ -> "", Throwable::getMessage));
            image.backOff(at);
          }
        });
  }

  private static ImageDescription require(ImageDescription image) {
    if (image.getId().isEmpty()) {
      throw new IllegalStateException("the node does not have it");
    }
    return image;
  }

  /** The node responds when it is done, or after some seconds. */
  private CompletableFuture<PullProgress> poll(String nodeId, KeepImage request) {
    return new NodeQuery<>(ImageCall.newBuilder().setKeep(request).build(), PullProgress.parser(), CALL_TIMEOUT)
        .query(nodeId, calls).thenCompose(progress -> {
          if (!progress.getError().isEmpty()) {
            throw new IllegalStateException(progress.getError());
          }
          return progress.getDone() ? CompletableFuture.completedFuture(progress) : poll(nodeId, request);
        });
  }
}

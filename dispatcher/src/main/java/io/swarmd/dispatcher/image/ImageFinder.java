package io.swarmd.dispatcher.image;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.AskRegistry;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.WaitForImage;
import io.swarmd.dispatcher.image.KnownImage.RegistryState;
import io.swarmd.dispatcher.image.KnownImage.Transfer;
import io.swarmd.dispatcher.image.SourceRules.Step;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.image.UnneededImages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the source of each image that a node needs, during one leadership term (docs/reference/dispatch/images.md, 13.1). Its
 * state is lost with the term: nodes ask the next leader again. Thread-safe; its state belongs to one event loop.
 */
public final class ImageFinder implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ImageFinder.class);
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);
  /** After this the node is told to wait, which shows users the reason. */
  private static final Duration RESPONSE_DEADLINE = Duration.ofSeconds(15);
  private static final Duration SEARCH_TTL = Duration.ofMinutes(10);
  private static final int MAX_NAMES = 3;

  private final Environment environment;
  private final EventLoop loop;
  private final Store store;
  private final ImageCalls nodes;
  private final TransferPermits permits;
  private final Map<WantedImage, Search> searches = new HashMap<>();
  private final Map<Object, CompletableFuture<FindImageResponse>> open = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** The search for one image, for all tasks that wait for it. */
  private static final class Search {
    private final WantedImage wanted;
    private KnownImage known;
    private long usedNanos;
    /** The nodes that were queried, and have stayed ready since. */
    private final Set<String> queried = new HashSet<>();
    /** Requesters that resume once the nodes respond; null if no query is running. */
    private List<Requester> waiting;

    Search(WantedImage wanted, KnownImage known) {
      this.wanted = wanted;
      this.known = known;
    }
  }

  /** @param pullFailed whether its registry pull has just failed */
  private record Requester(
      String taskId, String nodeId, Set<String> failed, boolean pullFailed, CompletableFuture<FindImageResponse> answer) {}

  /** @param secrets generates read permits */
  public ImageFinder(Environment environment, long term, Store store, ImageCalls nodes, RandomGenerator secrets) {
    this.environment = environment;
    this.loop = environment.newLoop("images-" + term);
    this.store = store;
    this.nodes = nodes;
    this.permits = new TransferPermits(nodes, secrets);
  }

  /** Handles a node's request; fails with a gRPC status. */
  CompletableFuture<FindImageResponse> find(String nodeId, FindImageRequest request) {
    CompletableFuture<FindImageResponse> answer = new CompletableFuture<>();
    Object call = new Object();
    open.put(call, answer);
    answer.whenComplete((response, failure) -> open.remove(call));
    loop.execute(() -> {
      try {
        StoreView view = store.view();
        Task task = OwnTask.require(request.getTaskId(), nodeId, view);
        begin(task, view, request, new Requester(task.getId(), nodeId, Set.copyOf(request.getFailedNodesList()),
            !request.getRegistryError().isEmpty(), answer));
      } catch (StatusRuntimeException refused) {
        answer.completeExceptionally(refused);
      }
    });
    if (closed) {
      end();
    }
    return answer;
  }

  /** If the term ends first, the node's call times out. */
  CompletableFuture<NodeImages> selectNeeded(NodeImages images) {
    return CompletableFuture.supplyAsync(() -> {
      UnneededImages unneeded = UnneededImages.ofAllVersions(store.view());
      return NodeImages.newBuilder()
          .addAllImages(images.getImagesList().stream().filter(image -> !unneeded.has(image)).toList()).build();
    }, loop);
  }

  private void begin(Task task, StoreView view, FindImageRequest request, Requester requester) {
    Node node = view.get(Table.NODE, requester.nodeId()).orElse(Node.getDefaultInstance());
    WantedImage wanted =
        request.getUpload().isEmpty() ? WantedImage.of(task, node) : WantedImage.ofUpload(task, request.getUpload());
    if (request.getUpload().isEmpty() && RegistryOnly.applies(task, view)) {
      RegistryOnly.respond(request, requester.answer());
      return;
    }
    evictExpired(view);
    Search search = searches.computeIfAbsent(wanted,
        image -> new Search(image, KnownImage.NOTHING.withCopies(Progress.copiesOfTasks(image, view))));
    search.usedNanos = environment.monotonicNanos();
    search.known = recordOutcome(search, request, requester);
    loop.schedule(RESPONSE_DEADLINE, () -> respond(requester, waiting("querying nodes for it", 1)));
    proceed(search, requester);
  }

  /** Records the outcome of the last response to this task. */
  private KnownImage recordOutcome(Search search, FindImageRequest request, Requester requester) {
    KnownImage known = search.known.withoutTransfer(requester.taskId());
    boolean isPulling = known.registry() instanceof RegistryState.Pulling pulling && pulling.taskId().equals(requester.taskId());
    if (!request.getRegistryError().isEmpty() && (isPulling || !(known.registry() instanceof RegistryState.Pulling))) {
      known = known.with(SourceRules.failure(known.registry(), request, environment.monotonicNanos()));
    } else if (isPulling) {
      known = known.with(new RegistryState.NotQueried());
    }
    // A node that has an image with this digest does not ask. An older node does not know the id, and asks anyway.
    return search.wanted.isPinned() && !search.wanted.isId() ? known.withoutCopy(requester.nodeId()) : known;
  }

  private void proceed(Search search, Requester requester) {
    if (requester.answer().isDone()) {
      return;
    }
    if (search.waiting != null) {
      search.waiting.add(requester);
      return;
    }
    StoreView view = store.view();
    search.known = Progress.of(search.known, view);
    long now = environment.monotonicNanos();
    KnownImage usable = SourceRules.withoutCycles(search.known,
        searches.values().stream().flatMap(each -> each.known.transfers().values().stream()), requester.nodeId());
    Step usual = SourceRules.next(usable, search.wanted.isPinned(), requester.nodeId(), requester.failed(), now);
    Step step = search.wanted.isInNoRegistry() ? SourceRules.withoutRegistry(usual, search.wanted, usable, now)
        : isInUpdate(requester.taskId(), view) ? SourceRules.inUpdate(usual, requester.pullFailed()) : usual;
    switch (step) {
      case Step.Keep keep -> respond(requester, found(source(requester.nodeId(),
          search.known.copies().get(requester.nodeId()).toBuilder().clearManifest().build(), view)));
      case Step.CopyFrom take -> offer(search, requester, take.nodeId());
      case Step.Describe describe -> describe(search, requester, describe.nodeId());
      case Step.QueryAllNodes all -> queryAllNodes(search, requester, view);
      case Step.PullFromRegistry registry -> {
        search.known = search.known.with(new RegistryState.Pulling(
            requester.taskId(), requester.nodeId(), SourceRules.failures(search.known.registry())));
        respond(requester, FindImageResponse.newBuilder().setAskRegistry(AskRegistry.getDefaultInstance()).build());
      }
      case Step.UseSpare spare -> {
        search.known = search.known.withCopies(TagChoice.preferred(search.known.spare(), view)).queried(Map.of(), now);
        if (search.known.registry() instanceof RegistryState.Failed failure) {
          log.warn("cannot pull image {}, using the copy on {}: {}", search.wanted.reference(),
              names(search.known.copies().keySet().stream().sorted().toList(), view), failure.reason());
        }
        proceed(search, requester);
      }
      case Step.Wait wait when wait.waitsFor().isEmpty() -> waitWithoutSource(search, requester, wait, view);
      case Step.Wait wait -> respond(requester, waiting(
          names(wait.waitsFor(), view) + (wait.waitsFor().size() == 1 ? " is fetching it first" : " are fetching it first"),
          wait.seconds()));
      case Step.Fail fail -> requester.answer()
          .completeExceptionally(Status.NOT_FOUND.withDescription(fail.reason()).asRuntimeException());
    }
  }

  /** A node that has become ready may have the image, so it is queried at once. */
  private void waitWithoutSource(Search search, Requester requester, Step.Wait wait, StoreView view) {
    Set<String> ready = NodeQuery.queryable(view).stream().map(Node::getId).collect(Collectors.toSet());
    search.queried.retainAll(ready);
    if (!search.queried.equals(ready)) {
      queryAllNodes(search, requester, view);
      return;
    }
    FindImageResponse.Builder response = waiting(wait.reason(), wait.seconds()).toBuilder();
    view.get(Table.TASK, requester.taskId()).flatMap(task -> Progress.downNodeWithImage(task, view)).ifPresent(node ->
        response.getWaitBuilder().setDownNodeId(node.getId())
            .setReason("its image is on " + NodeName.of(node) + ", which is down; " + wait.reason()));
    respond(requester, response.build());
  }

  /** False in a rollback: it has no fallback, so its tasks should wait. */
  private static boolean isInUpdate(String taskId, StoreView view) {
    return view.get(Table.TASK, taskId).flatMap(task -> view.get(Table.SERVICE, task.getServiceId()).filter(service ->
        service.getUpdateStatus().getState() == UpdateStatus.UpdateState.UPDATING
            && service.getSpecVersion().equals(task.getSpecVersion()))).isPresent();
  }

  private static void respond(Requester requester, FindImageResponse response) {
    requester.answer().complete(response);
  }

  private static FindImageResponse waiting(String reason, int seconds) {
    return FindImageResponse.newBuilder().setWait(WaitForImage.newBuilder().setReason(reason).setSeconds(seconds)).build();
  }

  private static String names(List<String> nodeIds, StoreView view) {
    String names = nodeIds.stream().limit(MAX_NAMES).map(id -> NodeName.of(view.get(Table.NODE, id), id))
        .collect(Collectors.joining(", "));
    return nodeIds.size() <= MAX_NAMES ? names : names + " and " + (nodeIds.size() - MAX_NAMES) + " more";
  }

  private static FindImageResponse found(ImageSource.Builder source) {
    return FindImageResponse.newBuilder().setSource(source).build();
  }

  static ImageSource.Builder source(String nodeId, ImageDescription image, StoreView view) {
    return ImageSource.newBuilder().setNodeId(nodeId).setNodeName(NodeName.of(view.get(Table.NODE, nodeId), nodeId))
        .setImage(image);
  }

  /** Queries nodes; all requesters of the image then resume together. */
  private <T> void whileWaiting(Search search, Requester requester, CompletableFuture<T> pendingQuery,
      BiConsumer<T, Throwable> onResult) {
    search.waiting = new ArrayList<>(List.of(requester));
    pendingQuery.whenCompleteAsync((answer, failure) -> {
      onResult.accept(answer, failure);
      List<Requester> goingOn = search.waiting;
      search.waiting = null;
      goingOn.forEach(each -> proceed(search, each));
    }, loop);
  }

  private void queryAllNodes(Search search, Requester requester, StoreView view) {
    NodeQuery<ImageDescription> query = NodeQuery.brief(search.wanted.reference(), SHORT_TIMEOUT);
    List<String> ready = NodeQuery.queryable(view).stream().map(Node::getId).toList();
    search.queried.addAll(ready);
    whileWaiting(search, requester, query.queryAll(ready, nodes),
        (outcomes, impossible) -> {
          Map<String, ImageDescription> found = new HashMap<>(TagChoice.found(outcomes));
          found.values().removeIf(image -> !search.wanted.fits(image));
          long now = environment.monotonicNanos();
          search.known = search.wanted.isPinned() ? search.known.withCopies(found).queried(Map.of(), now)
              : search.known.withCopies(TagChoice.beforeRegistry(search.wanted.reference(), found, view)).queried(found, now);
        });
  }

  private void describe(Search search, Requester requester, String nodeId) {
    ImageDescription known = search.known.copies().get(nodeId);
    String reference = search.wanted.isPinned() || known.getId().isEmpty() ? search.wanted.reference() : known.getId();
    whileWaiting(search, requester, NodeQuery.withManifest(reference).query(nodeId, nodes), (image, failure) ->
        search.known = failure == null && !image.getManifest().isEmpty() && search.wanted.fits(image)
            ? search.known.withCopy(nodeId, image) : search.known.withoutCopy(nodeId));
  }

  /** Authorizes the reader at the source, then notifies the reader. */
  private void offer(Search search, Requester requester, String nodeId) {
    ImageDescription image = search.known.offer(nodeId).orElseThrow();
    boolean stillReceives = !search.known.copies().containsKey(nodeId);
    Transfer transfer = new Transfer(requester.nodeId(), nodeId, image);
    search.known = search.known.withTransfer(requester.taskId(), transfer);
    permits.issue(transfer, stillReceives, store.view()).whenCompleteAsync((source, failure) -> {
      // Managers relay few images at a time. Relaying one that has not arrived yet could deadlock.
      boolean isServed = failure == null && !(stillReceives && source.getAddress().isEmpty());
      if (isServed && requester.answer().complete(found(source.toBuilder()))) {
        return;
      }
      if (transfer.equals(search.known.transfers().get(requester.taskId()))) {
        search.known = search.known.withoutTransfer(requester.taskId());
      }
      if (!isServed) {
        search.known = stillReceives ? search.known.withSilent(nodeId) : search.known.withoutCopy(nodeId);
      }
      proceed(search, requester);
    }, loop);
  }

  /** A tag stays resolved for a service as long as that exists. */
  private void evictExpired(StoreView view) {
    long now = environment.monotonicNanos();
    searches.values().removeIf(search -> search.waiting == null && now - search.usedNanos > SEARCH_TTL.toNanos()
        && search.wanted.version().flatMap(version -> view.get(Table.SERVICE, version.serviceId())).isEmpty());
  }

  /** Ends all calls; nodes turn to the next leader. */
  @Override
  public void close() {
    closed = true;
    loop.close();
    end();
  }

  private void end() {
    open.values().forEach(answer -> answer.completeExceptionally(
        Status.UNAVAILABLE.withDescription("the leader has changed").asRuntimeException()));
  }

  /** Derives image state from task states. Pure functions. */
  static final class Progress {

    private Progress() {}

    /** A task that has been prepared proves that its node has the image. */
    private static boolean isPrepared(Task task) {
      int state = task.getStatus().getStateValue();
      return state > TaskState.PREPARING_VALUE && state <= TaskState.COMPLETE_VALUE;
    }

    static Map<String, ImageDescription> copiesOfTasks(WantedImage wanted, StoreView view) {
      Map<String, ImageDescription> copies = new HashMap<>();
      view.all(Table.TASK).stream().filter(task -> isPrepared(task) && wanted.isUsedBy(task)).forEach(task ->
          view.get(Table.NODE, task.getNodeId()).filter(NodeQuery::isQueryable)
              .filter(node -> WantedImage.of(task, node).architecture().equals(wanted.architecture()))
              .ifPresent(node -> copies.put(node.getId(), ImageDescription.getDefaultInstance())));
      return copies;
    }

    /** A node that is down, and on which another task of the service had a container with this task's image. */
    static Optional<Node> downNodeWithImage(Task task, StoreView view) {
      String image = ResolvedImages.exactReference(task.getSpec().getContainer());
      return view.all(Table.NODE).stream().filter(NodeFitness::down)
          .filter(node -> view.find(Index.TASK_BY_NODE, node.getId()).stream()
              .filter(other -> other.getServiceId().equals(task.getServiceId()))
              .filter(other -> isPrepared(other) || !other.getStatus().getContainer().getContainerId().isEmpty())
              .anyMatch(other -> ResolvedImages.exactReference(other.getSpec().getContainer()).equals(image)))
          .min(Comparator.comparing(Node::getId));
    }

    /** Records which nodes have since received the image, given up, or disappeared. */
    static KnownImage of(KnownImage known, StoreView view) {
      KnownImage next = known;
      for (String nodeId : known.copies().keySet()) {
        if (view.get(Table.NODE, nodeId).filter(NodeQuery::isQueryable).isEmpty()) {
          next = next.withoutCopy(nodeId);
        }
      }
      for (Map.Entry<String, Transfer> entry : known.transfers().entrySet()) {
        Transfer transfer = entry.getValue();
        if (!isInProgress(entry.getKey(), transfer.to(), view)) {
          // The manifest is the node's own, as it depends on how its Engine stores images.
          next = end(next, entry.getKey(), transfer.to(), transfer.image().toBuilder().clearManifest().build(), view)
              .withoutTransfer(entry.getKey());
        }
      }
      if (known.registry() instanceof RegistryState.Pulling pulling && !isInProgress(pulling.taskId(), pulling.nodeId(), view)) {
        next = end(next, pulling.taskId(), pulling.nodeId(), ImageDescription.getDefaultInstance(), view)
            .with(new RegistryState.NotQueried());
      }
      return next;
    }

    private static KnownImage end(KnownImage known, String taskId, String nodeId, ImageDescription image, StoreView view) {
      return view.get(Table.TASK, taskId).filter(Progress::isPrepared).isPresent() && !known.copies().containsKey(nodeId)
          ? known.withCopy(nodeId, image) : known;
    }

    private static boolean isInProgress(String taskId, String nodeId, StoreView view) {
      return view.get(Table.TASK, taskId).filter(task -> task.getStatus().getStateValue() <= TaskState.PREPARING_VALUE
          && task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE).isPresent()
          && view.get(Table.NODE, nodeId).filter(NodeQuery::isQueryable).isPresent();
    }
  }
}

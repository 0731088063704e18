package io.swarmd.dispatcher.image;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.DescribeImageResponse;
import io.swarmd.api.v1.ImageBytes;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.ListImagesRequest;
import io.swarmd.api.v1.ListImagesResponse;
import io.swarmd.api.v1.ListPrunedRequest;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.PruneImagesRequest;
import io.swarmd.api.v1.PruneImagesResponse;
import io.swarmd.api.v1.PrunedImages;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.api.v1.RemoveImages;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.dispatcher.image.NodeQuery.Outcome;
import io.swarmd.dispatcher.image.RelayLimiter.Delivery;
import io.swarmd.identity.Caller;
import io.swarmd.identity.transport.Responses;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.image.UnneededImages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The Images service, on every manager (docs/reference/dispatch/images.md, 13.2). */
public final class ImagesService extends ImagesGrpc.ImagesImplBase {

  /** More would delay this manager's Raft traffic. */
  private static final int MAX_CONCURRENT_IMAGES = 2;
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);
  /** Nodes may have to delete many images. */
  private static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);

  private final Store store;
  private final NodeRpc rpc;
  private final ImageCalls nodes;
  private final RelayLimiter relays = new RelayLimiter(MAX_CONCURRENT_IMAGES);

  public ImagesService(Store store, NodeRpc rpc) {
    this.store = store;
    this.rpc = rpc;
    this.nodes = ImageCalls.over(rpc);
  }

  @Override
  public void read(ReadImageRequest request, StreamObserver<ImageBytes> observer) {
    String caller = Caller.current().nodeId();
    try {
      // A second copy has no task. The source checks the permit in either case.
      if (!request.getTaskId().isEmpty() || request.getPermit().isEmpty()) {
        OwnTask.require(request.getTaskId(), caller, store.view());
      }
    } catch (StatusRuntimeException refused) {
      observer.onError(refused);
      return;
    }
    Delivery journey = new Delivery(caller, request.getImageDigest());
    NodeRpc.Relay relay = rpc.stream(
        OpenConnection.newBuilder().setNodeId(request.getNodeId()).setImage(ImageCall.newBuilder().setRead(request)).build(),
        (ServerCallStreamObserver<ImageBytes>) observer, failure -> failure);
    relays.enter(journey, () -> relay.start().whenComplete((_, _) -> relays.leave(journey)));
  }

  @Override
  public void describe(DescribeImageRequest request, StreamObserver<DescribeImageResponse> observer) {
    List<String> asked = request.getNodeId().isEmpty()
        ? NodeQuery.queryable(store.view()).stream().map(Node::getId).toList() : List.of(request.getNodeId());
    String managerId = Caller.current().nodeId();
    var response = NodeQuery.brief(request.getReference(), SHORT_TIMEOUT).queryAll(asked, nodes)
        .thenCompose(outcomes -> {
          List<CompletableFuture<Optional<ImageDescription>>> whole = preferredOfEachPlatform(outcomes, managerId).stream()
              .map(found -> request.getBrief() || found.getValue().getFromRegistry()
                  ? CompletableFuture.completedFuture(Optional.of(withDigest(found.getValue(), request.getReference())))
                  : fullDescription(found.getKey(), found.getValue())).toList();
          return CompletableFuture.allOf(whole.toArray(CompletableFuture[]::new)).thenApply(done ->
              DescribeImageResponse.newBuilder().addAllImages(whole.stream().flatMap(each -> each.join().stream()).toList())
                  .build());
        });
    Responses.sendLater(observer, response);
  }

  /** Gives an image of a registry the digest that it has there under the wanted name. */
  private static ImageDescription withDigest(ImageDescription image, String reference) {
    return image.getRegistryNamesList().stream().map(ImageName::of).filter(ImageName.of(reference)::isOfRepository)
        .findFirst().map(name -> image.toBuilder().setDigest(name.digest()).build()).orElse(image);
  }

  /** Empty if the node fails meanwhile. */
  private CompletableFuture<Optional<ImageDescription>> fullDescription(String nodeId, ImageDescription brief) {
    return NodeQuery.withManifest(brief.getId()).query(nodeId, nodes)
        .thenApply(image -> Optional.of(image).filter(found -> !found.getManifest().isEmpty())
            .map(found -> found.toBuilder().setTaggedBySwarmd(brief.getTaggedBySwarmd()).build()))
        .exceptionally(failure -> Optional.empty());
  }

  /** Returns one node for each platform. */
  private Collection<Map.Entry<String, ImageDescription>> preferredOfEachPlatform(
      Map<String, Outcome<ImageDescription>> outcomes, String managerId) {
    Map<String, Map.Entry<String, ImageDescription>> preferred = new LinkedHashMap<>();
    for (Map.Entry<String, ImageDescription> copy : TagChoice.ranked(TagChoice.found(outcomes), managerId, store.view())) {
      ImageDescription image = copy.getValue();
      preferred.putIfAbsent(image.getOs() + "/" + image.getArchitecture() + "/" + image.getVariant(), copy);
    }
    return preferred.values();
  }

  @Override
  public void list(ListImagesRequest request, StreamObserver<ListImagesResponse> observer) {
    Responses.sendLater(observer, list().thenApply(lists -> ListImagesResponse.newBuilder().addAllNodes(lists).build()));
  }

  /** The lists of all nodes that run containers, by name. Those that cannot be queried have an error instead. */
  public CompletableFuture<List<NodeImages>> list() {
    StoreView view = store.view();
    NodeQuery<NodeImages> query = new NodeQuery<>(
        ImageCall.newBuilder().setList(ListImagesRequest.getDefaultInstance()).build(), NodeImages.parser(), SHORT_TIMEOUT);
    return query.queryAll(NodeQuery.queryable(view).stream().map(Node::getId).toList(), nodes).thenApply(outcomes -> {
      List<NodeImages> lists = new ArrayList<>();
      outcomes.forEach((nodeId, outcome) -> lists.add(named(view, nodeId, outcome)));
      view.all(Table.NODE).stream().filter(node -> !outcomes.containsKey(node.getId()))
          .flatMap(node -> obstacle(node).stream().map(error -> list(view, node.getId()).setError(error).build()))
          .forEach(lists::add);
      lists.sort(Comparator.comparing(NodeImages::getNodeName).thenComparing(NodeImages::getNodeId));
      return lists;
    });
  }

  private static NodeImages.Builder list(StoreView view, String nodeId) {
    return NodeImages.newBuilder().setNodeId(nodeId).setNodeName(NodeName.of(view.get(Table.NODE, nodeId), nodeId));
  }

  private static NodeImages named(StoreView view, String nodeId, Outcome<NodeImages> outcome) {
    return outcome.isAnswer() ? list(view, nodeId).addAllImages(outcome.response().getImagesList())
        .setError(outcome.response().getError()).build()
        : list(view, nodeId).setError(reason(outcome.failure())).build();
  }

  private static String reason(Throwable failure) {
    Status status = Status.fromThrowable(FailureCause.of(failure));
    return status.getDescription() == null ? status.getCode().toString() : status.getDescription();
  }

  /** Why a node is not queried; empty if it has no images at all. */
  private static Optional<String> obstacle(Node node) {
    if (NetworkCarrier.runsProcesses(node.getDescription())) {
      return Optional.empty();
    }
    return Optional.of(NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE
        ? "a Docker Engine allows only local access: use \"docker image ls\" there"
        : "the node is " + (node.getStatus().getState() == NodeStatus.State.DOWN ? "down" : "not ready"));
  }

  @Override
  public void prune(PruneImagesRequest request, StreamObserver<PruneImagesResponse> observer) {
    UnneededImages unneeded = UnneededImages.of(store.view());
    var response = list().thenCompose(lists -> {
      List<CompletableFuture<NodeImages>> gone = lists.stream().map(list -> {
        NodeImages chosen = list.toBuilder().clearImages()
            .addAllImages(list.getImagesList().stream().filter(unneeded::has).toList()).build();
        return request.getDryRun() || chosen.getImagesCount() == 0 ? CompletableFuture.completedFuture(chosen) : remove(chosen);
      }).toList();
      return CompletableFuture.allOf(gone.toArray(CompletableFuture[]::new))
          .thenApply(done -> pruned(gone.stream().map(CompletableFuture::join).toList()));
    });
    Responses.sendLater(observer, response);
  }

  @Override
  public void listPruned(ListPrunedRequest request, StreamObserver<PrunedImages> observer) {
    try {
      Responses.send(observer,
          PrunedImages.newBuilder().addAllImages(PruneRecord.read(store.view().get(Table.RESOURCE, PruneRecord.ID))).build());
    } catch (UnreadableRecordException unreadable) {
      observer.onError(Status.FAILED_PRECONDITION.withDescription(unreadable.getMessage()).asRuntimeException());
    }
  }

  /** Returns the removed images, or an error. */
  public CompletableFuture<NodeImages> remove(NodeImages chosen) {
    RemoveImages ids = RemoveImages.newBuilder().addAllIds(chosen.getImagesList().stream().map(StoredImage::getId).toList())
        .build();
    StoreView view = store.view();
    return new NodeQuery<>(ImageCall.newBuilder().setRemove(ids).build(), NodeImages.parser(), LONG_TIMEOUT)
        .query(chosen.getNodeId(), nodes)
        .handle((removed, failure) -> named(view, chosen.getNodeId(), new Outcome<>(removed, failure)));
  }

  private static PruneImagesResponse pruned(List<NodeImages> nodes) {
    return PruneImagesResponse.newBuilder().addAllNodes(nodes).setFreed(
        nodes.stream().flatMap(node -> node.getImagesList().stream()).mapToLong(StoredImage::getSize).sum()).build();
  }
}

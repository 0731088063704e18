package io.swarmd.simulation.storage;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.orchestrator.image.ImagesOnNodes;
import io.swarmd.simulation.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The images on all machines. A removal takes time, and continues after the requesting manager is lost. */
public final class SimulatedImages {

  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration COPY_DURATION = Duration.ofSeconds(3);
  private static final Duration REMOVAL_DURATION = Duration.ofSeconds(30);
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(10);

  private final EventLoop loop;
  private final Network network;
  private final Predicate<String> isUp;
  /** The nodes that have each built image, by its reference. A registry has all others. */
  private final Map<String, Set<String>> builds = new TreeMap<>();
  private final Set<String> failing = new TreeSet<>();
  private int calls;
  private final Map<String, List<StoredImage>> machines = new TreeMap<>();

  public SimulatedImages(Environment environment, Network network, Predicate<String> isUp) {
    this.isUp = isUp;
    this.loop = environment.newLoop("images");
    this.network = network;
  }

  /** The mutable list of a machine's images. */
  public List<StoredImage> on(String nodeId) {
    return machines.computeIfAbsent(nodeId, _ -> new ArrayList<>());
  }

  /** The mutable set of the nodes that have an image which no registry has. */
  public Set<String> holders(String reference) {
    return builds.computeIfAbsent(reference, _ -> new TreeSet<>());
  }

  /** The mutable set of the nodes that cannot store a copy. */
  public Set<String> failing() {
    return failing;
  }

  public int callCount() {
    return calls;
  }

  /** Returns whether the node could get the task's image. */
  public boolean fetch(String nodeId, Task task) {
    Set<String> holders = builds.get(task.getSpec().getContainer().getImage());
    if (holders != null && holders.stream().anyMatch(isUp)) {
      holders.add(nodeId);
    }
    return holders == null || holders.contains(nodeId);
  }

  /** Handles the calls by which the leader finds and copies images. */
  public CompletableFuture<ByteString> call(String nodeId, ImageCall call, Duration timeout) {
    calls++;
    CompletableFuture<ByteString> response = new CompletableFuture<>();
    if (!isUp.test(nodeId)) {
      loop.schedule(timeout, () -> response.completeExceptionally(Status.DEADLINE_EXCEEDED.asRuntimeException()));
    } else if (call.hasKeep()) {
      loop.schedule(COPY_DURATION, () -> response.complete(copy(call.getKeep().getSource(), nodeId).toByteString()));
    } else {
      response.complete(call.hasDescribe() ? describe(call.getDescribe().getReference(), nodeId) : ByteString.EMPTY);
    }
    return response;
  }

  private ByteString describe(String reference, String nodeId) {
    boolean isBuilt = builds.containsKey(reference);
    return isBuilt && !holders(reference).contains(nodeId) ? ByteString.EMPTY
        : ImageDescription.newBuilder().setId(reference).setFromRegistry(!isBuilt).setArchitecture("amd64").build()
            .toByteString();
  }

  private PullProgress copy(ImageSource source, String nodeId) {
    if (failing.contains(nodeId) || !isUp.test(nodeId) || !isUp.test(source.getNodeId())) {
      return PullProgress.newBuilder().setDone(true).setError("the transfer failed").build();
    }
    holders(source.getImage().getId()).add(nodeId);
    return PullProgress.newBuilder().setDone(true).build();
  }

  /** A manager's client for the images. */
  public ImagesOnNodes from(String manager) {
    return new ImagesOnNodes(() -> list(manager),
        chosen -> callNode(manager, chosen.getNodeId(), REMOVAL_TIMEOUT, () -> remove(chosen)));
  }

  private CompletableFuture<List<NodeImages>> list(String manager) {
    List<CompletableFuture<NodeImages>> lists = machines.keySet().stream().map(node -> callNode(manager, node, LIST_TIMEOUT,
        () -> CompletableFuture.completedFuture(of(node).addAllImages(on(node)).build()))).toList();
    return CompletableFuture.allOf(lists.toArray(CompletableFuture[]::new))
        .thenApply(_ -> lists.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<NodeImages> remove(NodeImages chosen) {
    CompletableFuture<NodeImages> answer = new CompletableFuture<>();
    loop.schedule(REMOVAL_DURATION, () -> answer.complete(of(chosen.getNodeId()).addAllImages(chosen.getImagesList().stream()
        .filter(image -> on(chosen.getNodeId()).removeIf(here -> here.getId().equals(image.getId()))).toList()).build()));
    return answer;
  }

  private CompletableFuture<NodeImages> callNode(String manager, String node, Duration timeout,
      Supplier<CompletableFuture<NodeImages>> work) {
    CompletableFuture<NodeImages> answer = network.call(manager, node, work);
    loop.schedule(timeout, () -> answer.complete(of(node).setError("the node did not answer").build()));
    return answer;
  }

  private static NodeImages.Builder of(String node) {
    return NodeImages.newBuilder().setNodeId(node).setNodeName(node);
  }
}

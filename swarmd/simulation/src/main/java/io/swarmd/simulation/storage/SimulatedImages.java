package io.swarmd.simulation.storage;

import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.orchestrator.image.ImagesOnNodes;
import io.swarmd.simulation.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The images on all machines. A removal takes time, and continues after the requesting manager is lost. */
public final class SimulatedImages {

  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration REMOVAL_DURATION = Duration.ofSeconds(30);
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(10);

  private final EventLoop loop;
  private final Network network;
  private final Map<String, List<StoredImage>> machines = new TreeMap<>();

  public SimulatedImages(Environment environment, Network network) {
    this.loop = environment.newLoop("images");
    this.network = network;
  }

  /** The mutable list of a machine's images. */
  public List<StoredImage> on(String nodeId) {
    return machines.computeIfAbsent(nodeId, _ -> new ArrayList<>());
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

package io.swarmd.dispatcher.image;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ImageServer;
import io.swarmd.api.v1.RegistryAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Fake nodes that respond to the leader's image queries. */
final class ScriptedNodes implements ImageCalls {

  /** By node and reference. */
  private final Map<String, Map<String, ImageDescription>> images = new HashMap<>();
  final List<String> calls = new ArrayList<>();
  final Map<String, List<ImagePermit>> permits = new HashMap<>();
  /** The nodes that serve others themselves, also while they receive. */
  final Set<String> direct = new HashSet<>();
  final Set<String> away = new HashSet<>();
  /** The registry's response per node. Other nodes get none. */
  final Map<String, RegistryAnswer> registry = new HashMap<>();
  /** The responses that differ from that, by reference. */
  final Map<String, RegistryAnswer> registryByReference = new HashMap<>();

  /** An image with the same id on each node that has it. */
  static ImageDescription image(String name, boolean fromRegistry, long created) {
    return ImageDescription.newBuilder().setId("sha256:id-" + name).setDigest("sha256:" + name).setFromRegistry(fromRegistry)
        .setCreatedSeconds(created).setManifest(ByteString.copyFromUtf8("{" + name + "}")).setArchitecture("amd64").build();
  }

  void put(String nodeId, String reference, ImageDescription image) {
    Map<String, ImageDescription> own = images.computeIfAbsent(nodeId, id -> new HashMap<>());
    own.put(reference, image);
    own.put(image.getId(), image);
  }

  void forget(String nodeId) {
    images.remove(nodeId);
  }

  @Override
  public CompletableFuture<ByteString> send(String nodeId, ImageCall call, Duration limit) {
    if (away.contains(nodeId)) {
      return CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException());
    }
    return switch (call.getCallCase()) {
      case DESCRIBE -> {
        DescribeImageRequest asked = call.getDescribe();
        calls.add((asked.getBrief() ? "has " : "describes ") + nodeId + " " + asked.getReference());
        ImageDescription found = images.getOrDefault(nodeId, Map.of())
            .getOrDefault(asked.getReference(), ImageDescription.getDefaultInstance());
        yield CompletableFuture.completedFuture(
            (asked.getBrief() ? found.toBuilder().clearManifest().build() : found).toByteString());
      }
      case REGISTRY -> {
        calls.add("registry " + nodeId);
        RegistryAnswer answer = registryByReference.getOrDefault(call.getRegistry().getReference(), registry.get(nodeId));
        yield answer != null ? CompletableFuture.completedFuture(answer.toByteString())
            : CompletableFuture.failedFuture(Status.DEADLINE_EXCEEDED.asRuntimeException());
      }
      case PERMIT -> {
        if (!call.getPermit().getStillReceives() && !images.containsKey(nodeId)) {
          yield CompletableFuture.failedFuture(Status.FAILED_PRECONDITION.withDescription("no such image").asRuntimeException());
        }
        permits.computeIfAbsent(nodeId, id -> new ArrayList<>()).add(call.getPermit());
        yield CompletableFuture.completedFuture(ImageServer.newBuilder()
            .setAddress(direct.contains(nodeId) ? nodeId + ":7000" : "").build().toByteString());
      }
      default -> CompletableFuture.failedFuture(Status.UNIMPLEMENTED.asRuntimeException());
    };
  }
}

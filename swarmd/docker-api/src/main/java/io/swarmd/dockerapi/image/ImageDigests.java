package io.swarmd.dockerapi.image;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.PullFailureKind;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.image.UnknownOrigin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Resolves an image name to a digest. Clients write its digest into services, so that all tasks run the same image, and a tag
 * that was rebuilt updates the service.
 */
public final class ImageDigests {

  private static final Duration REGISTRY_TIMEOUT = Duration.ofSeconds(5);
  private static final String DEFAULT_MEDIA_TYPE = "application/vnd.docker.distribution.manifest.v2+json";

  private final NodeLife node;
  private final Managers managers;
  private final LocalEngine engine;
  private final BuiltImages built;
  private final Duration registryTimeout;

  public ImageDigests(NodeLife node, Managers managers, LocalEngine engine, BuiltImages built) {
    this(node, managers, engine, built, REGISTRY_TIMEOUT);
  }

  /** @param registryTimeout how long to wait for the registry before a build with a plain name is used */
  ImageDigests(NodeLife node, Managers managers, LocalEngine engine, BuiltImages built, Duration registryTimeout) {
    this.node = node;
    this.managers = managers;
    this.engine = engine;
    this.built = built;
    this.registryTimeout = registryTimeout;
  }

  public void routes(Routes routes) {
    routes.get("/distribution/{name*}/json", this::find);
  }

  /** For team members: queries only the registry, and only with the client's credentials. */
  public static void registryOnlyRoutes(Routes routes, LocalEngine engine) {
    routes.post("/auth", call -> engine.logIn(call.body())
        .orElseThrow(() -> new Failure(503, "this manager has no Docker Engine to query the registry")));
    routes.get("/distribution/{name*}/json", call ->
        engine.askRegistry(call.target().replaceFirst("\\?.*", ""), call.header("X-Registry-Auth"))
            .orElseThrow(() -> Failure.notFound("this node cannot query a registry for " + call.variable("name"))));
  }

  private Reply find(Call call) {
    String name = call.variable("name");
    // The Engine alone does not know of images that came from a registry through another node.
    Optional<ImageDescription> here = ImageName.of(name).isPlain() ? findOnNodes(name, node.standing().nodeId())
        : Optional.empty();
    if (here.filter(image -> !image.getFromRegistry() && !image.getTaggedBySwarmd()).isPresent()) {
      return reply(here.get(), Optional.empty());
    }
    CompletableFuture<Optional<Reply>> registry = CompletableFuture.supplyAsync(
        () -> queryRegistry(call, call.target(), name), Thread::startVirtualThread);
    // Users cannot push to a plain name, so a build with such a name need not wait for a slow registry.
    CompletableFuture<Optional<Reply>> awaited = !ImageName.of(name).isPlain() ? registry
        : registry.copy().completeOnTimeout(Optional.empty(), registryTimeout.toMillis(), TimeUnit.MILLISECONDS);
    Optional<Reply> answer = awaited.exceptionally(refused -> Optional.empty()).join();
    if (here.isPresent() && answer.isPresent() && hidesBuild(call, answer.get(), here.get())) {
      return reply(here.get(), Optional.empty());
    }
    Optional<String> registryError = answer.filter(_ -> !ImageName.of(name).isPlain()).map(ImageDigests::message);
    return answer.filter(ImageDigests::isFound).or(() -> findBuild(name, answer).map(build -> reply(build, registryError)))
        .or(() -> awaitRegistry(registry)).orElseThrow(() -> Failure.notFound("this node cannot query a registry for " + name));
  }

  /** An image of unknown origin is a build if the registry has its name, but not its digest. */
  private boolean hidesBuild(Call call, Reply answer, ImageDescription own) {
    String name = call.variable("name");
    if (!isFound(answer) || !UnknownOrigin.mayBeOwnBuild(name, own) || digest(answer).equals(own.getId())) {
      return false;
    }
    String target = call.target().replaceFirst("/json(\\?.*)?$", "@" + own.getId() + "/json");
    Optional<Reply> byDigest = queryRegistry(call, target, name).filter(reply -> !isFound(reply));
    if (byDigest.isPresent() && !isDenied(byDigest.get())) {
      // The client then sends the tag, which the manager resolves.
      throw new Failure(status(byDigest.get()), message(byDigest.get()));
    }
    return byDigest.isPresent();
  }

  /**
   * Finds an image that was built on a node. One that a node has pulled never counts: it may be older than what services run.
   *
   * @param answer the registry's error, if it has responded
   */
  private Optional<ImageDescription> findBuild(String name, Optional<Reply> answer) {
    boolean isGone = answer.filter(reply -> status(reply) == 404).isPresent();
    // Docker Hub denies access to unknown names. Its official images need no login, so such an image was built on a node.
    boolean isInNoRegistry = isGone || !name.contains("/")
        && answer.filter(ImageDigests::isDenied).isPresent();
    return findOnNodes(name, "")
        .map(image -> isInNoRegistry && image.getOriginUnknown() ? image.toBuilder().setFromRegistry(false).build() : image)
        .filter(image -> !image.getFromRegistry())
        .filter(image -> isGone || ImageName.of(name).isPlain() || !wouldReplacePulledImage(name, image));
  }

  /** Whether a service runs the registry's image of that name. A build may be a leftover from before it was pushed. */
  private boolean wouldReplacePulledImage(String name, ImageDescription build) {
    return managers.control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .map(service -> ResolvedImages.pullReference(ResolvedImages.storedSpec(service).getTask().getContainer())).distinct()
        .filter(image -> ImageName.of(image).isPinnedVersionOf(ImageName.of(name)) && !image.endsWith(build.getDigest()))
        .flatMap(image -> describe(DescribeImageRequest.newBuilder().setReference(image).setBrief(true)).stream())
        .anyMatch(image -> image.getFromRegistry() && !image.getOriginUnknown());
  }

  /** Tries the swarm's credentials, which may have expired, then the client's. Empty if the registry was not queried. */
  private Optional<Reply> queryRegistry(Call call, String target, String name) {
    Optional<String> ofSwarm = node.registryLogin(name);
    Optional<String> ofClient = call.header("X-Registry-Auth");
    Optional<Reply> first = engine.askRegistry(target, ofSwarm.or(() -> ofClient));
    boolean isDenied = first.filter(ImageDigests::isDenied).isPresent();
    // Podman lacks this endpoint.
    return (isDenied && ofSwarm.isPresent() && ofClient.isPresent() ? engine.askRegistry(target, ofClient) : first)
        .filter(reply -> !(status(reply) == 404 && message(reply).matches("Path .* is not supported")));
  }

  private static int status(Reply reply) {
    return reply instanceof Reply.Json json ? json.status() : 0;
  }

  private static String message(Reply reply) {
    return reply instanceof Reply.Json json ? json.body().path("message").asText() : "";
  }

  private static String digest(Reply reply) {
    return reply instanceof Reply.Json json ? json.body().at("/Descriptor/digest").asText() : "";
  }

  /** The reply is from this node's own Engine. */
  private static boolean isDenied(Reply reply) {
    return PullFailureKind.of(status(reply), message(reply)) == PullFailureKind.DENIED;
  }

  private static boolean isFound(Reply reply) {
    return status(reply) == 200;
  }

  /** @throws Failure if the Engine request failed */
  private static Optional<Reply> awaitRegistry(CompletableFuture<Optional<Reply>> registry) {
    try {
      return registry.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof Failure refusal ? refusal : failed;
    }
  }

  /** @param nodeId the only node to query; empty for all */
  private Optional<ImageDescription> findOnNodes(String name, String nodeId) {
    return describe(DescribeImageRequest.newBuilder().setReference(name).setNodeId(nodeId));
  }

  private Optional<ImageDescription> describe(DescribeImageRequest.Builder request) {
    try {
      return node.standing().managers().isEmpty() ? Optional.empty()
          : managers.images().describe(request.build()).getImagesList().stream().findFirst();
    } catch (StatusRuntimeException unanswered) {
      return Optional.empty();
    }
  }

  private Reply reply(ImageDescription image, Optional<String> registryError) {
    built.add(image.getDigest(), registryError);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.putObject("Descriptor").put("mediaType", image.getMediaType().isEmpty() ? DEFAULT_MEDIA_TYPE : image.getMediaType())
        .put("digest", image.getDigest()).put("size", image.getManifest().size());
    // For swarmctl, which does not create its services through this API.
    registryError.ifPresent(error -> json.put("RegistryError", error));
    ArrayNode platforms = json.putArray("Platforms");
    List<String> architectures =
        image.getArchitecturesCount() > 0 ? image.getArchitecturesList() : List.of(image.getArchitecture());
    for (String architecture : architectures) {
      ObjectNode platform = platforms.addObject().put("architecture", architecture).put("os", image.getOs());
      if (architecture.equals(image.getArchitecture()) && !image.getVariant().isEmpty()) {
        platform.put("variant", image.getVariant());
      }
    }
    return Reply.ok(json);
  }
}

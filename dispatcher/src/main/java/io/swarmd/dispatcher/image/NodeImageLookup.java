package io.swarmd.dispatcher.image;

import com.google.common.cache.CacheBuilder;
import io.grpc.Status;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.api.v1.RegistryAnswer;
import io.swarmd.api.v1.RegistryQuery;
import io.swarmd.api.v1.ResolvedImage;
import io.swarmd.dispatcher.assignment.ClusterLogins;
import io.swarmd.dispatcher.image.NodeQuery.Outcome;
import io.swarmd.loop.Environment;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.data.plan.DeclaredVolumes;
import io.swarmd.model.image.ImageFallback;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.PullFailureKind;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.image.UnknownOrigin;
import io.swarmd.model.node.ExecutorFailure;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.platform.PlatformMatch;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Looks images up on nodes, and through them at registries (docs/reference/dispatch/images.md, 13.8). Thread-safe. */
public final class NodeImageLookup implements ImageLookup {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  /** An update may query the registry once and all nodes twice, within the 20 s that the Docker API waits for it. */
  private static final Duration ALL_NODES_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration REGISTRY_TIMEOUT_IN_CREATE = Duration.ofSeconds(3);
  private static final Duration WARNING_TIMEOUT = Duration.ofMillis(1500);
  /** How long calls skip a registry after it timed out. */
  private static final Duration TIMEOUT_COOLDOWN = Duration.ofMinutes(1);
  private static final int MAX_KNOWN_IMAGES = 1000;

  private final Environment environment;
  private final Store store;
  private final ImageCalls nodes;
  private final Map<TimedOutRegistry, Long> timedOutAt = new ConcurrentHashMap<>();
  /** The content of a digest never changes. */
  private final Map<String, DeclaredVolumes> volumesByDigest =
      CacheBuilder.newBuilder().maximumSize(MAX_KNOWN_IMAGES).<String, DeclaredVolumes>build().asMap();

  private record TimedOutRegistry(String host, Duration timeout) {}

  public NodeImageLookup(Environment environment, Store store, ImageCalls nodes) {
    this.environment = environment;
    this.store = store;
    this.nodes = nodes;
  }

  @Override
  public CompletableFuture<Resolution> resolve(ServiceSpec spec, String managerId, boolean isNew) {
    return search(spec, managerId, isNew).map(search -> search.resolve(Optional.empty()))
        .orElseGet(() -> CompletableFuture.completedFuture(Resolution.of(Optional.empty())));
  }

  @Override
  public CompletableFuture<Resolution> resolveAgain(ServiceSpec spec, String managerId, String running) {
    return search(spec, managerId, false).map(search -> search.resolve(Optional.of(running)))
        .orElseGet(() -> CompletableFuture.completedFuture(Resolution.of(Optional.empty())));
  }

  @Override
  public CompletableFuture<Optional<Missing>> findMissing(ServiceSpec spec, String managerId) {
    return search(spec, managerId, false).map(Search::findMissing).orElseGet(NodeImageLookup::nothing);
  }

  @Override
  public CompletableFuture<DeclaredVolumes> findVolumes(ServiceSpec spec, String managerId) {
    return findVolumesOn(spec, List.of(managerId)).thenCompose(own -> own.isFound() ? CompletableFuture.completedFuture(own)
        : queryVolumes(spec, store.view().all(Table.NODE), TIMEOUT));
  }

  @Override
  public CompletableFuture<DeclaredVolumes> findVolumesOn(ServiceSpec spec, List<String> nodeIds) {
    String image = ResolvedImages.exactReference(spec.getTask().getContainer());
    DeclaredVolumes known = volumesByDigest.get(image);
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    return queryVolumes(spec, nodeIds.stream().distinct().flatMap(id -> store.view().get(Table.NODE, id).stream()).toList(),
        WARNING_TIMEOUT).thenApply(volumes -> remember(image, volumes));
  }

  private DeclaredVolumes remember(String image, DeclaredVolumes volumes) {
    if (volumes.isFound() && ImageName.of(image).hasDigest()) {
      volumesByDigest.put(image, volumes);
    }
    return volumes;
  }

  @Override
  public CompletableFuture<PullProgress> pull(ServiceSpec spec, String nodeId) {
    ContainerSpec container = spec.getTask().getContainer();
    ImageCall call = ImageCall.newBuilder().setPull(withLogin(container.getImage(), container, store.view())).build();
    return new NodeQuery<>(call, PullProgress.parser(), TIMEOUT).query(nodeId, nodes)
        .exceptionally(_ -> PullProgress.newBuilder().setDone(true).setError("the node did not respond").build());
  }

  private static RegistryQuery withLogin(String reference, ContainerSpec container, StoreView view) {
    String own = container.getPullOptions().getRegistryAuth();
    String login = ClusterLogins.find(reference, view).map(ofSwarm -> RegistryLogin.withFallback(ofSwarm, own)).orElse(own);
    return RegistryQuery.newBuilder().setReference(reference).setRegistryAuth(login).build();
  }

  private CompletableFuture<DeclaredVolumes> queryVolumes(ServiceSpec spec, Collection<Node> candidates, Duration timeout) {
    List<Node> queried = candidates.stream().filter(NodeQuery::isQueryable).toList();
    return NodeQuery.brief(ResolvedImages.exactReference(spec.getTask().getContainer()), timeout)
        .queryAll(queried.stream().map(Node::getId).toList(), nodes)
        .thenApply(outcomes -> volumes(candidates, queried, outcomes));
  }

  private static DeclaredVolumes volumes(Collection<Node> candidates, List<Node> queried,
      Map<String, Outcome<ImageDescription>> outcomes) {
    List<Node> withImages = queried.stream().filter(node -> !offersNoImages(outcomes.get(node.getId()))).toList();
    // A node whose Engine has hung for a while is down, and so was not queried.
    Stream<Node> hung = candidates.stream().filter(node -> ExecutorFailure.of(node.getDescription()).isPresent());
    // Only active nodes count, so that an operator can pause a node that hangs.
    List<String> silent = Stream.concat(hung, withImages.stream().filter(node -> !outcomes.get(node.getId()).isAnswer()))
        .filter(node -> node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE).map(NodeName::of).distinct().sorted()
        .toList();
    return withImages.isEmpty() && silent.isEmpty() ? DeclaredVolumes.NOT_QUERIED
        : DeclaredVolumes.of(TagChoice.found(outcomes).values(), silent);
  }

  /** The response of a node with a remote Engine or a custom executor, in all releases. */
  static boolean offersNoImages(Outcome<?> outcome) {
    return !outcome.isAnswer() && String.valueOf(outcome.failure().getMessage()).contains("this node has no images");
  }

  /** Empty if no node can be queried. */
  private Optional<Search> search(ServiceSpec spec, String managerId, boolean isNew) {
    StoreView view = store.view();
    return view.get(Table.NODE, managerId).filter(NodeImageLookup::canQueryRegistries)
        .or(() -> view.all(Table.NODE).stream().filter(NodeImageLookup::canQueryRegistries).findFirst())
        .map(first -> new Search(spec, managerId, first.getId(), isNew, view));
  }

  private static boolean canQueryRegistries(Node node) {
    String executor = node.getDescription().getEngine().getLabelsOrDefault(NetworkCarrier.EXECUTOR_LABEL, "");
    return executor.equals("docker") && NodeQuery.isQueryable(node);
  }

  private static <T> CompletableFuture<Optional<T>> nothing() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  private static <T> CompletableFuture<Optional<T>> result(T value) {
    return CompletableFuture.completedFuture(Optional.of(value));
  }

  /** The queries for one spec. */
  private final class Search {

    private final ServiceSpec spec;
    private final ContainerSpec container;
    private final String managerId;
    /** Queries the registry: the manager, or another node if that has no Engine. */
    private final String firstNodeId;
    private final boolean isNew;
    private final StoreView view;

    Search(ServiceSpec spec, String managerId, String firstNodeId, boolean isNew, StoreView view) {
      this.spec = spec;
      this.container = spec.getTask().getContainer();
      this.managerId = managerId;
      this.firstNodeId = firstNodeId;
      this.isNew = isNew;
      this.view = view;
    }

    /** @param running the name and digest that the service has for this tag */
    CompletableFuture<Resolution> resolve(Optional<String> running) {
      CompletableFuture<ImageDescription> onManager = firstNodeId.equals(managerId) && !isRegistryOnly()
          ? NodeQuery.brief(container.getImage(), TIMEOUT).query(managerId, nodes)
          : CompletableFuture.completedFuture(ImageDescription.getDefaultInstance());
      return onManager.thenCompose(own -> resolveWith(own, running)).exceptionally(_ ->
          running.map(image -> keep(image, "the manager's node did not respond")).orElse(Resolution.of(Optional.empty())));
    }

    private CompletableFuture<Resolution> resolveWith(ImageDescription own, Optional<String> running) {
      if (TagChoice.isOwnBuild(own) && ImageName.of(container.getImage()).isPlain()) {
        return result(byId(own)).thenApply(Resolution::of);
      }
      return queryRegistry(container.getImage()).thenCompose(response -> {
        String digest = response.map(RegistryAnswer::getDigest).orElse("");
        if (digest.isEmpty()) {
          return afterFailedLookup(response, own, running);
        }
        return UnknownOrigin.mayBeOwnBuild(container.getImage(), own) && !own.getId().equals(digest)
            ? buildOrRegistry(digest, own, running) : result(byDigest(digest)).thenApply(Resolution::of);
      });
    }

    /** The id of an image of unknown origin is its digest, which the registry knows if the image is only an outdated pull. */
    private CompletableFuture<Resolution> buildOrRegistry(String digest, ImageDescription own, Optional<String> running) {
      return registryQuery(container.getImage() + "@" + own.getId(), ALL_NODES_TIMEOUT).query(firstNodeId, nodes)
          .thenApply(Optional::of).exceptionally(_ -> Optional.empty()).thenCompose(response -> {
            if (response.filter(Search::isDenied).isPresent()) {
              return result(byId(own)).thenApply(Resolution::of);
            }
            boolean wasPulled = response.filter(answer -> !answer.getDigest().isEmpty()).isPresent();
            return wasPulled ? result(byDigest(digest)).thenApply(Resolution::of) : afterFailedLookup(response, own, running);
          });
    }

    private CompletableFuture<Resolution> afterFailedLookup(Optional<RegistryAnswer> response, ImageDescription own,
        Optional<String> running) {
      RegistryAnswer answer = response.orElse(RegistryAnswer.getDefaultInstance());
      // Empty for a node that queries no registries, such as one with Podman.
      String failure = response.isEmpty() ? "the registry did not respond in time" : answer.getError();
      CompletableFuture<Boolean> keeps = running.isEmpty() || failure.isEmpty() ? CompletableFuture.completedFuture(false)
          : isFromRegistry(running.get(), isDenied(answer));
      return keeps.thenCompose(isKept -> isKept ? CompletableFuture.completedFuture(keep(running.get(), failure))
          : resolveWithoutRegistry(own, !answer.getError().isEmpty(), failure));
    }

    /** A digest that a client wrote into the spec may be that of a build, which the next build must replace. */
    private CompletableFuture<Boolean> isFromRegistry(String running, boolean isDenied) {
      if (ResolvedImages.of(container).isPresent()) {
        return CompletableFuture.completedFuture(true);
      }
      return queryAllNodes(running).thenApply(outcomes -> TagChoice.found(outcomes).values().stream()
          .anyMatch(image -> image.getFromRegistry() && !(isDenied && image.getOriginUnknown())));
    }

    /** An outage of the registry must not bring an unpushed build or an outdated copy into the service. */
    private Resolution keep(String running, String failure) {
      return new Resolution(Optional.of(byDigest(ImageName.of(running).digest())), Optional.of(failure), Optional.empty());
    }

    private ResolvedImage byDigest(String digest) {
      return ResolvedImage.newBuilder().setReference(container.getImage()).setDigest(digest).build();
    }

    /** @param isRejected false if the registry did not respond, so a task may still pull the image */
    private CompletableFuture<Resolution> resolveWithoutRegistry(ImageDescription own, boolean isRejected, String failure) {
      if (TagChoice.isOwnBuild(own)) {
        return CompletableFuture.completedFuture(fallBack(Optional.of(byId(own)), List.of(own), failure));
      }
      boolean wasOfNode = ResolvedImages.id(container).isPresent();
      if (isRegistryOnly() || !isRejected && !wasOfNode) {
        return CompletableFuture.completedFuture(fallBack(Optional.empty(), List.of(own), failure));
      }
      return queryAllNodes(container.getImage()).thenApply(TagChoice::found)
          .thenApply(found -> fallBack(chooseAmong(found), found.values(), failure));
    }

    /** Users cannot push to a plain name, so a build with such a name is what they expect. */
    private Resolution fallBack(Optional<ResolvedImage> chosen, Collection<ImageDescription> copies, String failure) {
      Resolution resolution = Resolution.of(chosen);
      if (failure.isEmpty()) {
        return resolution;
      }
      if (chosen.isEmpty()) {
        return copies.stream().anyMatch(ImageDescription::getFromRegistry)
            ? resolution.withWarning(ImageFallback.toPulledCopy(spec, failure)) : resolution;
      }
      return ImageName.of(container.getImage()).isPlain() ? resolution
          : resolution.withWarning(ImageFallback.toBuild(spec, failure));
    }

    private Optional<ResolvedImage> chooseAmong(Map<String, ImageDescription> found) {
      Optional<ImageDescription> best = TagChoice.ranked(found, managerId, view).stream().map(Map.Entry::getValue).findFirst();
      if (ResolvedImages.of(container).isPresent() && best.map(ImageDescription::getTaggedBySwarmd).orElse(true)) {
        return ResolvedImages.of(container);
      }
      // A pulled image may be outdated, and the node of a task may have a login that the manager lacks.
      return best.filter(image -> !image.getFromRegistry() || image.getOriginUnknown()).map(this::byId);
    }

    private ResolvedImage byId(ImageDescription image) {
      List<String> architectures = Stream.concat(Stream.of(image.getArchitecture()), image.getArchitecturesList().stream())
          .filter(name -> !name.isEmpty()).map(PlatformMatch::normalisedArchitecture).distinct().sorted().toList();
      return ResolvedImage.newBuilder().setReference(container.getImage()).setId(image.getId()).addAllArchitectures(architectures)
          .build();
    }

    private boolean isRegistryOnly() {
      return ServiceOption.REGISTRY_ONLY.isOn(spec);
    }

    CompletableFuture<Optional<Missing>> findMissing() {
      ServiceConstraints constraints = ServiceConstraints.of(spec.getTask());
      List<Node> candidates = view.all(Table.NODE).stream().filter(constraints::met).filter(this::mayRunImage).toList();
      if (candidates.isEmpty() || !candidates.stream().allMatch(NodeQuery::isQueryable)) {
        return nothing();
      }
      String reference = ResolvedImages.exactReference(container);
      return queryAllNodes(reference).thenCompose(outcomes -> {
        if (!outcomes.values().stream().allMatch(outcome -> outcome.isAnswer() && outcome.response().getId().isEmpty())) {
          return nothing();
        }
        return WantedImage.isId(reference) ? result(new Missing("no node has " + reference, true))
            : findMissingAtRegistry(reference, candidates);
      });
    }

    private boolean mayRunImage(Node node) {
      boolean isKeptOff = NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE
          && ServiceOption.BUILT_IMAGE.value(spec.getAnnotations()).filter(container.getImage()::equals).isPresent();
      return !isKeptOff && !NodeFitness.down(node) && !NetworkCarrier.runsProcesses(node.getDescription());
    }

    /** Nodes have routes and credential helpers of their own, so all of them must fail. Usually the first one does not. */
    private CompletableFuture<Optional<Missing>> findMissingAtRegistry(String reference, List<Node> candidates) {
      List<String> others = candidates.stream().map(Node::getId).filter(id -> !id.equals(firstNodeId)).toList();
      return queryRegistry(reference).thenCompose(response -> {
        RegistryAnswer first = response.orElse(RegistryAnswer.getDefaultInstance());
        if (first.getError().isEmpty()) {
          return nothing();
        }
        Missing missing = new Missing("no node has it, and the registry answered: " + first.getError(), isDenied(first));
        return registryQuery(reference, ALL_NODES_TIMEOUT).queryAll(others, nodes)
            .thenApply(outcomes -> Optional.of(missing).filter(_ -> outcomes.values().stream().allMatch(Search::isRejection)));
      });
    }

    private static boolean isDenied(RegistryAnswer answer) {
      return PullFailureKind.reported(answer.getReason()) == PullFailureKind.DENIED;
    }

    private static boolean isRejection(Outcome<RegistryAnswer> outcome) {
      return outcome.isAnswer() && !outcome.response().getError().isEmpty();
    }

    private CompletableFuture<Map<String, Outcome<ImageDescription>>> queryAllNodes(String reference) {
      return NodeQuery.brief(reference, ALL_NODES_TIMEOUT).queryAll(NodeQuery.queryable(view).stream().map(Node::getId).toList(),
          nodes);
    }

    /** The result is empty if there was no response. */
    private CompletableFuture<Optional<RegistryAnswer>> queryRegistry(String reference) {
      NodeQuery<RegistryAnswer> query = registryQuery(reference, isNew ? REGISTRY_TIMEOUT_IN_CREATE : TIMEOUT);
      TimedOutRegistry silence = new TimedOutRegistry(ImageName.of(reference).host(), query.timeout());
      timedOutAt.values().removeIf(since -> environment.monotonicNanos() - since > TIMEOUT_COOLDOWN.toNanos());
      if (timedOutAt.containsKey(silence)) {
        return nothing();
      }
      return query.query(firstNodeId, nodes).thenApply(Optional::of).exceptionally(failure -> {
        if (Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED) {
          timedOutAt.put(silence, environment.monotonicNanos());
        }
        return Optional.empty();
      });
    }

    private NodeQuery<RegistryAnswer> registryQuery(String reference, Duration timeout) {
      RegistryQuery query = withLogin(reference, container, view);
      return new NodeQuery<>(ImageCall.newBuilder().setRegistry(query).build(), RegistryAnswer.parser(), timeout);
    }
  }
}

package io.swarmd.swarmctl.stack;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import io.swarmd.api.Node;
import io.swarmd.api.Platform;
import io.swarmd.api.ServiceSpec;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.model.image.ImageFallback;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.engine.BuildEngine;
import io.swarmd.swarmctl.engine.DockerProgram;
import io.swarmd.swarmctl.engine.ImageUpload;
import io.swarmd.swarmctl.engine.RegistryImages;
import io.swarmd.swarmctl.engine.RegistryImages.RegistryImage;
import io.swarmd.swarmctl.registry.DockerLogins;
import io.swarmd.swarmctl.registry.Registry;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses each service's image: the registry's current one, or a local one, which is built first if the service has
 * {@code build}. A different image always gets a different name, because only then are tasks replaced.
 */
final class ServiceImages {

  private static final int SHORT_ID = 12;
  private static final String HASH = "sha256:";
  /** For tasks without an image: they run a program of their node. */
  private static final String HOST_IMAGE = "host:latest";

  private final Invocation in;
  private final Project project;
  private final boolean builds;
  private final Set<String> unbuilt = new HashSet<>();
  private final Set<String> notUploaded = new HashSet<>();
  private final Map<String, Optional<RegistryImage>> lookups = new HashMap<>();
  /** Names of images of this machine's Engine, by service. */
  private final Map<String, String> local = new HashMap<>();
  private final Set<String> building = new HashSet<>();
  /** The services with {@code build}, by the names of their results. */
  private final Map<ImageName, Service> builders = new HashMap<>();
  /** By image. One that is neither here nor found had no Engine to ask. */
  private final Map<String, String> lookupErrors = new HashMap<>();
  private final Set<String> reported = new HashSet<>();
  private final Map<String, Future<Optional<RegistryImage>>> queries = new HashMap<>();
  private final Map<String, Optional<String>> logins = new HashMap<>();
  private final RegistryImages registries;
  private final Supplier<List<Node>> nodes;
  private BuildEngine engine;

  /** @param builds false to change nothing: services then keep the local images that they have */
  ServiceImages(Invocation in, Project project, boolean builds) {
    this.in = in;
    this.project = project;
    this.builds = builds;
    this.registries = new RegistryImages(in);
    this.nodes = Suppliers.memoize(in::listNodes);
    project.services().values()
        .forEach(service -> namesOfBuild(service).forEach(name -> builders.putIfAbsent(ImageName.of(name), service)));
  }

  /** The names of the services whose images were not built, although a deploy would. */
  Set<String> unbuilt() {
    return unbuilt;
  }

  /** The names of the services whose images only this machine may have, and that a deploy would upload. */
  Set<String> notUploaded() {
    return notUploaded;
  }

  /** Whether {@link #choose} may build or upload an image. */
  boolean mayBuild() {
    return project.services().values().stream().anyMatch(service -> service.build().isPresent() || isNeverPulled(service));
  }

  /**
   * Completes a spec, whose image is called as in the file.
   *
   * @param stored the service as it is now
   */
  ServiceSpec choose(Service service, ServiceSpec wanted, Optional<ServiceSpec> stored) {
    if (service.build().isPresent() && isSourceMissing(service) && service.pullPolicy().isEmpty()) {
      acceptPublishedImage(service, stored);
    }
    Service origin = origin(service);
    return isLocal(origin) ? withLocal(origin, wanted, stored) : resolved(service, wanted, stored);
  }

  /** The service that builds this one's image; itself if there is no other. */
  private Service origin(Service service) {
    if (service.build().isPresent() || service.image().isEmpty()) {
      return service;
    }
    Service builder = builders.get(ImageName.of(service.image().get()));
    return builder != null && isLocal(builder) ? builder : service;
  }

  /** The names that a build gets from Docker Compose. */
  private Stream<String> namesOfBuild(Service service) {
    return service.build().stream().flatMap(build ->
        Stream.concat(Stream.of(service.image().orElse(repository(service))), build.tags().stream()));
  }

  private boolean isLocal(Service service) {
    if (isNeverPulled(service) || service.build().isEmpty()) {
      return isNeverPulled(service);
    }
    String policy = service.pullPolicy().orElse(isSourceMissing(service) ? "missing" : "build");
    return policy.equals("build") || service.image().isEmpty()
        || registryImage(ServiceTranslation.withTag(service.image().get())).isEmpty();
  }

  private static boolean isSourceMissing(Service service) {
    return service.image().isPresent() && !ImageBuild.isSourceHere(service.build().orElseThrow());
  }

  /** Where the service runs a build, missing sources are a mistake, such as an incomplete checkout. */
  private void acceptPublishedImage(Service service, Optional<ServiceSpec> stored) {
    String image = service.image().orElseThrow();
    String context = service.build().orElseThrow().context();
    if (stored.flatMap(spec -> ServiceOption.BUILT_IMAGE.value(spec.getAnnotations())).isPresent()) {
      throw buildError(service, "has nothing to build in " + context + ", although the service runs a build: restore the files, "
          + "or write pull_policy: missing to take " + image + " from its registry");
    }
    in.err().println("Warning: service " + service.name() + " gets the published image " + image
        + ", as there is nothing to build in " + context);
  }

  /** As {@code docker stack deploy} does it with its flag {@code --resolve-image}. */
  private ServiceSpec resolved(Service service, ServiceSpec wanted, Optional<ServiceSpec> stored) {
    Optional<ServiceSpec> same = stored.filter(spec -> DeploySpecs.imageName(spec).equals(DeploySpecs.imageName(wanted)));
    String when = whenToResolve();
    if (when.equals("always") || when.equals("changed") && same.isEmpty()) {
      String image = wanted.getTask().getContainer().getImage();
      Optional<RegistryImage> found = registryImage(image);
      if (found.isPresent()) {
        if (!found.get().registryError().isEmpty()) {
          in.warn(List.of(ImageFallback.toBuild(wanted, found.get().registryError())));
        }
        return DeploySpecs.withImage(wanted, image.contains("@") ? image : image + "@" + found.get().digest(),
            found.get().platforms());
      }
      reportUnknownDigest(service, image, same);
    }
    return same.map(ServiceSpec::getTask).map(task ->
        DeploySpecs.withImage(wanted, task.getContainer().getImage(), task.getPlacement().getPlatformsList())).orElse(wanted);
  }

  /** A service with a digest would keep it, and the deploy would succeed without the image that was just pushed. */
  private void reportUnknownDigest(Service service, String image, Optional<ServiceSpec> same) {
    boolean isPinned = same.filter(spec -> spec.getTask().getContainer().getImage().contains("@")).isPresent();
    if (isPinned && !image.contains("@")) {
      String cause =
          lookupErrors.getOrDefault(image, "the Docker API is unreachable at " + registries.address() + " (set DOCKER_HOST)");
      throw new CommandException(project.problem("may have a newer version, but its digest is not known: " + cause
          + ". To deploy with the running image, use --resolve-image changed", "services", service.name(), "image").toString());
    }
    if (lookupErrors.containsKey(image) && reported.add(image)) {
      in.err().println("Warning: nodes may run different versions of " + image + ", as its digest is not known: "
          + lookupErrors.get(image));
    }
  }

  private Optional<RegistryImage> registryImage(String image) {
    return image.equals(HOST_IMAGE) ? Optional.empty() : lookups.computeIfAbsent(image, this::lookUp);
  }

  private Optional<RegistryImage> lookUp(String image) {
    try {
      return queries.computeIfAbsent(image, this::startQuery).get();
    } catch (ExecutionException failed) {
      Throwables.throwIfUnchecked(failed.getCause());
      lookupErrors.put(image, failed.getCause().getMessage());
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }

  /** Starts to look up the images that {@link #choose} is sure to need, all at once. Does not wait, and prints nothing. */
  void prefetch(Collection<ServiceSpec> specs) {
    if (!whenToResolve().equals("always")) {
      return;
    }
    Set<String> pulled = project.services().values().stream()
        .filter(service -> service.build().isEmpty() && !isNeverPulled(service))
        .filter(service -> service.image().map(ImageName::of).filter(builders::containsKey).isEmpty())
        .map(service -> ServiceTranslation.name(project, service.name())).collect(Collectors.toSet());
    specs.stream().filter(spec -> pulled.contains(spec.getAnnotations().getName()))
        .map(spec -> spec.getTask().getContainer().getImage()).filter(image -> !image.equals(HOST_IMAGE))
        .forEach(image -> queries.computeIfAbsent(image, this::startQuery));
  }

  private Future<Optional<RegistryImage>> startQuery(String image) {
    FutureTask<Optional<RegistryImage>> query = new FutureTask<>(() -> registries.find(image, login(Registry.of(image))));
    Thread.ofPlatform().daemon().name("registry").start(query);
    return query;
  }

  ServiceSpec withLogin(ServiceSpec spec) {
    ServiceSpec.Builder with = spec.toBuilder();
    login(Registry.of(spec.getTask().getContainer().getImage()))
        .ifPresent(login -> with.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth(login));
    return with.build();
  }

  /** Once for each registry, and one at a time, as a credential helper may prompt. */
  private synchronized Optional<String> login(Registry registry) {
    return !in.on(StackCommands.REGISTRY_AUTH.name()) ? Optional.empty()
        : logins.computeIfAbsent(registry.key(), _ -> DockerLogins.of(in::variable).find(registry));
  }

  private String whenToResolve() {
    return in.given(StackCommands.RESOLVE.name()) ? in.text(StackCommands.RESOLVE.name()) : "always";
  }

  private ServiceSpec withLocal(Service service, ServiceSpec wanted, Optional<ServiceSpec> stored) {
    DockerProgram program = docker(service);
    if (!builds && needsBuild(service)) {
      unbuilt.add(wanted.getAnnotations().getName());
      return stored.map(ServiceSpec::getTask).map(task ->
          DeploySpecs.withBuild(wanted, task.getContainer().getImage(), task.getPlacement().getPlatformsList())).orElse(wanted);
    }
    String image = local(service);
    List<String> platform = List.of(program.query("image", "inspect", "--format", "{{.Os}} {{.Architecture}}",
        builds ? image : service.image().orElse(repository(service))).orElse("").split(" ", -1));
    if (platform.size() > 1 && service.platform().isEmpty()) {
      requireNodeFor(service, platform.get(1));
    }
    if (builds) {
      new ImageUpload(in, program).sendIfMissing(image);
    } else {
      notUploaded.add(wanted.getAnnotations().getName());
    }
    return DeploySpecs.withBuild(wanted, image, platform.size() < 2 ? List.of()
        : List.of(Platform.newBuilder().setOs(platform.get(0)).setArchitecture(platform.get(1)).build()));
  }

  /** Otherwise the old tasks would stop, and the new ones stay pending. */
  private void requireNodeFor(Service service, String architecture) {
    List<String> present = BuildEngine.architectures(nodes.get());
    if (!present.isEmpty() && !present.contains(architecture)) {
      throw buildError(service, "gives an image for " + architecture + ", which no node has: build it for linux/"
          + present.getFirst());
    }
  }

  private static boolean isNeverPulled(Service service) {
    return service.pullPolicy().filter("never"::equals).isPresent();
  }

  /** With {@code pull_policy: never}, only a missing image is built, as by {@code docker compose up}. */
  private boolean needsBuild(Service service) {
    return !isNeverPulled(service) || (service.build().isPresent() && docker(service)
        .query("image", "inspect", "--format", "{{.Id}}", service.image().orElse(repository(service))).isEmpty());
  }

  private String repository(Service service) {
    return (project.name() + "-" + service.name()).toLowerCase(Locale.ROOT);
  }

  /** Tags a local image with its id. */
  private String local(Service service) {
    String known = local.get(service.name());
    if (known != null) {
      return known;
    }
    if (!building.add(service.name())) {
      throw buildError(service, "is built from itself: remove one of the additional_contexts in the cycle");
    }
    String name = needsBuild(service) ? build(service) : tagWithId(service, service.image().orElse(repository(service)));
    local.put(service.name(), name);
    return name;
  }

  /** Finds the result by a temporary tag, as another deploy that builds on the same Engine may move the others. */
  private String build(Service service) {
    String temporary = repository(service) + ":building-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    new ImageBuild(project, service, service.build().orElseThrow(), other -> base(project.services().get(other)),
        engine(service).crossPlatform(nodes.get()))
        .run(docker(service), List.of(repository(service), temporary), in.on(StackCommands.QUIET.name()));
    String name = tagWithId(service, temporary);
    docker(service).query("image", "rm", temporary);
    return name;
  }

  /** The image of a service that another one is built from. */
  private String base(Service service) {
    Service origin = origin(service);
    return isLocal(origin) ? local(origin) : origin.image().orElseThrow();
  }

  private String tagWithId(Service service, String found) {
    // With some Engines, docker's build output is not the image id.
    String id = docker(service).query("image", "inspect", "--format", "{{.Id}}", found).orElseThrow(() -> new CommandException(
        project.problem("is never, and the Engine here has no image " + found + ": pull or build it first", "services",
            service.name(), "pull_policy").toString()));
    String name = repository(service) + ":" + id.substring(id.startsWith(HASH) ? HASH.length() : 0).substring(0, SHORT_ID);
    if (builds && docker(service).query("tag", id, name).isEmpty()) {
      throw buildError(service, "cannot be named " + name + ": docker rejects it");
    }
    return name;
  }

  private CommandException buildError(Service service, String text) {
    String attribute = service.build().isPresent() ? "build" : "pull_policy";
    return new CommandException(project.problem(text, "services", service.name(), attribute).toString());
  }

  private DockerProgram docker(Service service) {
    return engine(service).docker();
  }

  private BuildEngine engine(Service service) {
    if (engine == null) {
      DockerProgram docker = DockerProgram.find(in).orElseThrow(() ->
          buildError(service, "needs the docker CLI, which is not installed: install it, or use an image from a registry"));
      engine = BuildEngine.choose(in, docker).orElseThrow(() -> buildError(service,
          "needs a Docker Engine, but none is reachable: start one, set DOCKER_HOST, or use an image from a registry"));
    }
    return engine;
  }
}

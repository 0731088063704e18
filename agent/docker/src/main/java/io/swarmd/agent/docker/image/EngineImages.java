package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineInfo;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.engine.ImageLoad;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.images.Blob;
import io.swarmd.images.Manifest;
import io.swarmd.images.SavedImages;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.image.ImageName;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds local images by id, tag or digest. Some Engines forget the digest of an image that did not come from a registry, and each
 * image store has its own id for it. So the ids and digests that an image had elsewhere are remembered here.
 */
final class EngineImages {

  static final String NO_SPACE = "no space left on device";

  private static final Logger log = LoggerFactory.getLogger(EngineImages.class);

  /** Engines treat a name such as {@code db} as an id prefix, and anyone can craft an image with such an id. */
  private static final Pattern ID_PREFIX = Pattern.compile("[0-9a-f]{1,11}");
  private static final EngineApi IDENTITY_API = new EngineApi(53);
  private static final long PODMAN_MIN_FREE_BYTES = 1 << 20;
  /** Tasks and managers ask for a missing image every second. */
  private static final Duration RESTORE_RETRY_DELAY = Duration.ofMinutes(1);

  private final Engine engine;
  private final SavedImages saved;
  private final Map<String, List<String>> layersById = new ConcurrentHashMap<>();
  private final Map<String, Long> restoreFailedNanos = new HashMap<>();

  EngineImages(Engine engine, SavedImages saved) {
    this.engine = engine;
    this.saved = saved;
  }

  /** Inspects an image; empty if the name is unknown. */
  Optional<JsonNode> inspect(String name) {
    return EngineRefusal.ifFound(() -> engine.json("/images/" + name + "/json"));
  }

  /** Finds an image by id, tag or digest. A digest overrides the rest of the reference. */
  Optional<JsonNode> find(String reference) {
    String digest = reference.substring(reference.indexOf('@') + 1);
    List<String> recorded = Blob.isDigest(digest) ? saved.ids(digest) : List.of();
    Optional<JsonNode> found = first(recorded.stream())
        .or(() -> inspect(ID_PREFIX.matcher(reference).matches() ? reference + ":latest" : reference));
    if (found.isPresent() || !Blob.isDigest(digest)) {
      return found;
    }
    return inspect(digest).or(() -> findRemoved(digest, recorded))
        .or(() -> all().filter(image -> digests(image).contains(digest)).findFirst()
            .flatMap(image -> inspect(id(image))));
  }

  private Optional<JsonNode> first(Stream<String> ids) {
    return ids.distinct().map(this::inspect).flatMap(Optional::stream).findFirst();
  }

  /** @param recorded the ids of images with the digest, which the Engine lacks */
  private Optional<JsonNode> findRemoved(String digest, List<String> recorded) {
    Optional<String> retained = Stream.concat(Stream.of(digest), recorded.stream())
        .filter(id -> saved.retained().archive(id).isPresent()).findFirst();
    if (retained.isEmpty()) {
      recorded.forEach(saved::forget);
    }
    return retained.flatMap(this::restore);
  }

  /** Loads a retained image, which may get another id. Its archive has no tags, so none moves. */
  private synchronized Optional<JsonNode> restore(String id) {
    Optional<JsonNode> restoredMeanwhile = first(idsOf(id));
    Optional<Path> archive = saved.retained().archive(id);
    restoreFailedNanos.values().removeIf(failed -> System.nanoTime() - failed > RESTORE_RETRY_DELAY.toNanos());
    if (restoredMeanwhile.isPresent() || archive.isEmpty() || restoreFailedNanos.containsKey(id)) {
      return restoredMeanwhile;
    }
    try {
      JsonNode image = load(output -> Files.copy(archive.get(), output));
      saved.changeId(id, id(image));
      log.info("restored image {}, which was removed from the Engine, as {}", id, id(image));
      return Optional.of(image);
    } catch (IOException | EngineRefusal | IllegalStateException failure) {
      restoreFailedNanos.put(id, System.nanoTime());
      log.warn("cannot restore image {}: {}", id, failure.getMessage());
      return Optional.empty();
    }
  }

  /** Loads an image and inspects it; see {@link ImageLoad#run}. */
  JsonNode load(ImageLoad.Archive archive) throws IOException {
    String name = ImageLoad.run(engine, archive);
    return inspect(name).orElseThrow(() -> new IllegalStateException("the Engine does not keep image " + name));
  }

  private Stream<String> idsOf(String digest) {
    return Blob.isDigest(digest) ? Stream.concat(saved.ids(digest).stream(), Stream.of(digest)) : Stream.empty();
  }

  /** The image with this manifest, under any name. Engines use the manifest or config digest as its id. */
  Optional<JsonNode> withManifest(Manifest manifest) {
    return first(Stream.concat(idsOf(manifest.digest()), idsOf(manifest.configDigest())));
  }

  /** Finds the image that another node describes. One that a user has loaded on both must have the same digest on each. */
  Optional<JsonNode> recognize(ImageDescription offered) {
    Optional<JsonNode> found = withManifest(manifest(offered)).or(() -> first(idsOf(offered.getId())));
    try {
      if (found.isPresent()) {
        remember(found.get(), offered);
      }
    } catch (IOException unwritten) {
      log.debug("cannot record the digest of image {}", id(found.get()), unwritten);
    }
    return found;
  }

  /** Records what identifies an image on another node. Its manifest is kept only if this Engine would save the same blobs. */
  void remember(JsonNode image, ImageDescription offered) throws IOException {
    String id = id(image);
    Manifest manifest = manifest(offered);
    if (manifest.digest().equals(id) || manifest.isOfClassicStore(id, layers(image))) {
      saved.remember(id, manifest);
    }
    saved.addAliases(id, List.of(manifest.digest(), offered.getId(), offered.getReference()));
  }

  static Manifest manifest(ImageDescription image) {
    return new Manifest(image.getMediaType(), image.getManifest().toStringUtf8());
  }

  private static List<String> layers(JsonNode image) {
    return image.at("/RootFS/Layers").valueStream().map(JsonNode::asText).toList();
  }

  /** The digests of each image's uncompressed layers, from the base up. They never change, so each image is inspected once. */
  Map<String, List<String>> layersById() {
    Set<String> ids = all().map(EngineImages::id).collect(Collectors.toSet());
    layersById.keySet().retainAll(ids);
    ids.stream().filter(id -> !layersById.containsKey(id))
        .forEach(id -> inspect(id).ifPresent(image -> layersById.put(id, layers(image))));
    return Map.copyOf(layersById);
  }

  /** All images, in the short form of the Engine's list. */
  Stream<JsonNode> all() {
    return StreamSupport.stream(engine.json("/images/json").spliterator(), false);
  }

  static String id(JsonNode image) {
    return image.path("Id").asText();
  }

  /** The image's registry references, as {@code NAME@DIGEST}. */
  Set<String> registryNames(JsonNode image) {
    Set<String> names = new TreeSet<>(saved.registryNames().of(id(image)));
    image.path("RepoDigests").forEach(name -> names.add(name.asText()));
    names.removeIf(name -> name.startsWith("<none>") || isTemporary(name));
    return names;
  }

  /**
   * The registry references that an inspected image was pulled from or pushed to, here or on its source node. The containerd
   * image store has a digest for each name, also of a built or loaded image.
   */
  Set<String> pulledNames(JsonNode image) {
    Set<String> names = registryNames(image);
    if (image.has("Descriptor") && !isOfUnknownOrigin(image)) {
      List<ImageName> pulled =
          image.at("/Identity/Pull").valueStream().map(pull -> ImageName.of(pull.path("Repository").asText())).toList();
      names.removeIf(name -> !saved.registryNames().of(id(image)).contains(name)
          && pulled.stream().noneMatch(ImageName.of(name)::isOfRepository));
    }
    return names;
  }

  /** False for an image that was only retagged into another repository. Ids and digests do not count as names. */
  boolean isFromRegistry(String reference, JsonNode image) {
    return pulledNames(image).stream().anyMatch(name ->
        reference.startsWith("sha256:") || ImageName.of(name).isOfRepository(ImageName.of(reference)));
  }

  /**
   * Matches listed images that are known to be in a registry. Podman and the containerd image store also assign digests to local
   * builds, and other nodes propagate them.
   */
  Predicate<JsonNode> inRegistry() {
    return EngineInfo.isPodman(engine) ? _ -> false : image -> image.path("RepoDigests").valueStream().map(JsonNode::asText)
        .anyMatch(name -> !name.startsWith("<none>") && !isTemporary(name))
        && (!image.has("Descriptor") || inspect(id(image)).stream().flatMap(whole -> whole.at("/Identity/Pull").valueStream())
            .anyMatch(pull -> !isTemporary(pull.path("Repository").asText())));
  }

  /** True for the containerd image store before API 1.53. Later Engines omit the identity of a loaded image. */
  boolean isOfUnknownOrigin(JsonNode image) {
    return image.has("Descriptor") && !image.has("Identity")
        && engine.api().filter(api -> api.minor() >= IDENTITY_API.minor()).isEmpty();
  }

  /** The build time of an inspected image; the epoch if unknown. */
  static Instant created(JsonNode image) {
    try {
      return OffsetDateTime.parse(image.path("Created").asText()).toInstant();
    } catch (DateTimeException unknown) {
      return Instant.EPOCH;
    }
  }

  /** The digests by which registries know an image. */
  Set<String> digests(JsonNode image) {
    return registryNames(image).stream().map(name -> name.substring(name.indexOf('@') + 1))
        .collect(Collectors.toCollection(HashSet::new));
  }

  static List<String> names(JsonNode image) {
    List<String> names = new ArrayList<>();
    image.path("RepoTags").forEach(name -> names.add(name.asText()));
    names.removeIf(name -> name.startsWith("<none>") || isTemporary(name));
    return names;
  }

  /** Whether the Engine can save the image. The containerd image store may lack layers even of images that run. */
  boolean isComplete(JsonNode image) {
    if (!image.has("Descriptor")) {
      return true;
    }
    JsonNode platforms = manifests(image);
    return platforms.isEmpty() || platforms.valueStream().anyMatch(EngineImages::isAvailable);
  }

  /** The architectures of a multi-platform image in the containerd image store. */
  List<String> architectures(JsonNode image) {
    List<String> all = !image.has("Descriptor") ? List.of() : manifests(image).valueStream().filter(EngineImages::isAvailable)
        .map(manifest -> manifest.at("/ImageData/Platform")).filter(platform -> platform.path("os").equals(image.path("Os")))
        .map(platform -> platform.path("architecture").asText()).distinct().sorted().toList();
    return all.size() > 1 ? all : List.of();
  }

  private JsonNode manifests(JsonNode image) {
    return engine.json("/images/" + id(image) + "/json?manifests=1").path("Manifests");
  }

  private static boolean isAvailable(JsonNode manifest) {
    return manifest.path("Available").asBoolean() && manifest.path("Kind").asText().equals("image");
  }

  /** The ids of images that containers use, whether these run or not. */
  Set<String> used() {
    Set<String> used = new HashSet<>();
    engine.json("/containers/json?all=1").forEach(container -> used.add(container.path("ImageID").asText()));
    return used;
  }

  /** The ids of images that others were built on. */
  Set<String> bases() {
    return engine.json("/images/json?all=1").valueStream().map(image -> image.path("ParentId").asText())
        .collect(Collectors.toSet());
  }

  /**
   * Removes all names of an image, and with the last one the image. Returns whether it is gone; the Engine keeps one that a
   * container uses.
   */
  boolean remove(String id) {
    Optional<JsonNode> image = inspect(id);
    if (image.isEmpty() || used().contains(id)) {
      return false;
    }
    List<String> names = new ArrayList<>(names(image.get()));
    image.get().path("RepoDigests").forEach(name -> names.add(name.asText()));
    names.add(id);
    requireSpaceForPodman();
    Optional<EngineRefusal> noSpace = Optional.empty();
    for (String name : names) {
      try {
        removeName(name);
      } catch (EngineRefusal rejected) {
        // Docker fails to save its list of names, but has dropped the name. The last call needs no space, and frees some.
        if (!rejected.answer().contains(NO_SPACE) || EngineInfo.isPodman(engine)) {
          throw rejected;
        }
        noSpace = Optional.of(rejected);
      }
    }
    boolean gone = inspect(id).isEmpty();
    if (gone) {
      saved.forget(id);
    } else if (noSpace.isPresent()) {
      throw noSpace.get();
    }
    return gone;
  }

  /** If Podman cannot save its list of images, it forgets the image and keeps the files. */
  private void requireSpaceForPodman() {
    if (EngineInfo.isPodman(engine) && engine.isOnThisMachine()) {
      File root = new File(engine.json("/info").path("DockerRootDir").asText());
      if (root.getTotalSpace() > 0 && root.getFreeSpace() < PODMAN_MIN_FREE_BYTES) {
        throw new IllegalStateException("Podman needs 1 MiB at " + root + " to remove an image: free some space there");
      }
    }
  }

  void removeName(String name) {
    engine.tryRemove(client -> client.removeImageCmd(name).exec());
  }

  /** Tags an image, possibly moving the tag from another image. */
  void name(String id, String repository, String tag) {
    engine.ask(client -> {
      client.tagImageCmd(id, repository, tag).exec();
      return true;
    });
  }

  SavedImages saved() {
    return saved;
  }

  /** Before release 0.8, Engines pulled images of other nodes under such names. The containerd image store remembers that. */
  static boolean isTemporary(String name) {
    return name.startsWith("127.0.0.1:") && name.contains("/from-another-node");
  }
}

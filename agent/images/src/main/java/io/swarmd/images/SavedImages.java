package io.swarmd.images;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches images that the Engine exported for other nodes. Engines cannot export single layers, so a whole image is saved once and
 * deleted when it has been unused for a while. Manifests stay, as they are small and slow to compute. Thread-safe.
 */
public final class SavedImages {

  /** How long files are kept after their last use. */
  public static final Duration RETENTION = Duration.ofMinutes(10);

  private static final Logger log = LoggerFactory.getLogger(SavedImages.class);

  /** Has the Engine write an image as a tar archive. */
  @FunctionalInterface
  public interface Engine {

    /** The caller closes the stream. */
    InputStream save(String id) throws IOException;
  }

  private final Path directory;
  private final Path manifests;
  private final Engine engine;
  private final InstantSource clock;
  private final Map<String, Slot> slots = new ConcurrentHashMap<>();
  private final Map<String, Manifest> known = new ConcurrentHashMap<>();
  private final NamesById registryNames;
  /** Ids that an image has in other image stores, and digests of its other manifests. */
  private final NamesById aliases;
  private final RetainedImages retained;

  /** The cache entry of one image. The first caller saves the image while others wait. */
  private final class Slot {

    private Optional<SavedImage> image = Optional.empty();
    private Instant used = clock.instant();
    private boolean swept;

    /** Empty if a sweep has taken this slot since the caller found it. */
    synchronized Optional<SavedImage> get(String id) throws IOException {
      if (image.isEmpty() && !swept) {
        image = Optional.of(save(id));
      }
      used = clock.instant();
      return image;
    }

    synchronized void deleteUnused(String id) {
      if (!swept && !used.plus(RETENTION).isAfter(clock.instant())) {
        delete(file(id));
        image = Optional.empty();
        swept = true;
        slots.remove(id, this);
      }
    }
  }

  /**
   * @param directory for files; whatever an earlier process left there is deleted, but for records and retained images
   * @throws IOException if the directory cannot be written
   */
  public SavedImages(Path directory, Engine engine, InstantSource clock) throws IOException {
    this.directory = directory;
    this.manifests = directory.resolve("manifests");
    this.engine = engine;
    this.clock = clock;
    Files.createDirectories(manifests);
    this.registryNames = new NamesById(directory.resolve("registry-names"));
    this.aliases = new NamesById(directory.resolve("aliases"));
    this.retained = new RetainedImages(directory.resolve("retained"), clock);
    try (Stream<Path> files = Files.list(directory)) {
      files.filter(Files::isRegularFile).forEach(SavedImages::delete);
    }
    try (Stream<Path> files = Files.list(manifests)) {
      for (Path file : files.toList()) {
        try {
          String[] parts = Files.readString(file).split("\n", 2);
          if (parts.length < 2) {
            throw new IllegalArgumentException("no media type");
          }
          known.put(Blob.ofHex(file.getFileName().toString()), Manifest.parse(parts[0], parts[1]));
        } catch (CharacterCodingException | IllegalArgumentException damaged) {
          delete(file); // it is derived from the image again when needed
        }
      }
    }
  }

  private Path file(String id) {
    return directory.resolve(Blob.hex(id) + ".tar");
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failure) {
      log.warn("{} cannot be deleted: {}", file, failure.getMessage());
    }
  }

  private SavedImage save(String id) throws IOException {
    Path file = file(id);
    try (InputStream tar = engine.save(id)) {
      SavedImage saved = SavedImage.read(TarFile.write(tar, file), id);
      remember(id, saved.manifest());
      return saved;
    } catch (IOException failure) {
      delete(file);
      throw new IOException("image " + id + " cannot be saved to " + directory + ": " + failure.getMessage(), failure);
    }
  }

  /** The blobs of an image; blocks while the Engine saves it. */
  public SavedImage get(String id) throws IOException {
    Optional<SavedImage> image = Optional.empty();
    while (image.isEmpty()) {
      image = slots.computeIfAbsent(id, none -> new Slot()).get(id);
    }
    return image.get();
  }

  /** Keeps the archive of an image beyond {@link #RETENTION} and restarts; blocks while the Engine saves it. */
  public void retain(String id) throws IOException {
    if (retained.archive(id).isEmpty()) {
      get(id);
      retained.add(id, file(id));
    }
    retained.markUsed(id);
  }

  public RetainedImages retained() {
    return retained;
  }

  /** The manifest of an image; the image is saved only if the manifest is not known yet. */
  public Manifest manifest(String id) throws IOException {
    Manifest manifest = known.get(id);
    return manifest == null ? get(id).manifest() : manifest;
  }

  /** The manifest of an image, if already computed or received. */
  public Optional<Manifest> known(String id) {
    return Optional.ofNullable(known.get(id));
  }

  /** Stores the manifest that the Engine saves an image with. An earlier one still identifies the image. */
  public void remember(String id, Manifest manifest) throws IOException {
    if (!manifest.equals(known.get(id))) {
      aliases.add(id, known(id).map(Manifest::digest).stream());
      RecordFile.replace(manifests.resolve(Blob.hex(id)), manifest.mediaType() + "\n" + manifest.text());
      known.put(id, manifest);
    }
  }

  /** Records other ids and digests of an image. Of a reference only the digest counts, if it has one. */
  public void addAliases(String id, Collection<String> references) throws IOException {
    Set<String> recorded = digests(id);
    aliases.add(id, references.stream().map(reference -> reference.substring(reference.indexOf('@') + 1))
        .filter(digest -> Blob.isDigest(digest) && !digest.equals(id) && !recorded.contains(digest)));
  }

  /** Moves an image's records and retained archive to the id that another image store has given it. */
  public void changeId(String old, String id) throws IOException {
    if (old.equals(id)) {
      return;
    }
    Optional<Path> archive = retained.archive(old);
    if (archive.isPresent() && retained.archive(id).isEmpty()) {
      retained.add(id, archive.get());
    }
    registryNames.add(id, registryNames.of(old).stream());
    addAliases(id, Stream.concat(Stream.of(old), digests(old).stream()).toList());
    forget(old);
  }

  /** The registry names ({@code NAME@DIGEST}) of images from other nodes, which the Engine would treat as locally built. */
  public NamesById registryNames() {
    return registryNames;
  }

  /** What identifies an image besides its id. The classic store's id is the config's digest, and containerd's the manifest's. */
  public Set<String> digests(String id) {
    Set<String> digests = new TreeSet<>(aliases.of(id));
    known(id).map(Manifest::digest).ifPresent(digests::add);
    known(id).map(Manifest::configDigest).filter(config -> Blob.isDigest(config) && !config.equals(id)).ifPresent(digests::add);
    return digests;
  }

  /** The ids of the images with one of these {@link #digests}. The Engine may have lost them since. */
  public List<String> ids(String digest) {
    Stream<String> byManifest = known.entrySet().stream().filter(image -> identifies(digest, image.getValue()))
        .map(Map.Entry::getKey);
    return Stream.concat(byManifest, aliases.ids(digest)).distinct().sorted().toList();
  }

  private static boolean identifies(String digest, Manifest manifest) {
    return manifest.digest().equals(digest) || manifest.text().contains(digest) && manifest.configDigest().equals(digest);
  }

  /** Forgets an image that the Engine no longer has. */
  public void forget(String id) {
    retained.remove(id);
    known.remove(id);
    registryNames.forget(id);
    aliases.forget(id);
    delete(manifests.resolve(Blob.hex(id)));
  }

  /** Deletes files that nobody has read for a while. Readers that have one open can continue. */
  public void sweep() {
    slots.forEach((id, slot) -> slot.deleteUnused(id));
  }
}

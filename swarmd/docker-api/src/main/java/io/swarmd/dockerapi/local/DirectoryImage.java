package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.swarmd.api.v1.FileBlob;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.model.files.Upload;
import io.swarmd.model.files.UploadListing;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.eclipse.jetty.http.HttpStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the image of an uploaded directory in this node's Engine (docs/reference/compose-files/uploads.md). It adds one layer
 * with the new blobs to the directory's previous image, so that only those travel, also between nodes. Blocks, and keeps no
 * content in memory.
 */
public final class DirectoryImage implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(DirectoryImage.class);

  /** Engines allow about 120. */
  private static final int MAX_LAYERS = 32;
  private static final long MIN_BYTES_TO_COMPACT = 16 << 20;

  private final ImageLoader images;
  private final String name;
  private final UploadListing listing;
  private Optional<Previous> previous = Optional.empty();

  /**
   * The newest image of the same directory.
   *
   * @param container is never started, and gives access to its files
   * @param isExtended false if it has too many layers or unused blobs. Its needed blobs are then copied to a new image.
   */
  private record Previous(String container, Set<FileBlob> blobs, boolean isExtended) {}

  public DirectoryImage(ImageLoader images, String name, UploadListing listing) {
    this.images = images;
    this.name = name;
    this.listing = listing;
  }

  /** Returns the blobs that {@link #build} needs, in the order of the listing. */
  public List<FileBlob> findMissing() {
    try {
      previous = openPrevious();
    } catch (IOException | IllegalArgumentException unusable) {
      log.info("{} is uploaded whole, as its previous version cannot be read: {}", name, unusable.getMessage());
    }
    return missing();
  }

  private List<FileBlob> missing() {
    Set<FileBlob> present = previous.map(Previous::blobs).orElse(Set.of());
    return listing.blobs().stream().filter(blob -> !present.contains(blob)).toList();
  }

  private String repository() {
    return name.substring(0, name.indexOf(':'));
  }

  private Optional<Previous> openPrevious() throws IOException {
    Optional<String> newest = newestVersion();
    if (newest.isEmpty()) {
      return Optional.empty();
    }
    JsonNode image = images.engine().show("/images/" + newest.get() + "/json").orElseThrow(() -> new IOException("it is gone"));
    boolean isExtended = image.at("/RootFS/Layers").size() < MAX_LAYERS
        && image.path("Size").asLong() < Math.max(MIN_BYTES_TO_COMPACT, 3 * listing.bytes());
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("Image", newest.get()).put("NetworkDisabled", true);
    request.putArray("Cmd").add("/none");
    request.putObject("Labels").put(Upload.LABEL, "true");
    String container = post("/containers/create", request).path("Id").asText();
    // From here on, close() removes the container.
    previous = Optional.of(new Previous(container, Set.of(), false));
    try (EngineExchange exchange = images.connect()) {
      TarArchiveInputStream archive = read(exchange, container, UploadListing.FILE);
      archive.getNextEntry();
      ByteString packed = ByteString.copyFrom(archive.readNBytes(UploadListing.MAX_PACKED_BYTES));
      return Optional.of(new Previous(container, Set.copyOf(UploadListing.parse(packed, newest.get()).blobs()), isExtended));
    }
  }

  private Optional<String> newestVersion() {
    Optional<String> newest = Optional.empty();
    long created = Long.MIN_VALUE;
    for (JsonNode image : images.engine().show("/images/json").orElse(MissingNode.getInstance())) {
      for (JsonNode tag : image.path("RepoTags")) {
        String found = Upload.imageListedAs(tag.asText()).orElse("");
        if (found.startsWith(repository() + ":") && image.path("Created").asLong() > created) {
          newest = Optional.of(found);
          created = image.path("Created").asLong();
        }
      }
    }
    return newest;
  }

  private static TarArchiveInputStream read(EngineExchange exchange, String container, String path) throws IOException {
    exchange.ask("GET", "/containers/" + container + "/archive?path=/" + path, LocalEngine.headers(0));
    if (exchange.status() != HttpStatus.OK_200) {
      throw new IOException("the Engine cannot read /" + path + " of the previous version");
    }
    return new TarArchiveInputStream(exchange.body());
  }

  /** @param content of the missing blobs, one after the other */
  public void build(InputStream content) throws IOException {
    if (previous.isPresent() && previous.get().isExtended()) {
      String container = previous.get().container();
      images.sendArchive("PUT", "/containers/" + container + "/archive?path=/", archive -> writeLayer(content, archive));
      // Podman needs a body.
      post("/commit?container=" + container + "&pause=false&repo=" + repository() + "&tag=" + listing.version(),
          JsonNodeFactory.instance.objectNode());
    } else {
      // Podman ignores the parameter "tag" here.
      images.sendArchive("POST", "/images/create?fromSrc=-&repo=" + name, archive -> writeLayer(content, archive));
    }
    if (!images.has(name)) {
      throw new IOException("the Engine does not have it after building it");
    }
  }

  private void writeLayer(InputStream content, OutputStream to) throws IOException {
    TarArchiveOutputStream archive = new TarArchiveOutputStream(to);
    archive.putArchiveEntry(new TarArchiveEntry(UploadListing.BLOBS + "/"));
    archive.closeArchiveEntry();
    for (FileBlob blob : missing()) {
      writeBlob(blob, content, archive);
    }
    if (previous.isPresent() && !previous.get().isExtended()) {
      copyPresentBlobs(previous.get(), archive);
    }
    ByteString packed = listing.packed();
    beginFile(archive, UploadListing.FILE, packed.size());
    packed.writeTo(archive);
    archive.closeArchiveEntry();
    archive.finish();
  }

  private void copyPresentBlobs(Previous from, TarArchiveOutputStream archive) throws IOException {
    Map<String, FileBlob> left = new HashMap<>();
    listing.blobs().stream().filter(from.blobs()::contains).forEach(blob -> left.put(path(blob), blob));
    if (left.isEmpty()) {
      return;
    }
    try (EngineExchange exchange = images.connect()) {
      TarArchiveInputStream old = read(exchange, from.container(), UploadListing.BLOBS);
      while (!left.isEmpty()) {
        TarArchiveEntry entry = old.getNextEntry();
        if (entry == null) {
          throw new IOException("the previous version lacks a file that its listing names");
        }
        FileBlob blob = left.remove(entry.getName());
        if (blob != null) {
          writeBlob(blob, old, archive);
        }
      }
    }
  }

  private static String path(FileBlob blob) {
    return UploadListing.BLOBS + "/" + UploadListing.name(blob);
  }

  private static void writeBlob(FileBlob blob, InputStream content, TarArchiveOutputStream archive) throws IOException {
    beginFile(archive, path(blob), blob.getSize());
    UploadListing.copyVerified(blob, content, archive);
    archive.closeArchiveEntry();
  }

  private static void beginFile(TarArchiveOutputStream archive, String path, long size) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(path);
    entry.setSize(size);
    archive.putArchiveEntry(entry);
  }

  private JsonNode post(String target, JsonNode body) throws IOException {
    if (!(images.engine().askForWork("POST", target, Optional.of(body)).orElse(null) instanceof Reply.Json reply)) {
      throw new IOException("the Engine does not respond");
    }
    if (!HttpStatus.isSuccess(reply.status())) {
      throw new IOException(reply.body().path("message").asText());
    }
    return reply.body();
  }

  @Override
  public void close() {
    previous.ifPresent(old -> images.engine().askForWork("DELETE", "/containers/" + old.container(), Optional.empty()));
  }
}

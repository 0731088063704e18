package io.swarmd.images;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An image manifest. Its digest identifies the image, so its text is never reformatted.
 *
 * @param text JSON
 */
public record Manifest(String mediaType, String text) {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DOCKER = "application/vnd.docker.distribution.manifest.v2+json";
  private static final String CONFIG = "application/vnd.docker.container.image.v1+json";
  private static final String PLAIN_LAYER = "application/vnd.docker.image.rootfs.diff.tar";

  /** @param variant empty if any will do */
  public record Platform(String os, String architecture, String variant) {}

  /** Creates the manifest of an image with uncompressed layers. The result is the same on all nodes. */
  public static Manifest of(String configDigest, long configSize, List<String> layers, List<Long> sizes) {
    List<String> blobs = new ArrayList<>();
    for (int i = 0; i < layers.size(); i++) {
      blobs.add(descriptor(PLAIN_LAYER, sizes.get(i), layers.get(i)));
    }
    return new Manifest(DOCKER, "{\"schemaVersion\":2,\"mediaType\":\"" + DOCKER + "\",\"config\":"
        + descriptor(CONFIG, configSize, configDigest) + ",\"layers\":["
        + blobs.stream().collect(Collectors.joining(",")) + "]}");
  }

  private static String descriptor(String mediaType, long size, String digest) {
    return "{\"mediaType\":\"" + mediaType + "\",\"size\":" + size + ",\"digest\":\"" + digest + "\"}";
  }

  /** @throws IllegalArgumentException if the text is not a manifest */
  static Manifest parse(String mediaType, String text) {
    Manifest manifest = new Manifest(mediaType, text);
    String own = manifest.json().path("mediaType").asText(mediaType);
    return new Manifest(own, text);
  }

  static boolean isManifest(String mediaType) {
    return mediaType.contains("manifest") || mediaType.contains("image.index");
  }

  private JsonNode json() {
    try {
      return JSON.readTree(text);
    } catch (JacksonException unreadable) {
      throw new IllegalArgumentException("the manifest of an image cannot be read", unreadable);
    }
  }

  public String digest() {
    return Blob.digest(text);
  }

  public long size() {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Whether this lists one manifest for each platform. */
  public boolean isIndex() {
    return json().has("manifests");
  }

  /** The digest of the image config, which some Engines use as the image id; empty for an index. */
  public String configDigest() {
    return json().path("config").path("digest").asText("");
  }

  /**
   * The distinct blobs that this manifest references directly.
   *
   * @throws IllegalArgumentException if the text is not a manifest
   */
  public List<Blob> blobs() {
    JsonNode json = json();
    List<JsonNode> named = new ArrayList<>();
    if (json.has("config")) {
      named.add(json.get("config"));
    }
    json.path("layers").forEach(named::add);
    json.path("manifests").forEach(named::add);
    return named.stream().map(Manifest::blob).distinct().toList();
  }

  private static Blob blob(JsonNode descriptor) {
    return new Blob(descriptor.path("mediaType").asText(), descriptor.path("digest").asText(),
        descriptor.path("size").asLong(-1));
  }

  Blob config() {
    return blob(json().path("config"));
  }

  /** From the base up. A layer may occur several times. */
  List<Blob> layers() {
    return json().path("layers").valueStream().map(Manifest::blob).toList();
  }

  /** Whether the classic image store saves an image with this id and these uncompressed layers with this manifest. */
  public boolean isOfClassicStore(String id, List<String> diffIds) {
    List<Long> sizes = layers().stream().map(Blob::size).toList();
    return !isIndex() && sizes.size() == diffIds.size() && equals(of(id, config().size(), diffIds, sizes));
  }

  /** The entry of an index for a platform: the one with its variant, else the first, else one that names no platform. */
  Optional<Blob> manifestFor(Platform wanted) {
    List<JsonNode> entries = json().path("manifests").valueStream().toList();
    List<JsonNode> fitting = entries.stream().filter(entry -> entry.at("/platform/os").asText().equals(wanted.os())
        && entry.at("/platform/architecture").asText().equals(wanted.architecture())).toList();
    return fitting.stream().filter(entry -> entry.at("/platform/variant").asText().equals(wanted.variant())).findFirst()
        .or(() -> fitting.stream().findFirst())
        .or(() -> entries.stream().filter(entry -> !entry.has("platform")).findFirst()).map(Manifest::blob);
  }
}

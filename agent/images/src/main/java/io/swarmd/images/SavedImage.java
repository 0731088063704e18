package io.swarmd.images;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * An image that the Engine exported as a tar archive, with its blobs by digest. There are three layouts: Engines before 25, later
 * Engines, and the containerd image store, which keeps blobs as a registry or a build produced them.
 */
public final class SavedImage {

  static final String BLOBS = "blobs/sha256/";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BUFFER = 1 << 16;
  private static final String LIST = "manifest.json";
  private static final byte[] GZIP = {0x1f, (byte) 0x8b};

  private final TarFile tar;
  private final Manifest manifest;
  private final Map<String, TarFile.Entry> blobs;
  /** Compressed layers by their uncompressed digests. */
  private final Map<String, TarFile.Entry> compressed;

  private SavedImage(TarFile tar, Manifest manifest, Map<String, TarFile.Entry> blobs, Map<String, TarFile.Entry> compressed) {
    this.tar = tar;
    this.manifest = manifest;
    this.blobs = blobs;
    this.compressed = compressed;
  }

  /**
   * Indexes an archive.
   *
   * @param id the Engine's image id
   * @throws IOException if the archive is incomplete or unreadable
   */
  static SavedImage read(TarFile tar, String id) throws IOException {
    try {
      TarFile.Entry list = required(tar, LIST);
      JsonNode image = JSON.readTree(tar.text(list)).path(0);
      TarFile.Entry config = required(tar, image.path("Config").asText());
      String text = tar.text(config);
      return Blob.digest(text).equals(id) ? ofLayers(tar, id, config, text, image.path("Layers"))
          : ofBlobs(tar, id, compressed(tar, text, image.path("Layers")));
    } catch (JacksonException | IllegalArgumentException unreadable) {
      throw new IOException(
          "the Engine saved image " + id + " in an unknown format: " + unreadable.getMessage(), unreadable);
    }
  }

  private static TarFile.Entry required(TarFile tar, String name) throws IOException {
    return tar.entry(name).orElseThrow(() -> new IOException("the Engine saved an image without " + name));
  }

  private static SavedImage ofLayers(TarFile tar, String id, TarFile.Entry config, String text, JsonNode files)
      throws IOException {
    Map<String, TarFile.Entry> blobs = new HashMap<>(Map.of(id, config));
    List<String> layers = new ArrayList<>();
    List<Long> sizes = new ArrayList<>();
    JsonNode digests = JSON.readTree(text).path("rootfs").path("diff_ids");
    for (int i = 0; i < digests.size(); i++) {
      TarFile.Entry layer = required(tar, files.path(i).asText());
      blobs.put(digests.get(i).asText(), layer);
      layers.add(digests.get(i).asText());
      sizes.add(layer.size());
    }
    return new SavedImage(tar, Manifest.of(id, config.size(), layers, sizes), blobs, Map.of());
  }

  private static Map<String, TarFile.Entry> compressed(TarFile tar, String config, JsonNode files) throws IOException {
    Map<String, TarFile.Entry> layers = new HashMap<>();
    JsonNode digests = JSON.readTree(config).path("rootfs").path("diff_ids");
    for (int i = 0; i < digests.size(); i++) {
      Optional<TarFile.Entry> layer = tar.entry(files.path(i).asText());
      if (layer.isPresent() && tar.beginsWith(layer.get(), GZIP)) {
        layers.put(digests.get(i).asText(), layer.get());
      }
    }
    return layers;
  }

  /** For an index, at least one platform must be complete. */
  private static SavedImage ofBlobs(TarFile tar, String id, Map<String, TarFile.Entry> compressed) throws IOException {
    Map<String, TarFile.Entry> blobs = new HashMap<>();
    tar.entries().forEach((name, entry) -> {
      if (name.startsWith(BLOBS)) {
        blobs.put(Blob.ofHex(name.substring(BLOBS.length())), entry);
      }
    });
    String text = tar.text(required(tar, BLOBS + Blob.hex(id)));
    Manifest manifest = Manifest.parse(JSON.readTree(text).path("mediaType").asText(), text);
    SavedImage image = new SavedImage(tar, manifest, Map.copyOf(blobs), compressed);
    if (!image.isComplete(manifest)) {
      throw new IOException("the Engine does not have all layers of image " + id);
    }
    return image;
  }

  private boolean isComplete(Manifest of) throws IOException {
    if (!of.isIndex()) {
      // A build attestation also looks like a platform.
      return of.blobs().stream().allMatch(blob -> blobs.containsKey(blob.digest()) && !blob.mediaType().contains("in-toto"));
    }
    for (Blob platform : of.blobs()) {
      TarFile.Entry child = blobs.get(platform.digest());
      if (child != null && isComplete(Manifest.parse(platform.mediaType(), tar.text(child)))) {
        return true;
      }
    }
    return false;
  }

  public Manifest manifest() {
    return manifest;
  }

  /**
   * Opens a blob at an offset; empty if the image has no such blob. A compressed layer is found by both its digests. The caller
   * closes the stream.
   */
  public Optional<InputStream> open(String digest, long offset) throws IOException {
    TarFile.Entry blob = blobs.get(digest);
    if (blob != null) {
      return Optional.of(tar.open(blob, Math.min(offset, blob.size())));
    }
    TarFile.Entry layer = compressed.get(digest);
    if (layer == null) {
      return Optional.empty();
    }
    InputStream plain = new GZIPInputStream(tar.open(layer, 0), BUFFER);
    plain.skipNBytes(offset);
    return Optional.of(plain);
  }
}

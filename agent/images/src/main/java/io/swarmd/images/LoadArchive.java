package io.swarmd.images;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * One platform of a received image, as an archive for {@code docker load}. The containerd image store and Podman read its OCI
 * layout, and the classic store its {@code manifest.json}. None of them opens a layer that it has unpacked before, so the archive
 * may omit those. It has no names, so loading it moves no tag.
 */
public final class LoadArchive {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BUFFER = 1 << 18;

  private final ReceivedImage image;
  /** From the image's own to that of the platform. */
  private final List<Manifest> manifests;
  private final Manifest platform;
  private final Blob config;
  private final List<String> diffIds;

  private LoadArchive(ReceivedImage image, List<Manifest> manifests) throws IOException {
    this.image = image;
    this.manifests = manifests;
    this.platform = manifests.getLast();
    this.config = platform.config();
    this.diffIds = JSON.readTree(image.text(config)).at("/rootfs/diff_ids").valueStream().map(id -> id.asText()).toList();
    if (diffIds.size() != platform.layers().size()) {
      throw new IOException("the image's manifest and config list different layers");
    }
  }

  /** Fetches the image's manifests and config; blocks. */
  public static LoadArchive of(ReceivedImage image, Manifest.Platform wanted) throws IOException {
    List<Manifest> manifests = new ArrayList<>(List.of(image.manifest()));
    try {
      while (manifests.getLast().isIndex()) {
        Blob next = manifests.getLast().manifestFor(wanted)
            .orElseThrow(() -> new IOException("the image has no manifest for " + wanted.os() + "/" + wanted.architecture()));
        manifests.add(image.manifest(next));
      }
      return new LoadArchive(image, manifests);
    } catch (IllegalArgumentException unreadable) {
      throw new IOException(unreadable.getMessage(), unreadable);
    }
  }

  /** The digests of the uncompressed layers, from the base up. */
  public List<String> diffIds() {
    return diffIds;
  }

  public String configDigest() {
    return config.digest();
  }

  /**
   * Fetches and verifies the layers that {@link #write} needs; blocks.
   *
   * @param omitted how many layers, from the base up, the Engine has
   */
  public void fetchLayers(int omitted) throws IOException {
    image.fetch(layers(omitted));
  }

  private List<Blob> layers(int omitted) {
    return platform.layers().stream().skip(omitted).distinct().toList();
  }

  /** Writes the archive, and leaves the stream open. The files that list the image come last, so no part of it loads. */
  public void write(int omitted, OutputStream output) throws IOException {
    TarArchiveOutputStream tar = new TarArchiveOutputStream(output);
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
    for (Blob layer : layers(omitted)) {
      add(tar, layer);
    }
    add(tar, config);
    for (Manifest manifest : manifests) {
      add(tar, path(manifest.digest()), manifest.text());
    }
    add(tar, "oci-layout", "{\"imageLayoutVersion\":\"1.0.0\"}");
    add(tar, "index.json", index());
    add(tar, "manifest.json", classicList());
    tar.finish();
  }

  private String index() {
    Manifest top = image.manifest();
    ObjectNode index = JSON.createObjectNode().put("schemaVersion", 2);
    index.putArray("manifests").addObject().put("mediaType", top.mediaType()).put("digest", top.digest()).put("size", top.size());
    return index.toString();
  }

  private String classicList() {
    ArrayNode list = JSON.createArrayNode();
    ArrayNode files = list.addObject().put("Config", path(config.digest())).putArray("Layers");
    platform.layers().forEach(layer -> files.add(path(layer.digest())));
    return list.toString();
  }

  private static String path(String digest) {
    return SavedImage.BLOBS + Blob.hex(digest);
  }

  private void add(TarArchiveOutputStream tar, Blob blob) throws IOException {
    begin(tar, path(blob.digest()), blob.size());
    try (InputStream bytes = image.open(blob, 0)) {
      byte[] buffer = new byte[BUFFER];
      for (int taken = bytes.read(buffer); taken >= 0; taken = bytes.read(buffer)) {
        tar.write(buffer, 0, taken);
      }
    }
    tar.closeArchiveEntry();
  }

  private static void add(TarArchiveOutputStream tar, String name, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    begin(tar, name, bytes.length);
    tar.write(bytes);
    tar.closeArchiveEntry();
  }

  private static void begin(TarArchiveOutputStream tar, String name, long size) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setSize(size);
    entry.setModTime(0);
    tar.putArchiveEntry(entry);
  }
}

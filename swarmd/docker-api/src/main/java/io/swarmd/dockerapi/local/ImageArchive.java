package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.http.BulkInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Rewrites the output of {@code docker save}, so that loading it sets one name and no other. Engines take names from several
 * files of an archive, also through links. So the copy has only numbered regular files, and a manifest that is written here.
 */
final class ImageArchive {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String MANIFEST = "manifest.json";
  /** An image has at most 127 layers, with up to four entries each. */
  private static final int MAX_ENTRIES = 1000;
  private static final int MAX_MANIFEST_BYTES = 256 << 10;
  private static final int MAX_HEADER_BYTES = 4 << 10;
  private static final int BLOCK_BYTES = 512;

  private final Map<String, String> copies = new HashMap<>();
  /** Older Engines link layers with the same content. */
  private final Map<String, String> links = new HashMap<>();
  private byte[] manifest = {};

  private ImageArchive() {}

  /**
   * The manifest comes last, so that an incomplete copy is no image.
   *
   * @throws IllegalArgumentException if it is not the archive of one image
   */
  static void copy(InputStream saved, String name, OutputStream to) throws IOException {
    ImageArchive archive = new ImageArchive();
    TarArchiveOutputStream out = new TarArchiveOutputStream(to);
    out.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
    archive.copyFiles(new HeaderLimit(saved), out);
    byte[] manifest = JSON.writeValueAsBytes(archive.manifestFor(name));
    add(out, MANIFEST, manifest.length, new ByteArrayInputStream(manifest));
    out.finish();
    to.flush();
  }

  private void copyFiles(HeaderLimit saved, TarArchiveOutputStream out) throws IOException {
    TarArchiveInputStream in = new TarArchiveInputStream(saved, BLOCK_BYTES);
    int number = 0;
    for (TarArchiveEntry entry = saved.next(in); entry != null; entry = saved.next(in)) {
      require(++number <= MAX_ENTRIES && !entry.isSparse(), "has a sparse file, or more than " + MAX_ENTRIES + " files");
      if (entry.isSymbolicLink()) {
        links.put(entry.getName(), Path.of(entry.getName()).resolveSibling(entry.getLinkName()).normalize().toString());
      } else if (entry.isLink()) {
        links.put(entry.getName(), entry.getLinkName());
      } else if (entry.getName().equals(MANIFEST)) {
        require(entry.getSize() <= MAX_MANIFEST_BYTES, "has too large a manifest");
        manifest = in.readAllBytes();
      } else if (!entry.isDirectory()) {
        copies.put(entry.getName(), "file" + number);
        add(out, "file" + number, entry.getSize(), in);
      }
    }
  }

  private static void add(TarArchiveOutputStream out, String name, long size, InputStream content) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setSize(size);
    out.putArchiveEntry(entry);
    content.transferTo(out);
    out.closeArchiveEntry();
  }

  private JsonNode manifestFor(String name) throws IOException {
    JsonNode images = JSON.readTree(manifest);
    require(images.isArray() && images.size() == 1, "must have a " + MANIFEST + " with one image");
    ObjectNode image = JSON.createObjectNode().put("Config", copyOf(images.get(0).path("Config").asText()));
    image.putArray("RepoTags").add(name);
    ArrayNode layers = image.putArray("Layers");
    images.get(0).path("Layers").forEach(layer -> layers.add(copyOf(layer.asText())));
    return JSON.createArrayNode().add(image);
  }

  private String copyOf(String file) {
    String copy = copies.get(links.getOrDefault(file, file));
    require(copy != null, "lacks a file that its manifest names");
    return copy;
  }

  private static void require(boolean isValid, String otherwise) {
    if (!isValid) {
      throw new IllegalArgumentException("the archive " + otherwise);
    }
  }

  /** The library reads names and extended headers of any size into memory. */
  private static final class HeaderLimit extends BulkInputStream {

    private final InputStream in;
    private long allowed;

    HeaderLimit(InputStream in) {
      this.in = in;
    }

    TarArchiveEntry next(TarArchiveInputStream tar) throws IOException {
      allowed = MAX_HEADER_BYTES;
      TarArchiveEntry entry = tar.getNextEntry();
      allowed = Long.MAX_VALUE;
      return entry;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = in.read(into, offset, length);
      allowed -= Math.max(0, count);
      require(allowed >= 0, "has too large a header");
      return count;
    }
  }
}

package io.swarmd.swarmd;

import com.google.common.hash.Hashing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** The only image of a {@link SampleEngine}. */
final class SampleImage {

  static final String NAME = "web:1";

  private static final String LAYER = "\0".repeat(1024);
  private static final String CONFIG = """
      {"architecture": "amd64", "os": "linux", "rootfs": {"type": "layers", "diff_ids": ["%s"]}}""".formatted(digest(LAYER));

  static final String ID = digest(CONFIG);
  static final String JSON = """
      {"Id": "%s", "RepoTags": ["%s"], "RepoDigests": [], "Os": "linux", "Architecture": "amd64", "Size": 1024,
       "Created": "2025-01-01T00:00:00Z", "Config": {}, "RootFS": {"Layers": ["%s"]}}""".formatted(ID, NAME, digest(LAYER));

  private SampleImage() {}

  private static String digest(String content) {
    return "sha256:" + Hashing.sha256().hashString(content, StandardCharsets.UTF_8);
  }

  /** As {@code docker save} writes it. */
  static byte[] archive() throws IOException {
    String config = "blobs/" + ID.replace(':', '/');
    String layer = "blobs/" + digest(LAYER).replace(':', '/');
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
      add(tar, layer, LAYER);
      add(tar, config, CONFIG);
      add(tar, "manifest.json", "[{\"Config\": \"%s\", \"Layers\": [\"%s\"]}]".formatted(config, layer));
    }
    return bytes.toByteArray();
  }

  private static void add(TarArchiveOutputStream tar, String name, String content) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setSize(content.length());
    tar.putArchiveEntry(entry);
    tar.write(content.getBytes(StandardCharsets.UTF_8));
    tar.closeArchiveEntry();
  }
}

package io.swarmd.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Remembers the registry names ({@code NAME@DIGEST}) of images received from other nodes. The Engine does not know these names,
 * and would treat the images as locally built. Thread-safe.
 */
public final class RegistryNames {

  private final Path directory;
  private final Map<String, List<String>> byId = new ConcurrentHashMap<>();

  /** @param directory has a file for each image */
  RegistryNames(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        // This charset accepts any bytes, so a damaged name does not stop the node.
        byId.put(Blob.ofHex(file.getFileName().toString()), Files.readAllLines(file, StandardCharsets.ISO_8859_1));
      }
    }
  }

  /** Empty for images that the Engine built or pulled itself. */
  public List<String> of(String id) {
    return byId.getOrDefault(id, List.of());
  }

  public void remember(String id, List<String> names) throws IOException {
    if (!names.isEmpty() && !names.equals(byId.get(id))) {
      RecordFile.replace(directory.resolve(Blob.hex(id)), String.join("\n", names) + "\n");
      byId.put(id, List.copyOf(names));
    }
  }

  void forget(String id) {
    if (byId.remove(id) != null) {
      SavedImages.delete(directory.resolve(Blob.hex(id)));
    }
  }
}

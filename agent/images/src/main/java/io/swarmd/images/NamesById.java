package io.swarmd.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Stores names of images that the Engine does not know them by. Thread-safe. */
public final class NamesById {

  private final Path directory;
  private final Map<String, List<String>> byId = new ConcurrentHashMap<>();

  /** @param directory has a file for each image */
  NamesById(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        // This charset accepts any bytes, so a damaged name does not stop the node.
        byId.put(Blob.ofHex(file.getFileName().toString()), Files.readAllLines(file, StandardCharsets.ISO_8859_1));
      }
    }
  }

  public List<String> of(String id) {
    return byId.getOrDefault(id, List.of());
  }

  Stream<String> ids(String name) {
    return byId.entrySet().stream().filter(image -> image.getValue().contains(name)).map(Map.Entry::getKey);
  }

  /** Keeps the image's earlier names. */
  synchronized void add(String id, Stream<String> names) throws IOException {
    remember(id, Stream.concat(of(id).stream(), names).distinct().toList());
  }

  /** Replaces the image's names, unless there are no new ones. */
  public synchronized void remember(String id, List<String> names) throws IOException {
    if (!names.isEmpty() && !names.equals(byId.get(id))) {
      RecordFile.replace(directory.resolve(Blob.hex(id)), String.join("\n", names) + "\n");
      byId.put(id, List.copyOf(names));
    }
  }

  synchronized void forget(String id) {
    if (byId.remove(id) != null) {
      SavedImages.delete(directory.resolve(Blob.hex(id)));
    }
  }
}

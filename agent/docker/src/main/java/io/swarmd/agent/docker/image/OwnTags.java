package io.swarmd.agent.docker.image;

import io.swarmd.model.image.ImageName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the tags that swarmd has set in the Engine. All others are the user's (docs/reference/dispatch/images.md, 13.5).
 * Thread-safe.
 */
final class OwnTags {

  private final Path file;
  private final Map<String, String> idByTag = new HashMap<>();

  /** @param file has a line with the name and the image id for each tag */
  OwnTags(Path file) throws IOException {
    this.file = file;
    if (Files.exists(file)) {
      // This charset accepts any bytes. A damaged line matches no tag, which then counts as the user's.
      Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream().map(line -> line.split(" ", 2))
          .filter(words -> words.length == 2)
          .forEach(words -> idByTag.put(words[0], words[1]));
    }
  }

  /**
   * Whether swarmd has set the tag. One that the user has moved stays the user's, even if it is moved back later.
   *
   * @param id of the image that has the tag now
   */
  synchronized boolean isOwn(String name, String id) {
    String recorded = idByTag.get(key(name));
    if (recorded != null && !recorded.equals(id)) {
      idByTag.remove(key(name));
      save();
    }
    return id.equals(recorded);
  }

  /** Whether swarmd has set the tag at some time. It may have been moved since. */
  synchronized boolean has(String name) {
    return idByTag.containsKey(key(name));
  }

  synchronized void add(String name, String id) {
    idByTag.put(key(name), id);
    save();
  }

  private static String key(String name) {
    ImageName image = ImageName.of(name);
    return image.host() + "/" + image.path() + ":" + image.tag();
  }

  private void save() {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    try {
      Files.write(next, idByTag.entrySet().stream().map(tag -> tag.getKey() + " " + tag.getValue()).toList());
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}

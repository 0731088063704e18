package io.swarmd.model.data.plan;

import io.swarmd.model.data.SlotVolumes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a volume from {@link SlotVolumes#template}. Once its service is removed, only the name records its target.
 *
 * @param words the target, with a dash for each run of other characters than letters, digits and underscores
 * @param checksum of the target
 */
record GeneratedName(String words, String checksum) {

  private static final Pattern SUFFIX = Pattern.compile("\\.\\d+\\.([\\w-]*)\\.([0-9a-f]{8})");
  private static final List<String> SEPARATORS = List.of("/", "-", ".", "/.", "/_");
  /** Limits the search, to the paths that have a plain slash in all other places. */
  private static final int MAX_OTHER_SEPARATORS = 3;
  private static final int MAX_WORDS = 10;

  /** Empty unless the name was generated for this service. */
  static Optional<GeneratedName> parse(String service, String volume) {
    return Optional.of(volume).filter(name -> name.startsWith(service))
        .map(name -> SUFFIX.matcher(name.substring(service.length()))).filter(Matcher::matches)
        .map(parts -> new GeneratedName(parts.group(1), parts.group(2)));
  }

  boolean isOf(String path) {
    return SlotVolumes.hash(path).equals(checksum);
  }

  /** Finds the path that has these words and this checksum. Empty for very long or unusual paths. */
  Optional<String> target() {
    List<String> parts = List.of(words.split("-", -1));
    return parts.size() > MAX_WORDS ? Optional.empty() : search("", parts, MAX_OTHER_SEPARATORS);
  }

  private Optional<String> search(String prefix, List<String> rest, int othersLeft) {
    if (rest.isEmpty()) {
      return Optional.of(prefix).filter(path -> path.startsWith("/") && isOf(path));
    }
    for (String separator : othersLeft > 0 ? SEPARATORS : List.of("/")) {
      Optional<String> found = search(prefix + separator + rest.getFirst(), rest.subList(1, rest.size()),
          separator.equals("/") ? othersLeft : othersLeft - 1);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }
}

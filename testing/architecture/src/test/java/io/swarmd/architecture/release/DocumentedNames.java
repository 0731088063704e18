package io.swarmd.architecture.release;

import io.swarmd.testtools.DocumentedEndpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that a release's manual gives to programs: commands, flags, labels, metrics, endpoints and the embedding API. A flag
 * or a member starts with the name of its command or class.
 *
 * @param root the top directory of the release's built sources
 */
record DocumentedNames(Path root) {

  private static final String METRICS_PAGE = "docs/operate/metrics.md";

  SortedSet<String> all() throws IOException {
    SortedSet<String> names = new TreeSet<>(CommandPage.names(read("docs/reference/swarmd.md"), ""));
    String index = read("docs/swarmctl/README.md");
    try (Stream<Path> pages = Files.list(root.resolve("docs/swarmctl"))) {
      for (Path page : pages.toList()) {
        names.addAll(CommandPage.names(Files.readString(page), index));
      }
    }
    names.addAll(labels());
    names.addAll(metrics());
    names.addAll(DocumentedEndpoints.of(root));
    names.addAll(EmbeddingApi.names(root));
    return names;
  }

  List<String> labels() throws IOException {
    return find("(?m)^\\| `(swarmd\\.[^`]+)` \\|", read("docs/reference/labels.md")).toList();
  }

  List<String> metrics() throws IOException {
    String page = read(METRICS_PAGE);
    Stream<String> inExample = find("(?m)^# TYPE (\\w+)", page);
    Stream<String> inTable = find("(?m)^\\| (`swarm_[^|]+)", page).flatMap(cell -> find("`(\\w+)`", cell));
    Stream<String> ofContainers = find("(?s)begin with `container_`:(.*?)\n\n", page)
        .flatMap(paragraph -> find("`(\\w+)`", paragraph)).map("container_"::concat);
    return Stream.of(inExample, inTable, ofContainers).flatMap(some -> some).toList();
  }

  private String read(String page) throws IOException {
    return Files.readString(root.resolve(page));
  }

  /** The first group of each match. */
  static Stream<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1));
  }
}

package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every link from the manual to a repository file or heading resolves. */
class LinksTest {

  private static final Path ROOT = Checkout.ROOT;
  private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```|`[^`\n]*`");
  private static final Pattern ADDRESS = Pattern.compile("[a-z]+:.*");

  @Test
  void everyLinkResolves() throws IOException {
    List<String> lost = new ArrayList<>();
    for (Path page : pages()) {
      String text = CODE.matcher(Files.readString(page)).replaceAll("");
      LINK.matcher(text).results().filter(link -> !ADDRESS.matcher(link.group(1)).matches())
          .filter(link -> !resolves(page, link.group(1), link.group(2)))
          .forEach(link -> lost.add(page + ": " + link.group()));
    }
    assertThat(lost).isEmpty();
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> top = Files.list(ROOT); Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
        Stream<Path> scenarios = Files.list(ROOT.resolve("testing/scenarios"))) {
      return Stream.of(top, docs, scenarios, Stream.of(ROOT.resolve("testing/bench/README.md"))).flatMap(files -> files)
          .filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  private static boolean resolves(Path page, String file, String heading) {
    Path target = file.isEmpty() ? page : page.resolveSibling(file);
    return Files.exists(target) && (heading == null || anchors(target).contains(heading));
  }

  /** Generates anchors as GitHub does. */
  private static List<String> anchors(Path page) {
    try (Stream<String> lines = Files.lines(page)) {
      return lines.filter(line -> line.startsWith("#")).map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT)
          .replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-')).toList();
    } catch (IOException unreadable) {
      return List.of();
    }
  }
}

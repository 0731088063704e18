package io.swarmd.architecture.release;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual describes today's product. Only the pages on upgrades compare releases. */
class OneProductTest {

  private static final List<Path> ON_UPGRADES = List.of(Checkout.file("docs/operate/upgrade.md"),
      Checkout.file("docs/internals/store.md"), Checkout.file("docs/internals/migrations.md"));
  private static final String VERSIONS = Stream.concat(Release.released().stream(), Stream.of(Release.CURRENT))
      .map(release -> Pattern.quote(release.toString())).collect(joining("|"));
  private static final Pattern COMPARISON = Pattern.compile("(?i)(?<![\\w.])(" + VERSIONS + ")(?!\\w|\\.\\d)"
      + "|\\b(older|earlier)\\s+(manager|leader|release)s?\\b|\\bexisting\\s+stacks\\b");
  /** Code, quantities, versions of other programs, and rule numbers in tables. */
  private static final Pattern OTHER_NUMBERS = Pattern.compile(String.join("|",
      "(?s:```.*?```)", "`[^`]*`",
      "\\d[\\d.]*+((,|\\s+(to|and|then))*\\s+\\d[\\d.]*+)*\\s*(%|(s|ms|MiB|CPUs?|cores?)\\b)",
      "(CPU \\w+ \\(|ratio is from |ofelia\\s+|restic\\s+)[\\d.]+",
      "(?m:^\\| [\\d.]+ \\|)"));

  private static List<String> comparisons(String page) {
    return COMPARISON.matcher(OTHER_NUMBERS.matcher(page).replaceAll(" ")).results().map(MatchResult::group).toList();
  }

  @Test
  void noOtherPageNamesARelease() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(Checkout.file("README.md"), Checkout.file("SECURITY.md")));
    try (Stream<Path> files = Files.walk(Checkout.file("docs"))) {
      files.filter(file -> file.toString().endsWith(".md") && !ON_UPGRADES.contains(file)).forEach(pages::add);
    }
    List<String> found = new ArrayList<>();
    for (Path page : pages) {
      comparisons(Files.readString(page)).forEach(text -> found.add(Checkout.ROOT.relativize(page) + ": " + text));
    }
    assertThat(found).as("these belong in the changelog or in docs/operate/upgrade.md").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Managers need 0.6.", "`swarmd` 0.4 or later", "nodes before\n0.5 stop", "from 0.6 to 0.7",
      "Older managers refuse it.", "Existing stacks keep it."})
  void comparisonsAreFound(String text) {
    assertThat(comparisons(text)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"after 0.2 to 30\ns", "0.1, 0.3 and then 8 s", "`--reserve-cpu 0.5`", "10.0.0.1", "ofelia 0.4"})
  void otherNumbersAreIgnored(String text) {
    assertThat(comparisons(text)).isEmpty();
  }
}

package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** All citations of docs/reference in code, tests and docs resolve. */
class ReferenceTest {

  private static final Path ROOT = Checkout.ROOT;
  private static final Pattern TAG = Pattern.compile("@Tag\\(\"([a-z-]+)-(\\d+)\"\\)");
  private static final Pattern PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.md\\b");
  private static final Map<Path, String> TEXTS = new TreeMap<>();
  private static Reference reference;

  @BeforeAll
  static void read() throws IOException {
    reference = Reference.read();
    Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
      @Override
      public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
        String name = directory.getFileName().toString();
        return name.equals("target") || name.startsWith(".") && !directory.equals(ROOT)
            ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
      }

      @Override
      public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        if (file.toString().matches(".*\\.(java|proto|md)")) {
          TEXTS.put(file, Files.readString(file));
        }
        return FileVisitResult.CONTINUE;
      }
    });
  }

  @Test
  void everyCitationNamesASectionThatExists() {
    List<String> lost = new ArrayList<>();
    int found = 0;
    for (Map.Entry<Path, String> text : TEXTS.entrySet()) {
      for (Citation citation : Citation.in(text.getValue())) {
        found++;
        if (!reference.hasTopic(citation.topic())
            || !citation.numbers().stream().allMatch(number -> reference.hasSection(citation.topic(), number))) {
          lost.add(text.getKey() + ": " + citation.text());
        }
      }
    }
    assertThat(lost).isEmpty();
    assertThat(found).isGreaterThan(500);
  }

  @Test
  void everyTagOfAScenarioNamesOneThatExists() {
    List<String> lost = new ArrayList<>();
    int found = 0;
    for (Map.Entry<Path, String> text : TEXTS.entrySet()) {
      Matcher tag = TAG.matcher(text.getValue());
      while (tag.find()) {
        found++;
        if (!reference.hasScenario(tag.group(1), tag.group(2))) {
          lost.add(text.getKey() + ": " + tag.group());
        }
      }
    }
    assertThat(lost).isEmpty();
    assertThat(found).isGreaterThan(500);
  }

  @Test
  void everyScenarioIsNamedByATest() {
    Set<String> named = TEXTS.entrySet().stream().filter(text -> text.getKey().toString().endsWith(".java"))
        .flatMap(text -> TAG.matcher(text.getValue()).results())
        .flatMap(tag -> reference.scenariosOf(tag.group(1), tag.group(2))).collect(Collectors.toSet());
    assertThat(reference.allScenarios().filter(scenario -> !named.contains(scenario)).sorted())
        .as("give the tag of each to its test, or take it off its page").isEmpty();
  }

  /** Also in messages that programs print. */
  @Test
  void everyPageThatCodeNamesExists() {
    List<String> lost = new ArrayList<>();
    TEXTS.forEach((file, text) -> PAGE.matcher(text).results().map(MatchResult::group)
        .filter(page -> !Files.exists(ROOT.resolve(page))).forEach(page -> lost.add(file + ": " + page)));
    assertThat(lost).isEmpty();
  }

  /** They belong in testing/scenarios, so that the manual holds rules only. */
  @Test
  void scenariosHaveSeparatePages() {
    assertThat(TEXTS).allSatisfy((file, text) -> {
      if (file.startsWith(ROOT.resolve("docs"))) {
        assertThat(text).doesNotContainPattern("(?m)^\\d+\\. Given ");
      }
    });
  }

  @Test
  void theIndexNamesEveryPage() throws IOException {
    assertThat(Reference.pages()).allSatisfy(page -> assertThat(Reference.index()).contains("(" + page + ")"));
  }
}

package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which long groups a changed path selects, by the patterns of {@code .ci/groups}. */
class GroupSelectionTest {

  private static final int FEW = 4;

  private static final List<String> FILES = new ArrayList<>();
  private static List<Group> groups;
  private static String definitions;

  private record Group(String name, List<Pattern> patterns) {

    boolean matches(String path) {
      return patterns.stream().anyMatch(pattern -> pattern.matcher(path).find());
    }
  }

  @BeforeAll
  static void read() throws IOException {
    addFiles(Checkout.ROOT);
    definitions = Files.readString(Checkout.file(".ci/groups"));
    groups = Stream.of(definitions.split("\n\\[")).skip(1)
        .map(text -> new Group(text.substring(0, text.indexOf(']')), patterns("", text))).toList();
  }

  private static void addFiles(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        String path = Checkout.ROOT.relativize(entry).toString();
        if (!Files.isDirectory(entry)) {
          FILES.add(path);
        } else if (path.contains("/src/") || !List.of("target", ".git").contains(entry.getFileName().toString())) {
          addFiles(entry);
        }
      }
    }
  }

  private static List<Pattern> patterns(String prefix, String text) {
    return Pattern.compile("^" + prefix + "~ (.*)", Pattern.MULTILINE).matcher(text).results()
        .map(found -> Pattern.compile(found.group(1), Pattern.CASE_INSENSITIVE)).toList();
  }

  private static List<String> mainSources() {
    return FILES.stream().filter(path -> path.contains("/src/main/")).toList();
  }

  private static List<String> selectedFor(String... paths) {
    byte[] input = (String.join("\n", paths) + "\n").getBytes(StandardCharsets.UTF_8);
    return Output.of(new ProcessBuilder(Checkout.file(".ci/select-groups").toString()), input).orFail().lines()
        .map(line -> line.split(" ")[0]).toList();
  }

  @Test
  void everyGroupHasAPatternAndEveryPatternMatchesAFile() {
    assertThat(groups).isNotEmpty().allSatisfy(group -> assertThat(group.patterns()).as("the patterns of %s", group.name())
        .isNotEmpty().allMatch(pattern -> FILES.stream().anyMatch(pattern.asPredicate()), "matches a file"));
  }

  @Test
  void everyMainSourceSelectsAGroupOrKnowinglyNone() {
    Group known = new Group("any", patterns("(?:all |none )?", definitions));

    assertThat(mainSources()).isNotEmpty().filteredOn(path -> !known.matches(path))
        .as("without a pattern in .ci/groups").isEmpty();
  }

  @Test
  void mostSourcesSelectFewGroups() {
    Group all = new Group("all", patterns("all ", definitions));
    List<String> sources = mainSources();

    long costly = sources.stream()
        .filter(path -> all.matches(path) || groups.stream().filter(group -> group.matches(path)).count() > FEW).count();

    assertThat(costly).as("sources that select more than %d groups", FEW).isLessThan(sources.size() / 8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"agent/pom.xml", "bin/swarmd.options", "proto/src/main/proto/swarmd/v1/raft.proto",
    "core/model/src/main/java/io/swarmd/model/release/NewField.java", "unknown/src/main/java/New.java"})
  void dependenciesOptionsFormatsAndUnknownPathsSelectAll(String path) {
    assertThat(selectedFor("README.md", path)).isEqualTo(groups.stream().map(Group::name).toList());
  }

  @Test
  void aFixSelectsTheGroupsOfItsFeatureAndOfItsTests() {
    assertThat(selectedFor("core/restic/src/main/java/io/swarmd/restic/Restic.java", "CHANGELOG.md"))
        .containsExactly("volumes", "stack-backups");
    assertThat(selectedFor("agent/docker/src/test/java/io/swarmd/agent/docker/RealRegistryTest.java"))
        .containsExactly("images", "newer-engine");
    assertThat(selectedFor("testing/faults/src/test/java/io/swarmd/faults/UpgradeSoakTest.java"))
        .containsExactly("upgrade-faults");
    assertThat(selectedFor("agent/docker/src/test/java/io/swarmd/agent/docker/LogFramesTest.java")).isEmpty();
    assertThat(selectedFor("testing/guides/src/test/java/io/swarmd/guides/Page.java")).containsExactly("quickstart", "manual");
  }

  @Test
  void aPageSelectsOnlyTheGroupThatTypesIt() {
    assertThat(selectedFor("README.md", "docs/deleted page.md", "docs/reference/volume-backups.md", "docs/web-ui.png")).isEmpty();
    assertThat(selectedFor("docs/services/volume-backups.md")).containsExactly("manual");
    assertThat(selectedFor(FILES.stream().filter(path -> path.endsWith(".md") && !path.contains("/src/")).toArray(String[]::new)))
        .containsExactly("plugins", "servers", "servers-12", "maintenance-12", "disaster", "maintenance", "installed-manual",
            "manual", "newer-engine");
  }
}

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
  private static final String PROTO = "proto/src/main/proto/";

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

  private static List<String> linesFor(String... paths) {
    byte[] input = (String.join("\n", paths) + "\n").getBytes(StandardCharsets.UTF_8);
    return Output.of(new ProcessBuilder(Checkout.file(".ci/select-groups").toString()), input).orFail().lines().toList();
  }

  private static List<String> selectedFor(String... paths) {
    return linesFor(paths).stream().map(line -> line.split(" ")[0]).toList();
  }

  private static Output nightGroups(String day) {
    return Output.of(new ProcessBuilder(Checkout.file(".ci/night-groups").toString(), day));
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
  @ValueSource(strings = {"pom.xml", "swarmd/pom.xml", "proto/pom.xml", "bin/swarmd.options", PROTO + "swarmd/v1/raft.proto",
    PROTO + "docker/swarmkit/v1/objects.proto", PROTO + "swarmd/v1/keyring.proto", "unknown/src/main/java/New.java"})
  void sharedDependenciesOptionsFormatsAndUnknownPathsSelectAll(String path) {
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
  void aModulesPomSelectsTheGroupsOfItsFiles() {
    assertThat(linesFor("core/restic/pom.xml"))
        .containsExactly("volumes core/restic/pom.xml", "stack-backups core/restic/pom.xml");
    assertThat(selectedFor("testing/guides/pom.xml")).containsExactly("quickstart", "manual");
    assertThat(selectedFor("swarmd/packaging/pom.xml")).contains("servers", "arm").doesNotContain("seeds");
  }

  @Test
  void aFeaturesProtoSelectsTheGroupsOfItsUsersAndTheUpgrade() {
    assertThat(selectedFor(PROTO + "swarmd/v1/tunnel.proto")).contains("networks", "kernel", "upgrades")
        .doesNotContain("stack-backups", "logins", "servers");
    assertThat(selectedFor("agent/gossip/src/main/proto/networkdb.proto")).containsExactly("mixed-networks", "upgrades");
  }

  @Test
  void groupsOnDebian12AndTheirTwinsTakeTurnsAtNight() {
    List<String> twins = List.of("servers", "servers-12", "maintenance", "maintenance-12");
    List<String> others = groups.stream().map(Group::name).filter(name -> !twins.contains(name)).toList();

    assertThat(nightGroups("20000").orFail().lines()).contains("interop").containsAll(others).filteredOn(twins::contains)
        .containsExactlyInAnyOrder("servers", "maintenance-12");
    assertThat(nightGroups("20001").orFail().lines()).contains("interop").containsAll(others).filteredOn(twins::contains)
        .containsExactlyInAnyOrder("servers-12", "maintenance");
    assertThat(nightGroups("Monday")).matches(output -> !output.succeeded() && output.text().contains("night-groups [DAY]"));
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

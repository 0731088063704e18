package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.status.NextStep;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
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

/** {@code .ci/run --all} runs every test and every page of the manual, and {@code .ci/run} guards the README's promises. */
class TestGroupsTest {

  private static final String OMITTED = "@(?:[\\w.]+\\.)?Tag\\(\"(?:soak|on-change)\"\\)";
  private static final String REGULAR_MARKER = "<!-- begins with: (bare machines|a swarm|a machine with a Docker Engine) -->";

  private static List<Source> sources;

  private record Source(String module, String name, String text) {

    /** As in {@code .ci/groups}. */
    String id() {
      return module + " " + name;
    }

    boolean matches(String pattern) {
      return Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).find();
    }
  }

  @BeforeAll
  static void readSources() throws IOException {
    sources = new ArrayList<>();
    try (Stream<Path> directories = Files.walk(Checkout.ROOT, 2)) {
      for (Path module : directories.filter(directory -> Files.isDirectory(directory.resolve("src/test/java"))).toList()) {
        for (Path file : files(module.resolve("src/test/java"), ".java")) {
          sources.add(new Source(Checkout.ROOT.relativize(module).toString(), file.getFileName().toString().replace(".java", ""),
              Files.readString(file)));
        }
      }
    }
  }

  /** Such a test causes the problem, and does what the step says. */
  @Test
  void aTestFollowsEachNextStepOfAStatus() {
    assertThat(sources.stream().flatMap(source -> findAll("NextStep\\.([A-Z_0-9]+)", source.text()).stream()).distinct())
        .containsAll(Stream.of(NextStep.values()).map(NextStep::name).toList());
  }

  private static List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  private static List<String> findAll(String pattern, String text) {
    return Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).results().map(found -> found.group(1)).toList();
  }

  private static List<String> classesInGroups(boolean withNewerEngine) throws IOException {
    return Stream.of(Files.readString(Checkout.file(".ci/groups")).replaceAll(" +", " ").split("\n\\["))
        .filter(group -> group.contains("] newer-engine\n") == withNewerEngine)
        .filter(group -> !group.contains("-Dservers.debian=12")) // These repeat other groups on older servers.
        .flatMap(group -> findAll("^([\\w/-]+ \\w+)", group).stream()).toList();
  }

  private static List<String> classesMatching(String pattern) {
    return sources.stream().filter(source -> source.matches(pattern)).map(Source::id).toList();
  }

  @Test
  void everyClassWithOmittedTestsIsInOneGroup() throws IOException {
    List<String> withNewerEngine = classesInGroups(true);
    assertThat(classesInGroups(false)).as("the classes in .ci/groups").isNotEmpty().doesNotHaveDuplicates()
        .isSubsetOf(classesMatching(OMITTED))
        .containsAll(classesMatching(OMITTED).stream().filter(name -> !withNewerEngine.contains(name)).toList());
  }

  @Test
  void testsThatNeedANewerEngineGetIt() throws IOException {
    assertThat(classesInGroups(true)).isSubsetOf(sources.stream().map(Source::id).toList())
        .containsAll(classesMatching("assume\\w+\\([^;]*OTHER_ENGINE"));
  }

  /** Maven runs no other class. The start-up caches are steps of the build. */
  @Test
  void everyClassWithTestsIsNamedLikeOne() {
    assertThat(sources).filteredOn(source -> !source.name().matches("\\w+Test|StartUpCache"))
        .filteredOn(source -> source.matches("^  @(Test|ParameterizedTest|TestFactory|Property)\\b"))
        .filteredOn(source -> !source.matches("^(public )?(abstract class|interface) ")).extracting(Source::id).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "services", "operate", "docker"})
  void everyPageWithCommandsIsRun(String part) throws IOException {
    for (Path page : files(Checkout.file("docs/" + part), ".md")) {
      String text = Files.readString(page);
      List<String> typedBy = findAll("^<!-- typed by: (\\w+) -->", text);
      if (!typedBy.isEmpty()) {
        assertThat(sources.stream().filter(source -> source.text().contains("\"" + Checkout.ROOT.relativize(page) + "\""))
            .map(Source::name)).as("the tests that read %s", page).containsAll(typedBy);
      } else if (!findAll("^ *```(sh|bash|console|\n(\\$|docker|swarmctl|swarmd|systemctl) )", text).isEmpty()) {
        assertThat(text).withFailMessage("%s has commands, but no marker: see CONTRIBUTING.md", page)
            .containsPattern(REGULAR_MARKER + "|<!-- begins with: machines with Docker Engines -->");
      }
    }
  }

  @Test
  void theRegularRunHasTheTestOfEveryPromise() throws IOException {
    String table = Files.readString(Checkout.file("docs/internals/promises.md")).split("\\|", 2)[1];
    String features = Files.readString(Checkout.file("README.md")).split("## Features|## Installation")[1];
    assertThat(findAll("\\(\\.\\./([^)#]+\\.md)", table)).containsAll(findAll("\\(docs/([^)#]+\\.md)", features));

    assertThat(findAll("page `([\\w/-]+)`", table)).isNotEmpty()
        .allSatisfy(page -> assertThat(Checkout.file("docs/" + page + ".md")).content().containsPattern(REGULAR_MARKER));
    assertThat(findAll("`(\\w+Test(\\.\\w+)?)`", table)).isNotEmpty().allMatch(TestGroupsTest::runsRegularly, "runs in .ci/run");
  }

  /** @param test a whole class, or {@code Class.method} */
  private static boolean runsRegularly(String test) {
    String[] names = test.split("\\.");
    Stream<Source> classes = sources.stream().filter(source -> source.name().equals(names[0]));
    if (names.length == 1) {
      return classes.anyMatch(source -> !source.matches(OMITTED));
    }
    String method = "void " + names[1] + "\\(";
    return classes.filter(source -> source.matches(method))
        .anyMatch(source -> !source.matches("^" + OMITTED + "|" + OMITTED + "[^;]*" + method));
  }
}

package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code .ci/run --touched} and the results that it goes by, in a repository with three small groups. */
@Needs("git")
class TouchedGroupsTest {

  private static final String GROUPS = """
      all ~ pom.xml$
      none ~ ^.ci/
      [disks]
      ~ ^disk
      faults DiskTest
      [links]
      ~ ^link
      faults LinkTest -Dlength=1  # a comment
      [keys]
      ~ ^key
      faults KeyTest
      """;

  @TempDir
  private Path repository;
  @TempDir
  private Path cache;

  @BeforeEach
  void createRepository() throws IOException {
    for (String script : List.of(".ci/run", ".ci/common.sh", ".ci/group-results", ".ci/select-groups", ".ci/affected-files",
        "bin/java25.sh")) {
      Files.createDirectories(repository.resolve(script).getParent());
      Files.copy(Checkout.file(script), repository.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
    Files.writeString(repository.resolve(".ci/groups"), GROUPS);
    shell("git init -q; git config user.name Test; git config user.email test@example.com").orFail();
    commit("pom.xml");
    shell("git tag start").orFail();
  }

  private Output shell(String line) {
    ProcessBuilder builder = new ProcessBuilder("bash", "-ec", line).directory(repository.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    builder.environment().put("XDG_CACHE_HOME", cache.toString());
    return Output.of(builder);
  }

  private void commit(String files) {
    shell("for file in " + files + "; do echo >> $file; done; git add -A; git commit -qm Change").orFail();
  }

  private void pass(String group) {
    shell(".ci/group-results passed " + group + " \"$(.ci/group-results commit)\" 42").orFail();
  }

  private List<String> due(String range) {
    return shell(".ci/group-results due " + range).orFail().lines().toList();
  }

  @Test
  void theListNamesTheTouchedGroupsTheirResultsAndPaths() {
    commit("disk.c link.c");
    pass("disks");
    String head = shell("git rev-parse HEAD").orFail().substring(0, 9);

    assertThat(shell(".ci/run --list-touched start").orFail()).matches("""
        GROUP +STATE +LAST PASS +SELECTED BY
        links +due +none +link.c
        disks +passed +%s on [-0-9]{10} in 42 s +disk.c""".formatted(head));
  }

  @Test
  void aGroupIsRepeatedOnlyAfterAChangeThatTouchesIt() {
    commit("disk.c");
    pass("disks");
    assertThat(shell(".ci/run --touched start..HEAD").orFail()).endsWith("No group is due.");
    commit("link.c");
    assertThat(due("start")).containsExactly("links");
    commit("disk.c");
    assertThat(due("start")).containsExactly("links", "disks");
    assertThat(due("HEAD~1..")).containsExactly("disks");
    assertThat(due("")).as("also those that never passed").containsExactly("links", "keys", "disks");
  }

  @Test
  void theStalestGroupRunsFirst() {
    shell("""
        mkdir -p $XDG_CACHE_HOME/swarmd-ci/group-results; commit=$(git rev-parse HEAD); cd $XDG_CACHE_HOME/swarmd-ci/group-results
        echo $commit 1 1000 > disks; echo $commit 1 999 > links; echo damaged > keys""").orFail();
    commit("pom.xml");

    assertThat(due("start")).containsExactly("keys", "links", "disks");
  }

  @Test
  void aFailureMakesAGroupDueAgain() {
    commit("disk.c");
    pass("disks");
    shell(".ci/group-results failed disks $(git rev-parse HEAD)").orFail();

    assertThat(due("start")).containsExactly("disks");
  }

  @Test
  void changedOptionsTouchAGroupButCommentsDoNot() {
    shell("sed -i 's/a comment/another/' .ci/groups; git commit -qam Comment").orFail();
    assertThat(due("start")).isEmpty();
    shell("sed -i s/length=1/length=2/ .ci/groups; git commit -qam Option").orFail();
    assertThat(due("start")).containsExactly("links");
  }

  @ParameterizedTest
  @CsvSource({
    "echo >> disk.c, git checkout -q .",
    "true, echo >> disk.c",
    "true, touch new.c",
    "true, git commit -q --allow-empty -m Later"})
  void nothingIsRecordedIfTheTreeDiffersBeforeOrAfterTheRun(String before, String meanwhile) {
    commit("disk.c");

    assertThat(shell(before + "; commit=$(.ci/group-results commit); " + meanwhile
        + "; .ci/group-results passed disks \"$commit\" 1").orFail()).contains("is not recorded");
    assertThat(due("start")).containsExactly("disks");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    ".ci/run --touched nothing | nothing' is not a commit",
    ".ci/run --touched '' | a range is COMMIT or COMMIT..COMMIT",
    ".ci/run --touched --all | --all' is not a commit",
    ".ci/run --touched start..start | the range must end with HEAD",
    ".ci/run --list-touched start..nothing | nothing is not a commit",
    ".ci/run --list-touched start...HEAD | is not a commit",
    ".ci/run --list-touched start HEAD | .ci/run --touched [RANGE]",
    ".ci/group-results passed ../other HEAD 1 | there is no group ../other",
    ".ci/group-results passed disks HEAD long | is not a number of seconds"})
  void badInputIsNamed(String line, String message) {
    commit("disk.c");

    Output output = shell(line);

    assertThat(output.succeeded()).isFalse();
    assertThat(output.text()).contains(message);
  }
}

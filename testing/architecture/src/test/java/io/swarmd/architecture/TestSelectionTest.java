package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which longer tests {@code .ci/run --changed} runs. */
class TestSelectionTest {

  private static final Set<String> KEYWORDS = Set.of("own", "all", "none", "bare-machine");
  private static final String GROUP_TEST = "raft-store/src/test/java/io/swarmd/raftstore/GroupTest.java";

  private static List<String> selectedFor(String... paths) {
    byte[] input = (String.join("\n", paths) + "\n").getBytes(StandardCharsets.UTF_8);
    return Output.of(new ProcessBuilder(Checkout.file(".ci/select-tests").toString()), input).orFail().lines().toList();
  }

  @Test
  void aPageSelectsOnlyItsOwnCommands() {
    assertThat(selectedFor("README.md", "CONTRIBUTING.md", "docs/deleted page.md")).isEmpty();
    assertThat(selectedFor("docs/services/updates.md", "docs/services/logs.md"))
        .containsExactly("testing/guides -Dtest=GuidesTest -Dguides.page=logs,updates");
  }

  @Test
  void aTestSelectsItselfAndItsHelperSelectsTheModule() {
    assertThat(selectedFor(GROUP_TEST)).containsExactly("raft-store -Dtest=GroupTest");
    assertThat(selectedFor(GROUP_TEST, "raft-store/src/test/java/Helper.java")).containsExactly("raft-store");
  }

  @Test
  void productCodeSelectsItsModuleItsFeatureAndARealCluster() {
    assertThat(selectedFor("agent/images/src/main/java/io/swarmd/images/Blob.java"))
        .containsExactly("testing/interop -Dtest=*Images*Test,RoutesTest", "testing/architecture", "agent/images");
  }

  @Test
  void aModulesPomSelectsWhatItsFilesSelect() {
    assertThat(selectedFor("agent/images/pom.xml"))
        .containsExactly("testing/interop -Dtest=*Images*Test,RoutesTest", "testing/architecture", "agent/images");
  }

  @Test
  void aFeaturesProtoSelectsWhatItsUsersSelect() {
    assertThat(selectedFor("proto/src/main/proto/swarmd/v1/tunnel.proto")).contains("agent/network", "scheduler/allocator")
        .anyMatch(line -> line.contains("PublicAddressesTest")).doesNotContain("swarmd/backups", "raft-store");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pom.xml", "swarmd/pom.xml", "proto/src/main/proto/docker/swarmkit/v1/types.proto", "unknown/file"})
  void sharedAndUnknownPathsSelectEverything(String path) {
    assertThat(selectedFor("README.md", path)).containsExactly("all, because of " + path);
  }

  /** Otherwise a test that is renamed would silently drop out. */
  @Test
  void everyNameInTheMapExists() throws IOException {
    Stream<String> selections = Files.readAllLines(Checkout.file(".ci/test-map")).stream().filter(row -> !row.startsWith("#"))
        .flatMap(row -> Stream.of(row.split(" +")).skip(1)).filter(word -> !KEYWORDS.contains(word)).distinct();
    assertThat(selections).isNotEmpty().allSatisfy(selection -> {
      String[] parts = (selection + ":*Test").split(":");
      Path directory = Checkout.file(parts[0].equals("page") ? "docs" : parts[0] + "/src/test");
      assertThat(directory).isDirectoryRecursivelyContaining("glob:**/" + parts[1] + ".{java,md}");
    });
  }
}

package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The calls and fields of each release are still there, and the manual and the scripts know each release. */
class ReleasesTest {

  private static final Path ROOT = Checkout.ROOT;

  @ParameterizedTest
  @MethodSource(Released.EACH)
  void theManualListsItsVersionWithItsCommit(Release release) {
    assertThat(ROOT.resolve("docs/operate/upgrade.md")).content().contains("| " + release + " | `" + release.commit() + "` |");
    assertThat(ROOT.resolve("CHANGELOG.md")).content().contains("\n## " + release + " - 2");
  }

  @Test
  void scriptsFindExactlyTheCommitsOfTheReleases() throws IOException {
    String source = Files.readString(ROOT.resolve("core/model/src/main/java/io/swarmd/model/release/Release.java"));
    assertThat(all("\"([0-9a-f]{7,40})\"", source)).isEqualTo(Release.released().stream().map(Release::commit).toList());
  }

  private static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1)).toList();
  }
}

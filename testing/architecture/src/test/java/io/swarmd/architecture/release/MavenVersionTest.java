package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Maven's version is the release's, and is defined once. */
class MavenVersionTest {

  private static final String VERSION = Release.CURRENT + ".0-SNAPSHOT";

  @Test
  void buildsAndTheirUsersNameTheCurrentRelease() throws IOException {
    assertThat(all("-Drevision=(.*)", ".mvn/maven.config")).containsExactly(VERSION);
    assertThat(all("(?m)^release=(.*)", "bin/version")).containsExactly(Release.CURRENT.toString());
    assertThat(all("<swarmd.version>(.*)<", "docs/examples/embed/pom.xml")).containsExactly(VERSION);
    assertThat(all("([0-9.]+-SNAPSHOT)", "docs/reference/embed.md")).containsOnly(VERSION);
  }

  @Test
  void noModuleHasAVersionOfItsOwn() throws IOException {
    for (String module : Stream.concat(Stream.of("."), Checkout.modules().stream()).toList()) {
      String pom = module + "/pom.xml";
      assertThat(all("(?m)^ {2,4}<version>(.*)</version>", pom)).as(pom).containsExactly("${revision}");
      assertThat(all("<revision>(.*)</revision>", pom)).as(pom).isEmpty();
      // Other projects can use an installed pom only if it is flattened. A module inherits that plugin.
      assertThat(Checkout.file(pom)).content().containsAnyOf("<parent>", "<goal>flatten</goal>");
    }
  }

  private static List<String> all(String pattern, String file) throws IOException {
    return Pattern.compile(pattern).matcher(Files.readString(Checkout.file(file))).results().map(found -> found.group(1))
        .toList();
  }
}

package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes.Name;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The license notices of the packages. Needs the built programs. */
@Tag("longer")
class ThirdPartyNoticesTest {

  @TempDir
  private Path directory;

  @Test
  void listsTheLibrariesOfBothProgramsWithTheirTexts() throws IOException {
    generate("swarmd/target/swarmd-[0-9]*.jar swarmctl/target/swarmctl-[0-9]*.jar").orFail();

    assertThat(Files.readString(directory.resolve("notices")))
        .containsPattern("Apache-2.0 +org.rocksdb:rocksdbjni:\\d")
        .containsPattern("MIT +org.slf4j:slf4j-nop:\\d")
        .containsPattern("EPL-2.0 +ch.qos.logback:logback-core:\\d")
        .contains("Apache Commons Compress\nCopyright", "The LevelDB Authors", "THE ACCOMPANYING PROGRAM IS PROVIDED")
        .doesNotContain("io.swarmd:", "junit-jupiter", "@JAVA_", "${");
  }

  @Test
  void namesEveryLibraryThatLacksAKnownLicenseOrItsText() throws IOException {
    library("undeclared", "");
    library("unknown", "<license><name>Proprietary</name></license>");
    library("textless", "<license><name>MIT</name></license>");
    jar("program.jar", "undeclared-1.jar unknown-1.jar textless-1.jar");

    Output output = generate("\"$1/program.jar\"");

    assertThat(output.succeeded()).isFalse();
    assertThat(output.text()).contains("[ERROR] example:undeclared:1 has no known license",
        "[ERROR] example:unknown:1 has no known license: its pom declares [Proprietary]",
        "[ERROR] example:textless:1 has no license text");
    assertThat(directory.resolve("notices")).doesNotExist();
  }

  /** {@code mvn package}, unlike {@code install}, copies our poms as they are in the sources. */
  @Test
  void skipsOurOwnModulesWithoutReadingTheirParent() throws IOException {
    jar("model-1.jar", "");
    Files.copy(Checkout.file("core/model/pom.xml"), directory.resolve("model-1.pom"));
    jar("program.jar", "model-1.jar");

    generate("\"$1/program.jar\"").orFail();

    assertThat(directory.resolve("notices")).content().doesNotContain("io.swarmd:");
  }

  private Output generate(String programs) {
    String script = "\"$0/bin/java\" -XX:TieredStopAtLevel=1 swarmd/packaging/ThirdPartyNotices.java . \"$1/notices\" ";
    return Output.of(new ProcessBuilder("sh", "-c", script + programs, System.getProperty("java.home"), directory.toString())
        .directory(Checkout.ROOT.toFile()));
  }

  private void library(String name, String licenses) throws IOException {
    jar(name + "-1.jar", "");
    Files.writeString(directory.resolve(name + "-1.pom"), """
        <project><groupId>example</groupId><artifactId>%s</artifactId><version>1</version><licenses>%s</licenses></project>
        """.formatted(name, licenses));
  }

  private void jar(String name, String classPath) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Name.CLASS_PATH, classPath);
    new JarOutputStream(Files.newOutputStream(directory.resolve(name)), manifest).close();
  }
}

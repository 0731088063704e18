package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that Docker Compose 5.5 accepts, and how it interprets them. */
class SavedFilesTest {

  private static UserFiles withEnvFile(String latin1) {
    return UserFiles.withService("env_file: a.env").file("a.env", latin1.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Test
  void dollarSignsInAPasswordGetAWarning() {
    UserFiles files = UserFiles.withService("environment: {P: \"${P}\"}").file(".env", "A=1\nP=$2b$12$Pg8A.R220\nQ='$Quoted'\n");

    assertThat(files.environment()).containsEntry("P", "$2b$12.R220");
    assertThat(files.warnings()).singleElement().asString().contains(".env:2").endsWith("empty string: Pg8A");
    assertThat(withEnvFile("P=a$Rest\nQ=${OTHER:-}").warnings()).singleElement().asString()
        .contains("a.env:1").endsWith(": Rest");
  }

  @Test
  void emojiIsReadAtAnyPosition() {
    IntStream.concat(IntStream.rangeClosed(1020, 1028), IntStream.rangeClosed(2044, 2052)).forEach(before ->
        assertThat(UserFiles.with("#".repeat(before) + "🐳\nservices: {a: {image: x}}").service().image()).hasValue("x"));
  }

  @Test
  void textOfACommandHasLineFeedsAndTabs() {
    assertThat(UserFiles.withService("command: >-\n  printf \"a\\nb\" c\\td 'e\\nf' \"g\\rh\" \"i\\\\n\"").service()
        .container().command()).hasValue(List.of("printf", "a\nb", "c\td", "e\\nf", "grh", "i\\n"));
  }

  @Test
  void commentsOfEnvFilesMayBeInLatin1() {
    assertThat(withEnvFile("# Größe\nA=1 # größer\nB=\"2\" # ü\n").environment()).containsEntry("A", "1").containsEntry("B", "2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"B=Größe", "B='a # ü'", "Größe=1"})
  void valuesAndNamesMustBeUtf8(String line) {
    assertThat(withEnvFile("# ü\n" + line).error()).contains("a.env:2", "this line is not in UTF-8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.b", "a/b", "a*b", "v1.2.3", ".a"})
  void anchorsMayHavePunctuation(String name) {
    String file = """
        x-a: &%1$s {image: x, command: [ls, "*%1$s"]}
        x-b: &ab {image: y}
        services:
          a:
            <<: *%1$s
        """.formatted(name);

    assertThat(UserFiles.with(file).service().container().command()).hasValue(List.of("ls", "*" + name));
    assertThat(UserFiles.with("services:\n  a: *" + name + "\n").error()).contains("compose.yaml:2", name);
  }

  @Test
  void envFileMayHaveManyComments() {
    assertThat(withEnvFile("# a comment\n".repeat(50_000) + "A=1").environment()).containsEntry("A", "1");
  }
}

package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.compose.file.FileAccess;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Small files that would exhaust memory, stack or time are rejected in one line; large legitimate ones are read. */
class LimitsTest {

  private static final String SERVICE = "services: {a: {image: a}}\n";

  private static String lines(int count, IntFunction<String> line) {
    return IntStream.rangeClosed(1, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
  }

  @Test
  void nesting() {
    assertThat(UserFiles.with("x-a: " + "[".repeat(5000)).error())
        .isEqualTo("compose.yaml:1: lists and maps are nested more than 100 deep here");
    assertThat(UserFiles.with("x-0: &a0 []\n" + lines(200, n -> "x-" + n + ": &a" + n + " [*a" + (n - 1) + "]")).error())
        .endsWith("nested more than 100 deep here");
    assertThat(UserFiles.withService("user: '" + "${A:-".repeat(20_000) + "}".repeat(20_000) + "'").error())
        .endsWith("variables are nested more than 100 deep");
  }

  @Test
  void expansion() {
    String doubling = "A0=x\n" + lines(40, n -> "A" + n + "=${A" + (n - 1) + "}${A" + (n - 1) + "}");
    assertThat(UserFiles.with(SERVICE).file(".env", doubling).error())
        .isEqualTo(".env:24: variables expand to more than 4 MiB");
    String aliases = lines(5, n -> "x-" + n + ": &a" + n + " [" + ("*a" + (n - 1) + ", ").repeat(9) + "]");
    assertThat(UserFiles.with("x-0: &a0 " + "x$$".repeat(33_000) + "\n" + aliases + SERVICE).error())
        .endsWith("aliases, variables and included files expand to more than 64 MiB in this project");
    assertThatThrownBy(() -> FileAccess.local().read(Path.of("/dev/zero"))).hasMessage("it is larger than 16 MiB");
  }

  @Test
  void includes() {
    assertThat(UserFiles.with("include: [{path: [b.yaml, compose.yaml]}]").file("b.yaml", SERVICE).error())
        .endsWith("forms a cycle: compose.yaml includes compose.yaml");
    UserFiles files = UserFiles.with("include: [1.yaml]").file("31.yaml", SERVICE);
    IntStream.rangeClosed(1, 30).forEach(n -> files.file(n + ".yaml", "include: [%d.yaml, %<d.yaml]".formatted(n + 1)));
    assertThat(files.error()).endsWith("is used more than 1000 times in this project");
  }

  @Test
  void manyTabsCommentsAndLinksOfAChain() {
    String tabs = "services:\n" + lines(500, n -> "  s" + n + ":\n    image:\ta\n\t\n    user:\t'a\tb'\t# tabs");
    assertThat(UserFiles.with(tabs).read().services().get("s500").container().user()).contains("a\tb");
    assertThat(UserFiles.with(SERVICE).file(".env", "# comment\n".repeat(50_000)).read().services()).hasSize(1);
    assertThat(UserFiles.with("services:\n  s0: {image: a}\n" + lines(1200, n -> "  s" + n + ": {extends: s" + (n - 1) + "}"))
        .read().services().get("s1200").image()).contains("a");
  }
}

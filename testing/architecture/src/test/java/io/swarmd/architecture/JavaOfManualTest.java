package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java snippets in these pages come from code that tests run. */
class JavaOfManualTest {

  private static final Path ROOT = Checkout.ROOT;
  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  @ParameterizedTest
  @CsvSource({
    "docs/reference/embed.md, docs/examples/embed/src",
    "docs/internals/architecture.md, core/store/src/test/java/io/swarmd/store/control",
  })
  void snippetsAreTested(String page, String tested) throws IOException {
    List<String> shown = JAVA.matcher(Files.readString(ROOT.resolve(page))).results()
        .map(block -> withoutIndentation(block.group(1))).toList();
    assertThat(shown).isNotEmpty();
    try (Stream<Path> files = Files.walk(ROOT.resolve(tested))) {
      List<String> sources = files.filter(Files::isRegularFile).map(JavaOfManualTest::read).toList();
      assertThat(shown).allSatisfy(block -> assertThat(sources).anyMatch(source -> source.contains(block)));
    }
  }

  private static String read(Path file) {
    try {
      return withoutIndentation(Files.readString(file));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String withoutIndentation(String text) {
    return text.lines().map(String::strip).collect(Collectors.joining("\n"));
  }
}

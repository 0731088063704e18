package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The hook that fixes the seeds of properties comes with test-tools. Without it, a module draws new seeds in each run. */
class FixedSeedsTest {

  private static final Pattern PROPERTY = Pattern.compile("^ *@(net\\.jqwik\\.api\\.)?Property\\b", Pattern.MULTILINE);

  @Test
  void everyModuleWithPropertiesDependsOnTestTools() {
    List<Path> modules = Checkout.modules().stream().map(Checkout::file).filter(FixedSeedsTest::hasProperties).toList();
    assertThat(modules).isNotEmpty().allSatisfy(module -> assertThat(
        text(module.resolve("pom.xml")).contains("<artifactId>test-tools</artifactId>"))
        .as("%s has properties, so it needs test-tools as a test dependency", module.getFileName()).isTrue());
  }

  private static boolean hasProperties(Path module) {
    Path tests = module.resolve("src/test/java");
    try (Stream<Path> files = Files.exists(tests) ? Files.walk(tests) : Stream.empty()) {
      return files.anyMatch(file -> file.toString().endsWith(".java") && PROPERTY.matcher(text(file)).find());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}

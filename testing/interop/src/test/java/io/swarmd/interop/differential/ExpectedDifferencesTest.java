package io.swarmd.interop.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpectedDifferencesTest {

  private static List<String> topics(String markdown) {
    return markdown.lines().filter(line -> line.startsWith("| ")).map(line -> line.split("\\|", 3)[1].strip())
        .filter(cell -> !cell.equals("What")).toList();
  }

  @Test
  void theListAgreesWithTheManual() throws IOException {
    String page = Files.readString(Checkout.ROOT.resolve("docs/docker/differences.md"));
    String section = page.substring(page.indexOf("## API responses")).split("\n## ", 2)[0];
    assertThat(ExpectedDifference.all()).extracting(ExpectedDifference::topic).isSubsetOf(topics(page))
        .containsAll(topics(section));
  }
}

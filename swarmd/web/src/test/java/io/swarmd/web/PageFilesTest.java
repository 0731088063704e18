package io.swarmd.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PageFilesTest {

  private static final Path DIRECTORY = Path.of("src/main/resources/io/swarmd/web/page");
  private static final Pattern IMPORT = Pattern.compile("from '(\\..+)'|<(?:link|script).*(?:src|href)=\"([^\"]+)\"");
  /** The XML namespace of SVG looks like a URL, but nothing is loaded from it. */
  private static final String SVG = "http://www.w3.org/2000/svg";
  private static final Pattern EXTERNAL_URL = Pattern.compile("https?:|//[a-z0-9-]+\\.[a-z]|@import(?! \\{)|url\\(");
  private static final Pattern READS_HTML = Pattern.compile("innerHTML|outerHTML|insertAdjacentHTML|document\\.write|eval\\(");

  private static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(DIRECTORY)) {
      return files.filter(Files::isRegularFile).filter(file -> !file.endsWith("files")).toList();
    }
  }

  @Test
  void everyFileIsServed() throws IOException {
    assertThat(Files.readAllLines(DIRECTORY.resolve("files"))).containsExactlyInAnyOrderElementsOf(
        files().stream().map(file -> DIRECTORY.relativize(file).toString()).toList());
  }

  @Test
  void referencedFilesExist() throws IOException {
    for (Path file : files()) {
      IMPORT.matcher(Files.readString(file)).results().map(found -> found.group(1) != null ? found.group(1) : found.group(2))
          .filter(name -> !name.contains("lib/"))
          .forEach(name -> assertThat(file.resolveSibling(name)).as(file.toString()).exists());
    }
  }

  @Test
  void pageLoadsNothingFromOtherSitesAndParsesNoHtml() throws IOException {
    for (Path file : files()) {
      assertThat(Files.readString(file).replace(SVG, "")).as(file.toString())
          .doesNotContainPattern(EXTERNAL_URL).doesNotContainPattern(READS_HTML);
    }
  }
}

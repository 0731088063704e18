package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Programs written with the first release's libraries go on with those of today. */
@ArchTag("longer")
@AnalyzeClasses(packages = "io.swarmd", importOptions = ImportOption.DoNotIncludeTests.class)
class ReleasedClassesTest {

  @ArchTest
  static void everyPublicMemberOfTheFirstReleaseIsThere(JavaClasses classes) throws IOException {
    assertThat(PublicApi.parse(released("classes.txt")).brokenBy(PublicApi.of(classes)))
        .as("keep the old name working beside the new one").isEmpty();
  }

  /** Dashboards and alerts ask for metrics by these names. */
  @ArchTest
  static void everyMetricOfTheFirstReleaseIsMeasured(JavaClasses classes) throws IOException {
    assertThat(new Constants(classes).texts()).containsAll(released("metrics.txt"));
  }

  private static List<String> released(String file) throws IOException {
    try (InputStream text = ReleasedClassesTest.class.getResourceAsStream("/released/" + file)) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }
}

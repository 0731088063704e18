package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Released;
import java.util.Set;
import java.util.stream.Stream;

/** The current classes still provide everything that programs, dashboards and Compose files use of each release. */
@ArchTag("longer")
@AnalyzeClasses(packages = "io.swarmd", importOptions = ImportOption.DoNotIncludeTests.class)
class ReleasedClassesTest {

  @ArchTest
  static void everyStableMemberExists(JavaClasses classes) {
    PublicApi today = PublicApi.of(classes);
    assertThat(Release.released()).allSatisfy(release -> assertThat(
        PublicApi.parse(Released.lines(release, "classes")).brokenBy(today))
        .as("keep the old name working beside the new one").isEmpty());
  }

  /** Dashboards and alerts query metrics by these names. */
  @ArchTest
  static void everyMetricIsMeasured(JavaClasses classes) {
    Set<String> texts = new Constants(classes).texts();
    // The names of some labels of metrics are written without their prefix.
    assertThat(released("metrics").filter(name -> !texts.contains(name)
        && !(name.matches(".*_(id|name)") && texts.stream().anyMatch(text -> text.endsWith("_" + name))))).isEmpty();
  }

  @ArchTest
  static void everyLabelIsRead(JavaClasses classes) {
    Set<String> texts = Set.copyOf(new Constants(classes).texts());
    assertThat(released("labels").filter(name -> !texts.contains(name))).isEmpty();
  }

  private static Stream<String> released(String list) {
    return Release.released().stream().flatMap(release -> Released.lines(release, list).stream());
  }
}

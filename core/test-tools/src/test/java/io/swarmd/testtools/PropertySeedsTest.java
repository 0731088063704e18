package io.swarmd.testtools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

class PropertySeedsTest {

  private static final List<Long> tried = new ArrayList<>();

  @TempDir
  private Path directory;
  private List<Throwable> failures;

  /** Only the tests below run these. */
  static class Sample {
    @Property(tries = 20)
    void twenty(@ForAll long number) {
      tried.add(number);
    }

    @Property
    void usual(@ForAll long number) {
      tried.add(number);
    }

    @Property(shrinking = ShrinkingMode.OFF)
    void failsAtTheTenth(@ForAll long number) {
      tried.add(number);
      assertThat(tried.size()).as("samples so far").isLessThan(10);
    }

    @Example
    void example() {
      tried.add(0L);
    }
  }

  @BeforeEach
  @AfterEach
  void clearOptions() {
    System.clearProperty(PropertySeeds.SEED);
    System.clearProperty(PropertySeeds.FACTOR);
  }

  private List<Long> run(String method) {
    tried.clear();
    failures = EngineTestKit.engine("jqwik").selectors(selectMethod(Sample.class.getName() + "#" + method))
        .configurationParameter("jqwik.database", directory.resolve("failures").toString())
        .configurationParameter("jqwik.reporting.usejunitplatform", "true").execute().testEvents().failed()
        .map(event -> event.getRequiredPayload(TestExecutionResult.class).getThrowable().orElseThrow()).toList();
    return List.copyOf(tried);
  }

  @Test
  void everyRunTriesTheSameSamples() {
    assertThat(run("twenty(long)")).hasSize(20).isEqualTo(run("twenty(long)"));
  }

  @Test
  void anotherSeedGivesOtherSamples() {
    List<Long> usual = run("twenty(long)");
    System.setProperty(PropertySeeds.SEED, "7");
    assertThat(run("twenty(long)")).isNotEqualTo(usual).isEqualTo(run("twenty(long)"));
  }

  @Test
  void theFactorMultipliesTheTriesOfPropertiesOnly() {
    System.setProperty(PropertySeeds.FACTOR, "3");
    assertThat(run("twenty(long)")).hasSize(60);
    assertThat(run("usual(long)")).hasSize(3000);
    assertThat(run("example()")).hasSize(1);
  }

  @Test
  void aFailureDoesNotChangeTheNextRun() {
    assertThat(run("failsAtTheTenth(long)")).hasSize(10).isEqualTo(run("failsAtTheTenth(long)"));
  }

  @Test
  void aFailureSaysHowToRepeatIt() {
    System.setProperty(PropertySeeds.SEED, "7");
    System.setProperty(PropertySeeds.FACTOR, "2");
    run("failsAtTheTenth(long)");
    assertThat(failures).singleElement().extracting(Throwable::getMessage).asString().contains("samples so far")
        .containsPattern("Repeat it: mvn -q test -pl \\S*test-tools ")
        .endsWith("-Dtest='PropertySeedsTest$Sample#failsAtTheTenth' -Dproperty.seed=7 -Dproperty.factor=2");
  }

  @Test
  void rejectsFactorOfZero() {
    System.setProperty(PropertySeeds.FACTOR, "0");
    assertThat(run("twenty(long)")).isEmpty();
    assertThat(failures).singleElement().extracting(Throwable::getMessage)
        .isEqualTo("property.factor must be 1 or more, but is 0");
  }
}

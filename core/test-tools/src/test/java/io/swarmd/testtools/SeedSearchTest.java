package io.swarmd.testtools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each try of the samples below takes one second of the search's clock. */
@Tag("longer")
@net.jqwik.api.Tag("longer")
class SeedSearchTest {

  private static final List<Long> tried = new ArrayList<>();

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  static class Simulated {
    @Test
    @Tag(Seeds.TAG)
    void failsOnce() {
      for (long seed : Seeds.first(3)) {
        tried.add(seed);
        assertThat(seed).as("the rule").isNotEqualTo(507);
      }
    }

    @Test
    void hasNoSeed() {
      throw new AssertionError("the search has nothing to try here");
    }
  }

  static class Holds {
    @Property(tries = 2)
    void always(@ForAll long number) {
      tried.add(number);
    }
  }

  static class Skipped {
    @Test
    @Tag(Seeds.TAG)
    void always() {
      tried.add(0L);
      abort();
    }
  }

  @BeforeEach
  void resetClock() {
    tried.clear();
  }

  private boolean search(Class<?> tests, int minutes) {
    SeedSearch search =
        new SeedSearch(List.of(tests), 500, () -> Duration.ofSeconds(tried.size()).toNanos(), new PrintStream(printed));
    boolean foundNothing = search.run(Duration.ofMinutes(minutes));
    search.report();
    return foundNothing;
  }

  @Test
  void printsFindingAndContinuesUntilDeadline() {
    assertThat(search(Simulated.class, 1)).isFalse();
    assertThat(tried).hasSize(60).doesNotHaveDuplicates().startsWith(500L).endsWith(559L);
    assertThat(printed.toString()).contains("the rule", "-Dtest='SeedSearchTest$Simulated#failsOnce' -Dsimulation.seed=507",
        "Simulated#failsOnce: 60 runs, seeds 500 to 559", "; 1 found");
  }

  @Test
  void aPropertyGetsUpToAHundredTimesItsTries() {
    assertThat(search(Holds.class, 10)).isTrue();
    assertThat(tried).hasSize(2 + 20 + 200);
    assertThat(printed.toString()).contains("1 of 1 properties had 100 times their tries");
  }

  @Test
  void aRunThatWouldEndTooLateDoesNotBegin() {
    assertThat(search(Holds.class, 1)).isTrue();
    assertThat(tried).hasSize(2 + 20);
    assertThat(printed.toString()).contains("Holds#always: [1, 10] times its tries", "0 of 1 properties");
  }

  @Test
  void aSkippedTestDoesNotCountAsPassed() {
    assertThat(search(Skipped.class, 1)).isFalse();
    assertThat(printed.toString()).contains("the test did not run");
  }
}

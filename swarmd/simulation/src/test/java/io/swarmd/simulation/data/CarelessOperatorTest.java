package io.swarmd.simulation.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No sequence of ordinary commands and faults starts a task on other than its latest data, or removes the last good backup. */
class CarelessOperatorTest {
  private static final int MAX_SEEDS_TO_FAIL = 1_000;

  @Test
  @Tag("longer")
  @Tag(Seeds.TAG)
  void noDataIsLost() {
    assertThat(failures(LongStream.of(Seeds.first(40)), Set.of())).isEmpty();
  }

  @Test
  @Tag("soak")
  void manySeeds() {
    long first = Long.getLong("simulation.from", 1_000_000);
    assertThat(failures(LongStream.range(first, first + Integer.getInteger("simulation.seeds", 5_000)), Set.of())).isEmpty();
  }

  @ParameterizedTest
  @Tag("longer")
  @CsvSource({"IDENTITY, starts on empty data", "VERIFICATION, starts on outdated data", "SINGLE_WRITER, has two writers",
      "GENERATED_MOUNTS, new anonymous volume", "NODE_ENDS_RUN, starts on outdated data", "RETENTION_SCOPE, backup is gone",
      "SHRINK_GUARD, backup is gone"})
  void eachProtectionIsNeeded(Protection protection, String loss) {
    long seed = LongStream.range(0, MAX_SEEDS_TO_FAIL)
        .filter(each -> failure(each, Set.of(protection)).filter(text -> text.contains(loss)).isPresent()).findFirst()
        .orElseThrow(() -> new AssertionError("no seed fails without " + protection));

    assertThat(failure(seed, Set.of())).isEmpty();
  }

  private static List<String> failures(LongStream seeds, Set<Protection> disabled) {
    return seeds.mapToObj(seed -> failure(seed, disabled)).flatMap(Optional::stream).toList();
  }

  private static Optional<String> failure(long seed, Set<Protection> disabled) {
    try {
      new CarelessOperator(seed, disabled).run();
      return Optional.empty();
    } catch (AssertionError failure) {
      return Optional.of("seed " + seed + ": " + failure.getMessage());
    }
  }
}

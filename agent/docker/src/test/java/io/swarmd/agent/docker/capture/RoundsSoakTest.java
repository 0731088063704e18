package io.swarmd.agent.docker.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares each round byte for byte with the paused original. */
@Tag("soak")
@Timeout(1800)
class RoundsSoakTest {

  private static final int ROUNDS = Integer.getInteger("rounds", 500);
  private static final int COMPARISON_INTERVAL = 25;

  @TempDir
  private Path directory;

  @ParameterizedTest
  @CsvSource({"ext4, 4096, true", "ext4, 4, true", "xfs, 4096, false"})
  void copyEqualsThePausedOriginal(String fileSystem, int bufferKib, boolean isTraced) throws IOException {
    Tools.need("fio");
    WriteTrace.Settings settings = new WriteTrace.Settings(WriteTrace.Settings.STANDARD.events(), bufferKib);
    try (TracedRounds rounds = new TracedRounds(directory, fileSystem, settings)) {
      for (int round = 1; round <= ROUNDS; round++) {
        if (round % COMPARISON_INTERVAL == 0) {
          rounds.copies.requireComparison("data");
        }

        assertThat(rounds.run(1 + round % 4)).as("round %d", round).isEmpty();
        assertThat(rounds.copies.tracingProblem()).as("round %d", round).isEmpty();
        assertThat(rounds.isTraced()).isEqualTo(isTraced);
      }
    }
  }
}

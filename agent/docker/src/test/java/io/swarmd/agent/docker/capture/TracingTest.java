package io.swarmd.agent.docker.capture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class TracingTest {

  @TempDir
  private Path directory;

  private TracedRounds traced(WriteTrace.Settings settings) throws IOException {
    Assumptions.assumeTrue(System.getProperty("os.arch").equals("amd64"), "only x86-64 is traced");
    TracedRounds rounds = new TracedRounds(directory, "ext4", settings);
    // A file of this size is traced once it has changed.
    for (int count = 0; count < 2; count++) {
      rounds.writer.overwrite();
      assertThat(rounds.runAtRest()).isEmpty();
    }
    return rounds;
  }

  @Test
  void missingEventsDamageTheCopyUntilTheDailyComparison() throws IOException {
    try (TracedRounds rounds = traced(WriteTrace.Settings.STANDARD)) {
      assertThat(rounds.isTraced()).isTrue();
      rounds.hideWrites();
      rounds.writer.overwrite();
      assertThat(rounds.runAtRest()).as("the control").containsExactly("first");

      rounds.copies.requireComparison("data");

      assertThat(rounds.runAtRest()).isEmpty();
      assertThat(rounds.copies.tracingProblem()).startsWith("tracing has missed a change to ").contains("first");
      rounds.writer.overwrite();
      assertThat(rounds.runAtRest()).isEmpty();
      assertThat(rounds.isTraced()).isFalse();
    }
  }

  @Test
  void traceThatFailsItsOwnTestIsNotUsed() throws IOException {
    try (TracedRounds rounds = traced(new WriteTrace.Settings(WriteTrace.SHIFTS, 64))) {
      rounds.writer.overwrite();

      assertThat(rounds.runAtRest()).isEmpty();
      assertThat(rounds.isTraced()).isFalse();
      assertThat(rounds.copies.tracingProblem()).isEmpty();
    }
  }

  @Test
  void lostEventsCostAComparison() throws IOException {
    try (TracedRounds rounds = traced(new WriteTrace.Settings(WriteTrace.Settings.STANDARD.events(), 4))) {
      for (int count = 0; count < 400; count++) {
        rounds.writer.overwrite();
      }

      assertThat(rounds.runAtRest()).isEmpty();
      assertThat(rounds.isTraced()).isTrue();
    }
  }
}

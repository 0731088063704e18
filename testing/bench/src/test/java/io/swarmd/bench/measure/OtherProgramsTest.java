package io.swarmd.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.bench.measure.OtherPrograms.Usage;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("longer")
class OtherProgramsTest {

  private static final long SELF = 1;
  private static final long MANAGER = 2;
  private static final long RESTARTED = 3;

  @Test
  void managerStartedMeanwhileIsExcluded() {
    assertThat(OtherPrograms.ours(Map.of(SELF, 10.0), Map.of(SELF, 11.0, MANAGER, 4.0), Set.of())).isEqualTo(5);
  }

  @Test
  void exitedChildIsCountedOnceThroughParent() {
    double ours = OtherPrograms.ours(
        Map.of(SELF, 10.0, MANAGER, 20.0), Map.of(SELF, 32.0, RESTARTED, 3.0), Set.of(MANAGER));

    assertThat(ours).isEqualTo(5);
  }

  @Test
  void earlierTimeOfAnotherEndedProcessIsNotSubtracted() {
    double ours = OtherPrograms.ours(
        Map.of(SELF, 10.0, MANAGER, 20.0), Map.of(SELF, 11.0, RESTARTED, 3.0), Set.of());

    assertThat(ours).isEqualTo(4);
  }

  @Test
  void longSpansWeighMore() {
    assertThat(new Usage(9, 0).plus(new Usage(1, 2)).cores()).isEqualTo(0.2);
    assertThat(Usage.NONE.cores()).isZero();
  }
}

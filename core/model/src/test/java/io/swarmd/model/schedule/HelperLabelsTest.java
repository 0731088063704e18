package io.swarmd.model.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelperLabelsTest {

  private static Annotations labels(String on, String schedule) {
    return Annotations.newBuilder().putLabels("swarm.cronjob.enable", on).putLabels("swarm.cronjob.skip-running", on)
        .putLabels("swarm.cronjob.schedule", schedule).build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "True", "t", "T", "1"})
  void booleansAreReadAsGoDoes(String on) {
    assertThat(Schedule.of(labels(on, "@daily")).orElseThrow().replaces()).isFalse();
  }

  @Test
  void scheduleHasOneZoneAndMaxLength() {
    assertThat(Schedule.warning(labels("1", "TZ=UTC TZ=UTC @daily")).orElseThrow()).endsWith("more than one time zone");
    assertThat(Schedule.warning(labels("1", "TZ=UTC ".repeat(15_000) + "@daily")).orElseThrow())
        .endsWith("longer than 1000 characters");
  }

  @Test
  void zoneLabelAlsoApplies() {
    Annotations tokyo = labels("true", "0 3 * * *").toBuilder().putLabels(Schedule.ZONE, "Asia/Tokyo").build();
    Instant noon = Instant.parse("2026-03-01T12:00:00Z");

    assertThat(Schedule.validate(tokyo)).isEmpty();
    assertThat(Schedule.of(tokyo).orElseThrow().times().next(noon, noon)).contains(Instant.parse("2026-03-01T18:00:00Z"));
    assertThat(Schedule.validate(tokyo.toBuilder().putLabels(Schedule.ZONE, "Tokio").build()).orElseThrow()).contains("Tokio");
  }
}

package io.swarmd.orchestrator.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.model.time.WireTime;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.orchestrator.schedule.SchedulePlan.LastRun;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaders that have clock skew or take over late. */
class SchedulePlanTest {

  private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

  private Service job = job("0 * * * *");

  private static Service job(String schedule) {
    Service.Builder job = TestObjects.replicatedJob("j", 1, 1).toBuilder();
    job.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.schedule", schedule);
    return job.build();
  }

  /** Reconciles at this time and returns the number of runs so far. */
  private long reconcileAt(Instant now) {
    SchedulePlan plan = SchedulePlan.of(job, LastRun.ENDED, false, now);
    assertThat(SchedulePlan.of(plan.service(), LastRun.ENDED, false, now).service()).as("nothing is left to do")
        .isEqualTo(plan.service());
    job = plan.service();
    return job.getJobStatus().getJobIteration().getIndex();
  }

  private Instant lastExecution() {
    return WireTime.instant(job.getJobStatus().getLastExecution());
  }

  @Test
  @Tag("automation-4")
  void catchesUpOnlyLatestMissedRun() {
    job = job("*/5 * * * *");
    reconcileAt(NOON);
    assertThat(reconcileAt(NOON.plus(Duration.ofMinutes(1004)))).isEqualTo(1);
    assertThat(lastExecution()).isEqualTo(NOON.plus(Duration.ofMinutes(1000)));
  }

  @Test
  @Tag("automation-4")
  void skipsRunThatIsTooLate() {
    job = job("0 13 * * *");
    reconcileAt(NOON);
    assertThat(reconcileAt(NOON.plus(Duration.ofMinutes(121)))).isZero();
    assertThat(reconcileAt(NOON.plus(Duration.ofHours(25)))).isEqualTo(1);
  }

  @Test
  @Tag("automation-5")
  void aClockThatIsSetBackRepeatsNothing() {
    reconcileAt(NOON);
    assertThat(reconcileAt(NOON.plus(Duration.ofHours(1)))).isEqualTo(1);
    assertThat(reconcileAt(NOON.plus(Duration.ofMinutes(55)))).isEqualTo(1);
    assertThat(reconcileAt(NOON.plus(Duration.ofHours(1)))).isEqualTo(1);
    assertThat(reconcileAt(NOON.plus(Duration.ofHours(2)))).isEqualTo(2);
  }

  @Test
  @Tag("automation-6")
  void aClockThatWasAYearAheadStopsNothing() {
    reconcileAt(NOON);
    long runs = reconcileAt(NOON.plus(Duration.ofDays(365)));
    assertThat(runs).isEqualTo(1);
    assertThat(reconcileAt(NOON.plus(Duration.ofMinutes(1)))).isEqualTo(1);
    assertThat(reconcileAt(NOON.plus(Duration.ofHours(1)))).isEqualTo(2);
    assertThat(reconcileAt(NOON.plus(Duration.ofHours(2)))).isEqualTo(3);
  }

  @Test
  void changedScheduleStartsOver() {
    reconcileAt(NOON);
    Service.Builder changed = job.toBuilder();
    changed.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.schedule", "30 * * * *");
    job = changed.build();
    assertThat(reconcileAt(NOON.plus(Duration.ofMinutes(45)))).as("half past was not planned").isZero();
    assertThat(reconcileAt(NOON.plus(Duration.ofMinutes(90)))).isEqualTo(1);
  }
}

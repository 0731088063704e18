package io.swarmd.orchestrator.rollout;

import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.Version;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.update.SpecChange;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A canary and an old task count their requests. Automatic promotion is due after two minutes. */
class RolloutsTest {

  private static final String CANARY = "canary";
  private static final String OLD = "old";

  private final Map<String, Counts> counts = new HashMap<>();
  private final LoopRig rig = new LoopRig(new Rollouts(id -> Optional.ofNullable(counts.get(id))));

  @BeforeEach
  void aCanaryRuns() {
    Service.Builder labelled = replicated("s", 2).toBuilder();
    labelled.getSpecBuilder().getAnnotationsBuilder().putLabels(RolloutPolicy.CANARY, "1").putLabels(RolloutPolicy.FOR, "2m")
        .putLabels(RolloutPolicy.ERRORS, "9090/metrics bad all");
    Service old = labelled.build();
    Service tried = SpecChange.requested(old, withImage(old, "image:2").getSpec(), Version.newBuilder().setIndex(7).build())
        .build();
    rig.given(tried, node("n1"), running(tried, CANARY, 1, "n1"), running(old, OLD, 2, "n1")).start().settle();
  }

  /** Each task that is named gets these requests every 10 s. */
  private void serve(int seconds, Map<String, Counts> each) {
    for (int passed = 0; passed < seconds; passed += 10) {
      each.forEach((id, more) ->
          counts.merge(id, more, (one, other) -> new Counts(one.bad() + other.bad(), one.all() + other.all())));
      rig.pass(Duration.ofSeconds(10));
    }
  }

  private String message() {
    return rig.service("s").getUpdateStatus().getMessage();
  }

  private void assertPromoted() {
    assertThat(rig.service("s").getRollout().hasTrial()).isFalse();
    assertThat(rig.service("s").getSpec().getTask().getContainer().getImage()).isEqualTo("image:2");
  }

  @Test
  @Tag("automation-30")
  void higherErrorRateRollsBackAfter100Requests() {
    counts.put(OLD, new Counts(500_000, 1_000_000));

    serve(40, Map.of(CANARY, new Counts(1, 25), OLD, new Counts(1, 100)));
    assertThat(message()).as("75 requests").startsWith("1 of 2 tasks runs the new version");

    serve(10, Map.of(CANARY, new Counts(1, 25), OLD, new Counts(1, 100)));
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.ROLLBACK_STARTED);
    assertThat(message()).as("what the old task counted before the trial does not count").isEqualTo(
        "update rolled back due to errors in 4.0% of 100 requests to the new version, and in 1.0% of 400 to the other tasks");
    assertThat(rig.service("s").getSpec().getTask().getContainer().getImage()).isEqualTo("image:1");
  }

  @Test
  void onePointMoreThanTheOthersIsStillPromoted() {
    serve(110, Map.of(CANARY, new Counts(7, 100), OLD, new Counts(6, 100)));
    assertThat(message()).isEqualTo("1 of 2 tasks runs the new version");

    serve(20, Map.of(CANARY, new Counts(7, 100), OLD, new Counts(6, 100)));
    assertPromoted();
  }

  @Test
  void missingCountersBlockPromotionAndAreReported() {
    serve(300, Map.of());
    assertThat(message()).endsWith("; not promoted automatically, as tasks of the new version report no error counters");

    serve(300, Map.of(CANARY, new Counts(50, 100)));
    assertThat(message()).endsWith("as the other tasks report no error counters");

    serve(50, Map.of(CANARY, new Counts(0, 1), OLD, new Counts(0, 100)));
    assertThat(message()).endsWith("as it has had fewer than 100 requests");

    serve(10, Map.of(CANARY, new Counts(0, 100)));
    assertPromoted();
  }

  @Test
  void counterResetKeepsCountedErrors() {
    serve(20, Map.of(CANARY, new Counts(10, 60), OLD, new Counts(0, 100)));

    counts.remove(CANARY);
    serve(10, Map.of(CANARY, new Counts(0, 40), OLD, new Counts(0, 100)));

    assertThat(message()).contains("errors in 10.0% of 100 requests");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCanaryThatFailsEndsTheTrial(boolean underNextLeader) {
    rig.report(CANARY, TaskState.FAILED);
    if (underNextLeader) {
      rig.start();
    }
    rig.settle();

    assertThat(message()).contains("failure", CANARY);
  }

  @Test
  void anOldTaskThatFailsDoesNotCountAgainstTheCanary() {
    rig.report(OLD, TaskState.FAILED).settle().pass(Duration.ofSeconds(10));

    assertThat(rig.service("s").getRollout().hasTrial()).isTrue();
    assertThat(rig.service("s").getRollout().getTrial().getFailure()).isEmpty();
  }

  @Test
  void aRequestedPromotionNeedsNoCounters() {
    rig.update(Table.SERVICE, "s", service -> {
      Service.Builder promoted = service.toBuilder();
      promoted.getRolloutBuilder().getTrialBuilder().setPromote(true);
      return promoted.build();
    }).settle();

    assertPromoted();
  }
}

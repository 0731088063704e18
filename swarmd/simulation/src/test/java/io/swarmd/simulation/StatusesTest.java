package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.machine.TaskBehavior;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The statuses of services while the real control loops act on them. */
@Tag("longer")
class StatusesTest extends MonitoredSwarm {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private List<ObjectStatus> watch(String name, int seconds) {
    List<ObjectStatus> seen = new ArrayList<>();
    for (int step = 0; step < seconds * 10; step++) {
      environment.runFor(Duration.ofMillis(100));
      seen.add(status(name));
    }
    return seen;
  }

  private Set<String> states(String name, int seconds) {
    return watch(name, seconds).stream().map(StatusesTest::state).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private static String state(ObjectStatus status) {
    return status.getState() + " " + status.getLevel();
  }

  private static void changeImage(ServiceSpec.Builder spec) {
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:2");
  }

  private void rollBack() {
    Service web = service("web");
    control().updateService(UpdateServiceRequest.newBuilder().setServiceId(web.getId()).setSpec(web.getSpec())
        .setServiceVersion(web.getMeta().getVersion()).setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build(),
        new Answers().then(_ -> { }));
    advance(15);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void healthyServiceIsNeverAProblem(boolean global) {
    create("web", spec -> {
      var _ = global ? spec.getGlobalBuilder() : spec.getReplicatedBuilder().setReplicas(3);
    });
    assertThat(states("web", 10)).containsExactly("Starting PROGRESS", "Running OK");
    update("web", StatusesTest::changeImage);
    assertThat(states("web", 60)).containsExactly("Updating PROGRESS", "Running OK");
    update("web", spec -> spec.getAnnotationsBuilder().putLabels("swarmd.stopped", "true"));
    assertThat(states("web", 10)).containsExactly("Stopped IDLE");
  }

  @Test
  void crashLoopIsSteadyUntilATaskSurvives() {
    setBehavior(CRASHING);
    create("web", _ -> { });
    advance(40);
    List<ObjectStatus> seen = watch("web", 300);
    assertThat(seen).map(ObjectStatus::getRunning).contains(0, 1);
    assertThat(seen.stream().map(StatusesTest::state).distinct()).containsExactly("Crash loop CRITICAL");
    assertThat(seen.stream().map(ObjectStatus::getSince).distinct()).hasSize(1);
    setBehavior(TaskBehavior.CALM);
    assertThat(states("web", 50)).containsExactly("Crash loop CRITICAL", "Running OK");
  }

  @Test
  void badUpdateSuggestsRollbackWhichFixesIt() {
    create("web", _ -> { });
    advance(10);
    setBehavior(CRASHING);
    update("web", StatusesTest::changeImage);
    advance(60);
    assertThat(status("web").getAction()).isEqualTo("rollback");
    setBehavior(TaskBehavior.CALM);
    rollBack();
    assertThat(state(status("web"))).isEqualTo("Running OK");
  }

  @Test
  void canaryAwaitsPromotionAndIsRolledBackManually() {
    create("web", spec -> {
      spec.getReplicatedBuilder().setReplicas(3);
      spec.getAnnotationsBuilder().putLabels(RolloutPolicy.CANARY, "1");
    });
    advance(10);
    update("web", StatusesTest::changeImage);
    assertThat(states("web", 30)).containsExactly("Updating PROGRESS", "Awaiting promotion WARNING");
    rollBack();
    assertThat(status("web").getReason()).isEqualTo("Rolled back manually");
  }

  @Test
  void scheduleIsAProblemOnlyAfterAFailedRun() {
    create("report", spec -> spec.getAnnotationsBuilder().putLabels(Schedule.LABEL, "* * * * *"));
    assertThat(states("report", 130)).containsExactly("Scheduled IDLE", "Starting PROGRESS", "Running OK", "Scheduled OK");
    assertThat(status("report").getLastResult()).isEqualTo("Succeeded");
    assertThat(WireTime.instant(status("report").getNextRun())).isAfter(environment.now());
    setBehavior(new TaskBehavior(SECOND, SECOND, SECOND, 0, 0, 0, 0, 0, SECOND, SECOND, 1));
    advance(60);
    assertThat(state(status("report"))).isEqualTo("Failed WARNING");
    assertThat(status("report").getAction()).isEqualTo("run");
  }

  @Test
  void jobThatUsedUpItsAttemptsHasFailed() {
    setBehavior(new TaskBehavior(SECOND, SECOND, SECOND, 0, 0, 0, 0, 0, SECOND, SECOND, 1));
    create("import", spec -> {
      spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
      spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.ON_FAILURE).setMaxAttempts(2);
    });
    advance(60);
    assertThat(state(status("import"))).isEqualTo("Failed WARNING");
  }

  @Test
  void taskStuckInPreparingSaysSo() {
    setBehavior(new TaskBehavior(Duration.ofDays(9), SECOND, SECOND, 0, 0, 0, 0, 0, SECOND, SECOND, 0));
    create("web", _ -> { });
    assertThat(states("web", 40)).containsExactly("Starting PROGRESS", "Starting CRITICAL");
    assertThat(status("web").getReason()).startsWith("a task is stuck in Preparing on w");
  }

  @Test
  void servicesPendingForOneReasonShareACause() {
    for (int replicas : List.of(1, 2, 3)) {
      create("s" + replicas, spec -> {
        spec.getReplicatedBuilder().setReplicas(replicas);
        spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.a==b");
      });
    }
    advance(5);
    assertThat(statuses().stream().limit(3).map(ObjectStatus::getCause).distinct()).singleElement().isNotEqualTo("");
  }

  @Test
  void lostNodeIsTheRootOfAllThatItBreaks() {
    create("db", spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==w1"));
    create("agent", spec -> {
      spec.getGlobalBuilder();
      spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==w1");
    });
    advance(10);
    cluster.crash(cluster.workers().getFirst(), true);
    advance(60);
    create("app", spec -> spec.getAnnotationsBuilder().putLabels(StartOrder.LABEL, "db:service_healthy"));
    advance(40);
    assertThat(statuses()).filteredOn(status -> status.getCause().equals("node w1")).map(ObjectStatus::getName)
        .containsExactly("w1", "agent", "db", "app");
  }
}

package io.swarmd.orchestrator.reaper;

import static io.swarmd.orchestrator.TestObjects.START;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.replicatedJob;
import static io.swarmd.orchestrator.TestObjects.reported;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.OrchestrationConfig;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.orchestrator.TestObjects;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice of surplus tasks in a slot. */
class TaskHistoryLimitTest {

  static final Service SERVICE = replicated("s", 1);

  static final Cluster KEEPS_NONE = Cluster.newBuilder().setSpec(ClusterSpec.newBuilder()
      .setOrchestration(OrchestrationConfig.newBuilder().setTaskHistoryRetentionLimit(0))).build();

  static Task ended(String id, long secondsAgo) {
    return reported(task(SERVICE, id, 1, "n", TaskState.SHUTDOWN, TaskState.FAILED), TaskState.FAILED,
        START.minusSeconds(secondsAgo));
  }

  @Test
  @Tag("orchestration-78")
  void deletesOldestFirstAndCountsLiveTask() {
    List<Task> slot = List.of(ended("b", 2), ended("c", 1), ended("a", 3), running(SERVICE, "live", 1, "n"));
    assertThat(TaskReaper.surplus(slot, 2, SERVICE)).extracting(Task::getId).containsExactly("a", "b");
    assertThat(TaskReaper.surplus(slot, 4, SERVICE)).isEmpty();
    assertThat(TaskReaper.surplus(slot, 0, SERVICE)).extracting(Task::getId).containsExactly("a", "b", "c");
  }

  @ParameterizedTest
  @Tag("orchestration-79")
  @CsvSource({
    "READY, NEW, false", "READY, PENDING, false", "READY, ASSIGNED, false", "READY, RUNNING, false",
    "RUNNING, NEW, false", "RUNNING, PENDING, false", "RUNNING, ASSIGNED, false", "RUNNING, READY, false",
    "RUNNING, RUNNING, false", "RUNNING, COMPLETE, true", "RUNNING, FAILED, true", "RUNNING, REJECTED, true",
    "RUNNING, ORPHANED, true",
    "SHUTDOWN, NEW, true", "SHUTDOWN, PENDING, true", "SHUTDOWN, ASSIGNED, false", "SHUTDOWN, STARTING, false",
    "SHUTDOWN, RUNNING, false", "SHUTDOWN, COMPLETE, true", "SHUTDOWN, SHUTDOWN, true", "SHUTDOWN, ORPHANED, true",
    "REMOVE, NEW, true", "REMOVE, ASSIGNED, false", "REMOVE, RUNNING, false", "REMOVE, SHUTDOWN, true",
  })
  void selectsDeletableTasks(TaskState desired, TaskState observed, boolean deleted) {
    Task task = task(SERVICE, "t", 1, "n", desired, observed);
    assertThat(TaskReaper.surplus(List.of(task), 0, SERVICE)).hasSize(deleted ? 1 : 0);
  }

  @Test
  @Tag("orchestration-81")
  void aNegativeLimitKeepsEverything() {
    assertThat(TaskReaper.surplus(List.of(ended("a", 1), ended("b", 2)), -1, SERVICE)).isEmpty();
  }

  /** Attempts are counted elsewhere (docs/reference/orchestration/nodes-order-and-schedules.md, 12.1). */
  @Test
  @Tag("orchestration-82")
  void theClustersLimitHoldsHoweverManyAttemptsThereAre() {
    Cluster cluster = Cluster.newBuilder().setSpec(ClusterSpec.newBuilder()
        .setOrchestration(OrchestrationConfig.newBuilder().setTaskHistoryRetentionLimit(2))).build();
    Service counting = TestObjects.withRestart(SERVICE, RestartPolicy.newBuilder().setMaxAttempts(1440));

    assertThat(TaskReaper.limit(Optional.of(cluster), SERVICE)).isEqualTo(2);
    assertThat(TaskReaper.limit(Optional.of(cluster), counting)).isEqualTo(2);
    assertThat(TaskReaper.limit(Optional.empty(), SERVICE)).isEqualTo(5);
  }

  @Test
  void theTaskThatEndsASlotStays() {
    RestartPolicy.Builder any = TestObjects.restart(RestartCondition.ANY, Duration.ZERO);
    assertThat(TaskReaper.limit(Optional.of(KEEPS_NONE), TestObjects.withRestart(SERVICE, any))).isZero();
    assertThat(TaskReaper.limit(Optional.of(KEEPS_NONE), TestObjects.withRestart(SERVICE, any.setMaxAttempts(3)))).isOne();
    assertThat(TaskReaper.limit(Optional.of(KEEPS_NONE),
        TestObjects.withRestart(SERVICE, TestObjects.restart(RestartCondition.ON_FAILURE, Duration.ZERO)))).isOne();
  }

  @Test
  void completedTasksOfJobsStayAndSoDoesTheLastOfEachSlot() {
    Service job = replicatedJob("j", 1, 1);
    Task done = reported(task(job, "done", 0, "n", TaskState.COMPLETE, TaskState.COMPLETE), TaskState.COMPLETE,
        START.minusSeconds(9));
    Task failed = reported(task(job, "failed", 0, "n", TaskState.SHUTDOWN, TaskState.FAILED), TaskState.FAILED, START);
    assertThat(TaskReaper.surplus(List.of(done, failed), 0, SERVICE)).extracting(Task::getId).containsExactly("failed");
    assertThat(TaskReaper.limit(Optional.of(KEEPS_NONE), job)).isEqualTo(1);
    assertThat(TaskReaper.limit(Optional.of(KEEPS_NONE), SERVICE)).isZero();
  }

  @Test
  void keepsTaskNamedInUpdateStatus() {
    Service paused = SERVICE.toBuilder().setUpdateStatus(
        UpdateStatus.newBuilder().setMessage("update paused due to failure of task bad: no such image")).build();
    List<Task> slot = List.of(ended("bad", 9), ended("X1", 2), ended("X2", 1), running(SERVICE, "live", 1, "n"));
    assertThat(TaskReaper.surplus(slot, 2, paused)).extracting(Task::getId).containsExactly("X1", "X2");
    assertThat(TaskReaper.surplus(slot, 1, paused)).extracting(Task::getId).containsExactly("X1", "X2");
    assertThat(TaskReaper.surplus(slot, 2, SERVICE)).extracting(Task::getId).containsExactly("bad", "X1");
  }

  @Test
  void keepsFinalTaskDespiteNewerStoppedTasks() {
    Task last = ended("last", 9);
    Task failed = ended("failed", 2).toBuilder().setGaveWay(true).build();
    assertThat(TaskReaper.surplus(List.of(last, failed), 1, SERVICE)).containsExactly(failed);
    assertThat(TaskReaper.surplus(List.of(last, failed, running(SERVICE, "live", 1, "n")), 2, SERVICE))
        .containsExactly(last);
  }
}

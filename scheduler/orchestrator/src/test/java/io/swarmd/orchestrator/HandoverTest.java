package io.swarmd.orchestrator;

import static io.swarmd.orchestrator.TestObjects.global;
import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeDescription;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Stop-first updates (docs/reference/orchestration/services.md, 10.5) and their monitor period. */
class HandoverTest {

  private final LoopRig rig = new LoopRig(new TaskOrchestrator(new SimulatedEnvironment(1)));

  private void update(Service service) {
    rig.given(service, node("n1"), running(service, "old", 1, "n1")).start().pass(Duration.ofHours(1));
    rig.update(Table.SERVICE, "s", stored -> withImage(stored, "image:2")).settle();
  }

  private void update(Consumer<ServiceSpec.Builder> settings) {
    Service.Builder service = replicated("s", 1).toBuilder();
    service.getSpecBuilder().getTaskBuilder().clearRestart();
    settings.accept(service.getSpecBuilder());
    update(service.build());
  }

  private void update() {
    update(_ -> { });
  }

  private Task next() {
    return rig.wanted("s").stream().filter(task -> !task.getId().equals("old")).findFirst().orElseThrow();
  }

  private LoopRig nextIs(TaskState state) {
    return rig.report(next().getId(), state).settle();
  }

  private UpdateState state() {
    return rig.service("s").getUpdateStatus().getState();
  }

  private void assertDesired(TaskState old, TaskState next) {
    assertThat(List.of(rig.task("old").getDesiredState(), next().getDesiredState())).containsExactly(old, next);
  }

  private void completeHandover() {
    assertDesired(TaskState.RUNNING, TaskState.READY);
    nextIs(TaskState.READY);
    assertDesired(TaskState.SHUTDOWN, TaskState.READY);
    rig.report("old", TaskState.SHUTDOWN).settle();
    assertDesired(TaskState.SHUTDOWN, TaskState.RUNNING);
    nextIs(TaskState.RUNNING);
  }

  @Test
  void oldTaskRunsThroughSlowPull() {
    update();
    nextIs(TaskState.PREPARING).pass(Duration.ofHours(1));

    completeHandover();
  }

  @Test
  void oldTaskRunsUntilARetriedPullSucceeds() {
    update();
    for (int attempt = 0; attempt < 3; attempt++) {
      nextIs(TaskState.REJECTED).pass(Duration.ofSeconds(5));
    }

    assertThat(state()).isEqualTo(UpdateState.PAUSED);
    completeHandover();
  }

  @Test
  void repeatedDeployIgnoresEarlierRejection() {
    update();
    nextIs(TaskState.REJECTED);
    nextIs(TaskState.REJECTED);

    rig.update(Table.SERVICE, "s", service -> withImage(service, "image:2")).settle();

    completeHandover();
    assertThat(state()).isEqualTo(UpdateState.UPDATING);
  }

  @Test
  void rollbackAfterFailedPullKeepsOldTaskAndMonitorsNothing() {
    update(spec -> spec.getUpdateBuilder().setFailureAction(FailureAction.ROLLBACK));

    nextIs(TaskState.REJECTED).pass(Duration.ofMillis(100));

    assertThat(rig.wanted("s")).extracting(Task::getId).containsExactly("old");
    assertThat(state()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
  }

  @Test
  void updateThatIgnoresFailuresEnds() {
    update(spec -> spec.getUpdateBuilder().setFailureAction(FailureAction.CONTINUE));

    nextIs(TaskState.REJECTED);

    assertDesired(TaskState.SHUTDOWN, TaskState.READY);
    assertThat(state()).isEqualTo(UpdateState.COMPLETED);
  }

  @Test
  void newTaskStartsWhileOldOneIsCleanedUp() {
    update();
    nextIs(TaskState.READY);

    rig.update(Table.TASK, "old", task -> task.toBuilder()
        .setStatus(task.getStatus().toBuilder().setMessage(ReasonCode.CLEANING_UP.toString())).build()).settle();

    assertDesired(TaskState.SHUTDOWN, TaskState.RUNNING);
  }

  @Test
  void oldTaskMakesRoom() {
    update();

    rig.update(Table.TASK, next().getId(), task -> task.toBuilder()
        .setStatus(TaskStatus.newBuilder().setState(TaskState.PENDING).setErr("no suitable node")).build()).settle();

    assertDesired(TaskState.SHUTDOWN, TaskState.READY);
  }

  @Test
  void oldTaskStopsIfNewOneIsPendingWithoutReason() {
    update();
    nextIs(TaskState.PENDING).pass(Duration.ofSeconds(9));
    assertDesired(TaskState.RUNNING, TaskState.READY);

    rig.pass(Duration.ofSeconds(1));

    assertDesired(TaskState.SHUTDOWN, TaskState.READY);
  }

  @Test
  void limitPerNodeStopsOldTaskAtOnce() {
    update(spec -> spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1));

    assertDesired(TaskState.SHUTDOWN, TaskState.READY);
  }

  @Test
  void newTaskStartsIfOldOneCrashes() {
    update();

    rig.report("old", TaskState.FAILED).settle();

    assertDesired(TaskState.SHUTDOWN, TaskState.RUNNING);
    assertThat(rig.tasks("s")).hasSize(2);
  }

  @Test
  void newLeaderContinuesAndMonitors() {
    update();
    nextIs(TaskState.PREPARING).start().pass(Duration.ofMinutes(2));
    completeHandover();

    nextIs(TaskState.FAILED);

    assertThat(state()).isEqualTo(UpdateState.PAUSED);
  }

  @Test
  void writerIsAwaitedWithoutTimeoutByEveryLeader() {
    update(spec -> spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, "true"));
    nextIs(TaskState.READY).pass(Duration.ofMinutes(10)).start().pass(Duration.ofMinutes(10));
    assertDesired(TaskState.SHUTDOWN, TaskState.READY);

    rig.report("old", TaskState.SHUTDOWN).settle();

    assertDesired(TaskState.SHUTDOWN, TaskState.RUNNING);
  }

  @Test
  void nodeChangeLeavesOldGlobalTaskRunning() {
    update(global("s"));

    rig.update(Table.NODE, "n1", node -> node.toBuilder().setDescription(NodeDescription.newBuilder().setHostname("a")).build())
        .settle();

    completeHandover();
  }

  @Test
  void newLeaderMonitorsForTheRestOfThePeriod() {
    update(spec -> spec.getUpdateBuilder().setMonitor(WireTime.span(Duration.ofMinutes(10))));
    completeHandover();
    rig.pass(Duration.ofMinutes(8)).start().pass(Duration.ofSeconds(119));
    assertThat(state()).isEqualTo(UpdateState.UPDATING);

    rig.pass(Duration.ofSeconds(1));

    assertThat(state()).isEqualTo(UpdateState.COMPLETED);
  }
}

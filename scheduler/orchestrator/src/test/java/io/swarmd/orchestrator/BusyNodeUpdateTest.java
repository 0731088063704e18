package io.swarmd.orchestrator;

import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reports arrive after the monitor period (docs/reference/orchestration/services.md, 10.3.7). */
class BusyNodeUpdateTest {

  private final LoopRig rig = new LoopRig(new TaskOrchestrator(new SimulatedEnvironment(1)));
  private String taskId;

  /** The first new task has started, and its node has been silent for 30 s. */
  private void givenUpdate(int replicas) {
    Service.Builder service = replicated("s", replicas).toBuilder();
    service.getSpecBuilder().getUpdateBuilder().setParallelism(1).setOrder(UpdateOrder.START_FIRST);
    rig.given(service.build(), node("n1"));
    for (int slot = 1; slot <= replicas; slot++) {
      rig.given(running(service.build(), "old" + slot, slot, "n1"));
    }
    rig.start().pass(Duration.ofHours(1));
    rig.update(Table.SERVICE, "s", stored -> withImage(stored, "image:2")).settle();
    taskId = rig.wanted("s").stream().filter(Task::hasMonitor).findFirst().orElseThrow().getId();
    rig.update(Table.TASK, taskId, task -> task.toBuilder().setNodeId("n1").build());
    report(status -> status.setState(TaskState.RUNNING).setMonitored(true).setTimestamp(onNode(0)));
    rig.pass(Duration.ofSeconds(30));
    assertThat(state()).isEqualTo(UpdateState.UPDATING);
  }

  @ParameterizedTest
  @CsvSource({"3, PAUSED", "20, COMPLETED"})
  void exitTimeDecidesWhetherALateCrashCounts(int exitedAfter, UpdateState expected) {
    givenUpdate(1);
    reportCrash(exitedAfter);
    assertThat(state()).isEqualTo(expected);
  }

  @Test
  void confirmationCompletesTheUpdate() {
    givenUpdate(1);
    report(TaskStatus.Builder::clearMonitored);
    assertThat(state()).isEqualTo(UpdateState.COMPLETED);
  }

  @Test
  void nodeThatNeverConfirmsDoesNotBlockForever() {
    givenUpdate(1);
    rig.pass(Duration.ofMinutes(2));
    assertThat(state()).isEqualTo(UpdateState.COMPLETED);
  }

  @Test
  void earlyCrashOfAReplacementCounts() {
    givenUpdate(2);
    long slot = rig.task(taskId).getSlot();
    reportCrash(20);
    assertThat(state()).isEqualTo(UpdateState.UPDATING);

    taskId = rig.wanted("s").stream().filter(task -> task.getSlot() == slot).findFirst().orElseThrow().getId();
    rig.update(Table.TASK, taskId, task -> task.toBuilder().setNodeId("n1").build());
    report(status -> status.setState(TaskState.FAILED));

    assertThat(state()).isEqualTo(UpdateState.PAUSED);
    assertThat(rig.service("s").getUpdateStatus().getReason().getTaskId()).isEqualTo(taskId);
  }

  private void reportCrash(int exitedAfter) {
    report(status -> status.setState(TaskState.FAILED).clearMonitored().setTimestamp(onNode(30))
        .setContainer(ContainerStatus.newBuilder().setExitedAt(onNode(exitedAfter))));
  }

  private void report(UnaryOperator<TaskStatus.Builder> change) {
    rig.update(Table.TASK, taskId, task -> task.toBuilder().setStatus(change.apply(task.getStatus().toBuilder())).build())
        .pass(Duration.ofSeconds(1));
  }

  /** The node's clock is far from the leader's. */
  private static Timestamp onNode(int second) {
    return Timestamp.newBuilder().setSeconds(1_000L + second).build();
  }

  private UpdateState state() {
    return rig.service("s").getUpdateStatus().getState();
  }
}

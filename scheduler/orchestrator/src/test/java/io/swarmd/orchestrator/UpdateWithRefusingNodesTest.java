package io.swarmd.orchestrator;

import static io.swarmd.orchestrator.TestObjects.global;
import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.task;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates of a global service whose tasks some nodes reject, for example because they do not support its networks. */
class UpdateWithRefusingNodesTest {

  private static final String REJECTING = "n1";

  private final LoopRig rig = new LoopRig(new TaskOrchestrator(new SimulatedEnvironment(1)));

  private static Task rejected(Task task) {
    return task.toBuilder().setStatus(task.getStatus().toBuilder().setState(TaskState.PENDING).setErr("no networks"))
        .build();
  }

  /** Acts as scheduler and agents for each task. */
  private void act(boolean refuses) {
    for (Task task : rig.tasks("s").toList()) {
      boolean atRefusing = refuses && task.getNodeId().equals(REJECTING);
      if (!TaskStates.wanted(task) && !TaskStates.terminal(task)) {
        rig.report(task.getId(), TaskState.SHUTDOWN).settle();
      } else if (TaskStates.unassigned(task) && atRefusing && task.getStatus().getErr().isEmpty()) {
        rig.update(Table.TASK, task.getId(), UpdateWithRefusingNodesTest::rejected).settle();
      } else if (!atRefusing && TaskStates.observed(task) < TaskStates.desired(task)) {
        rig.report(task.getId(), task.getDesiredState()).settle();
      }
    }
  }

  private long updated() {
    return rig.wanted("s").stream().filter(task -> task.getSpec().getContainer().getImage().equals("image:2")).count();
  }

  private void given(UpdateOrder order, UnaryOperator<Task> atRefusing) {
    Service.Builder service = global("s").toBuilder();
    service.getSpecBuilder().setUpdate(UpdateConfig.newBuilder().setParallelism(1).setOrder(order));
    rig.given(service.build(), node(REJECTING), node("n2"), node("n3"));
    rig.given(atRefusing.apply(running(service.build(), "t1", 0, REJECTING)), running(service.build(), "t2", 0, "n2"),
        running(service.build(), "t3", 0, "n3"));
    rig.start().settle();
    rig.update(Table.SERVICE, "s", stored -> withImage(stored, "image:2")).settle();
    for (int rounds = 0; rounds < 20; rounds++) {
      act(true);
      rig.pass(Duration.ofSeconds(1));
    }
  }

  @ParameterizedTest
  @EnumSource(value = UpdateOrder.class, names = {"STOP_FIRST", "START_FIRST"})
  void skipsRejectingNodesThatHadNoTask(UpdateOrder order) {
    given(order, UpdateWithRefusingNodesTest::rejected);
    assertThat(updated()).isEqualTo(3);
    assertThat(rig.wanted("s")).hasSize(3);
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
  }

  /** The new version may require too much of every node, so the update stops at the first. */
  @ParameterizedTest
  @EnumSource(value = UpdateOrder.class, names = {"STOP_FIRST", "START_FIRST"})
  void waitsForRejectingNodesThatHadATask(UpdateOrder order) {
    given(order, UnaryOperator.identity());
    assertThat(updated()).isEqualTo(1);
    assertThat(rig.task("t2").getDesiredState()).isEqualTo(TaskState.RUNNING);
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.UPDATING);
  }

  @ParameterizedTest
  @EnumSource(value = UpdateOrder.class, names = {"STOP_FIRST", "START_FIRST"})
  void anUpdateWhoseTaskIsNeverPlacedFails(UpdateOrder order) {
    given(order, UnaryOperator.identity());
    rig.pass(Duration.ofMinutes(9));
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.UPDATING);

    rig.pass(Duration.ofMinutes(1));

    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.PAUSED);
    assertThat(rig.service("s").getUpdateStatus().getMessage()).endsWith("not started for 10 minutes: no networks");
  }

  private void givenReplicasWhoseFirstNewTaskHasNoNode(UpdateOrder order) {
    Service.Builder service = global("s").toBuilder();
    service.getSpecBuilder().setUpdate(UpdateConfig.newBuilder().setParallelism(1).setOrder(order))
        .getReplicatedBuilder().setReplicas(3);
    rig.given(service.build(), node("n2"));
    for (int slot = 1; slot <= 3; slot++) {
      rig.given(running(service.build(), "t" + slot, slot, "n2"));
    }
    rig.start().settle();
    rig.update(Table.SERVICE, "s", stored -> withImage(stored, "image:2")).settle();
    if (order == UpdateOrder.STOP_FIRST) {
      rig.report("t1", TaskState.SHUTDOWN).settle();
    }
    rig.wanted("s").stream().filter(TaskStates::unassigned)
        .forEach(task -> rig.update(Table.TASK, task.getId(), UpdateWithRefusingNodesTest::rejected).settle());
    rig.pass(Duration.ofSeconds(20));
  }

  @ParameterizedTest
  @EnumSource(value = UpdateOrder.class, names = {"STOP_FIRST", "START_FIRST"})
  void aNewLeaderStopsNoMoreTasksAndFailsTheUpdate(UpdateOrder order) {
    givenReplicasWhoseFirstNewTaskHasNoNode(order);

    rig.start().settle().pass(Duration.ofMinutes(9));

    assertThat(rig.task("t1").getDesiredState())
        .isEqualTo(order == UpdateOrder.START_FIRST ? TaskState.RUNNING : TaskState.SHUTDOWN);
    assertThat(updated()).isEqualTo(1);
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.UPDATING);
    rig.pass(Duration.ofMinutes(1));
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.PAUSED);
  }

  @ParameterizedTest
  @EnumSource(value = UpdateOrder.class, names = {"STOP_FIRST", "START_FIRST"})
  void aNewLeaderCompletesTheUpdateOnceTheTaskRuns(UpdateOrder order) {
    givenReplicasWhoseFirstNewTaskHasNoNode(order);
    rig.start().settle();

    for (int rounds = 0; rounds < 20; rounds++) {
      act(false);
      rig.pass(Duration.ofSeconds(1));
    }

    assertThat(rig.wanted("s")).hasSize(3);
    assertThat(updated()).isEqualTo(3);
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "waiting for volume data: no driver"})
  void slowPreparationFailsUpdateOnlyWithError(String obstacle) {
    given(UpdateOrder.STOP_FIRST, UnaryOperator.identity());
    Task waiting = rig.wanted("s").stream().filter(task -> !task.getStatus().getErr().isEmpty()).findFirst().orElseThrow();
    rig.update(Table.TASK, waiting.getId(), task -> task.toBuilder()
        .setStatus(task.getStatus().toBuilder().setState(TaskState.PREPARING).setErr(obstacle)).build()).settle();

    rig.pass(Duration.ofMinutes(10));

    assertThat(rig.service("s").getUpdateStatus().getState())
        .isEqualTo(obstacle.isEmpty() ? UpdateState.UPDATING : UpdateState.PAUSED);
  }
}

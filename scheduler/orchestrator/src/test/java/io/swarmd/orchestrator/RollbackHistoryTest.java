package io.swarmd.orchestrator;

import static io.swarmd.orchestrator.TestObjects.global;
import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Table;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a rollback the failed task still exists, with its error. */
class RollbackHistoryTest {

  private static final String REASON = "No such image: image:2";

  private final LoopRig rig = new LoopRig(new TaskOrchestrator(new SimulatedEnvironment(1)));

  @ParameterizedTest
  @CsvSource({"false, START_FIRST, ROLLBACK", "true, START_FIRST, ROLLBACK", "false, STOP_FIRST, ROLLBACK",
      "true, STOP_FIRST, ROLLBACK", "false, START_FIRST, PAUSE", "true, START_FIRST, PAUSE", "false, STOP_FIRST, PAUSE",
      "true, STOP_FIRST, PAUSE"})
  void failedTasksStayInTheHistory(boolean everyNode, UpdateOrder order, FailureAction action) {
    given(everyNode, order, action);
    String failed = firstNewTaskIsRejected();
    if (action == FailureAction.PAUSE) {
      rig.update(Table.SERVICE, "s", TestObjects::rolledBack).settle();
    }
    act();

    Task kept = rig.task(failed);
    assertThat(kept.getDesiredState()).isEqualTo(TaskState.SHUTDOWN);
    assertThat(kept.getStatus().getErr()).isEqualTo(REASON);
    Service service = rig.service("s");
    assertThat(service.getUpdateStatus().getState()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
    if (action == FailureAction.ROLLBACK) {
      assertThat(service.getUpdateStatus().getMessage()).contains(failed + ": " + REASON);
    }
    assertThat(rig.wanted("s")).singleElement()
        .satisfies(task -> assertThat(task.getSpec().getContainer().getImage()).isEqualTo("image:1"));
  }

  /** The failed task is history only: the kept task decides whether the slot is filled again. */
  @ParameterizedTest
  @CsvSource({"false", "true"})
  void failedTasksDoNotDecideTheStateOfTheirSlot(boolean everyNode) {
    given(everyNode, UpdateOrder.START_FIRST, FailureAction.ROLLBACK);
    firstNewTaskIsRejected();
    act();
    rig.report("old", TaskState.COMPLETE).settle();
    rig.start().pass(Duration.ofMinutes(1));
    assertThat(rig.wanted("s")).as("it completed, and is not to be restarted").isEmpty();
  }

  private void given(boolean everyNode, UpdateOrder order, FailureAction action) {
    Service.Builder service = TestObjects.withRestart(everyNode ? global("s") : replicated("s", 1),
        TestObjects.restart(RestartCondition.ON_FAILURE, Duration.ofSeconds(5))).toBuilder();
    service.getSpecBuilder().setUpdate(
        UpdateConfig.newBuilder().setParallelism(1).setOrder(order).setFailureAction(action));
    rig.given(service.build(), node("n"), running(service.build(), "old", everyNode ? 0 : 1, "n"));
    rig.start().settle();
    rig.pass(Duration.ofSeconds(1));
    rig.update(Table.SERVICE, "s", stored -> withImage(stored, "image:2")).settle();
  }

  private String firstNewTaskIsRejected() {
    Task made = rig.wanted("s").stream().filter(task -> !task.getId().equals("old")).findFirst().orElseThrow();
    rig.update(Table.TASK, made.getId(), task -> {
      Task.Builder rejected = TestObjects.reported(task, TaskState.REJECTED, rig.now()).toBuilder().setNodeId("n");
      rejected.getStatusBuilder().setErr(REASON);
      return rejected.build();
    }).settle();
    return made.getId();
  }

  /** Acts as the agents: tasks start and stop as desired. */
  private void act() {
    for (int rounds = 0; rounds < 30; rounds++) {
      for (Task task : rig.tasks("s").filter(task -> !TaskStates.terminal(task)).toList()) {
        if (!TaskStates.wanted(task)) {
          rig.report(task.getId(), TaskState.SHUTDOWN);
        } else if (task.getDesiredState() == TaskState.RUNNING && TaskStates.observed(task) < TaskState.RUNNING_VALUE) {
          rig.report(task.getId(), TaskState.RUNNING);
        }
      }
      rig.pass(Duration.ofSeconds(1));
    }
  }
}

package io.swarmd.orchestrator;

import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.updated;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static io.swarmd.orchestrator.TestObjects.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A paused update is resumed (docs/reference/orchestration/services.md, 10.3). */
class RetriedUpdateTest {

  private static final String BROKEN = "image:2";
  private static final int REPLICAS = 5;

  private final LoopRig rig = new LoopRig(new TaskOrchestrator(new SimulatedEnvironment(1)));
  /** The last state that tasks of the broken image reach. */
  private TaskState failsAfter;

  static Stream<Arguments> failures() {
    return Stream.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST).flatMap(order ->
        Stream.of(TaskState.PREPARING, TaskState.STARTING, TaskState.RUNNING).map(state -> Arguments.of(order, state)));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void retriesStopNoMoreOldTasks(UpdateOrder order, TaskState lastState) {
    List<String> old = givenPausedUpdate(order, lastState);

    // The intervals differ, so that retries meet the restarted tasks in each of their states.
    for (int seconds = 20; seconds < 40; seconds++) {
      retry();
      run(seconds);
      assertThat(oldTasks()).isEqualTo(old);
      assertThat(state()).isEqualTo(UpdateState.PAUSED);
    }
  }

  @ParameterizedTest
  @MethodSource("failures")
  void retryCompletesOnceTheCauseIsFixed(UpdateOrder order, TaskState lastState) {
    givenPausedUpdate(order, lastState);
    failsAfter = TaskState.COMPLETE;

    retry();
    run(60);

    assertThat(oldTasks()).isEmpty();
    assertThat(state()).isEqualTo(UpdateState.COMPLETED);
  }

  @Test
  void scalingStopsNoMoreOldTasks() {
    List<String> old = givenPausedUpdate(UpdateOrder.STOP_FIRST, TaskState.RUNNING);

    change(service -> withReplicas(service, REPLICAS + 1));
    run(30);

    assertThat(oldTasks()).isEqualTo(old);
    assertThat(rig.wanted("s")).hasSize(REPLICAS + 1);
  }

  @Test
  void nextLeaderStopsNoMoreOldTasks() {
    List<String> old = givenPausedUpdate(UpdateOrder.STOP_FIRST, TaskState.RUNNING);
    retry();
    assertThat(state()).isEqualTo(UpdateState.UPDATING);

    rig.start().settle();
    run(30);

    assertThat(oldTasks()).isEqualTo(old);
    assertThat(state()).isEqualTo(UpdateState.PAUSED);
  }

  @Test
  void tasksThatHaveRecoveredDoNotDelayRetry() {
    List<String> old = givenPausedUpdate(UpdateOrder.STOP_FIRST, TaskState.RUNNING);
    failsAfter = TaskState.COMPLETE;
    run(30);

    retry();
    run(3);

    assertThat(oldTasks()).hasSizeLessThan(old.size());
  }

  @Test
  void anotherVersionAndRollbackAreNotHeldBack() {
    givenPausedUpdate(UpdateOrder.STOP_FIRST, TaskState.RUNNING);
    change(TestObjects::rolledBack);
    run(60);
    assertThat(state()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);

    change(service -> withImage(service, "image:3"));
    run(60);
    assertThat(state()).isEqualTo(UpdateState.COMPLETED);
  }

  @Test
  void actionContinueReplacesAllTasks() {
    givenPausedUpdate(UpdateOrder.STOP_FIRST, TaskState.RUNNING);

    change(service -> updated(service, service.getSpec().toBuilder()
        .setUpdate(service.getSpec().getUpdate().toBuilder().setFailureAction(FailureAction.CONTINUE))));
    run(60);

    assertThat(oldTasks()).isEmpty();
  }

  /** Returns the old tasks that are left. */
  private List<String> givenPausedUpdate(UpdateOrder order, TaskState lastState) {
    failsAfter = lastState;
    Service.Builder service = replicated("s", REPLICAS).toBuilder();
    service.getSpecBuilder().getUpdateBuilder().setParallelism(1).setOrder(order);
    service.getSpecBuilder().getTaskBuilder().getRestartBuilder().getDelayBuilder().setSeconds(5);
    rig.given(service.build(), node("n1"));
    for (int slot = 1; slot <= REPLICAS; slot++) {
      rig.given(running(service.build(), "old" + slot, slot, "n1"));
    }
    rig.start().pass(Duration.ofHours(1));
    change(stored -> withImage(stored, BROKEN));
    run(30);
    assertThat(state()).isEqualTo(UpdateState.PAUSED);
    assertThat(oldTasks()).isNotEmpty();
    return oldTasks();
  }

  private void retry() {
    change(service -> updated(service, service.getSpec().toBuilder()));
  }

  private void change(UnaryOperator<Service> change) {
    rig.update(Table.SERVICE, "s", change).settle();
  }

  /** Acts as the scheduler and the agent: each task takes one step per second. */
  private void run(int seconds) {
    for (int second = 0; second < seconds; second++) {
      rig.pass(Duration.ofSeconds(1));
      for (Task task : rig.tasks("s").filter(one -> !TaskStates.terminal(one)).toList()) {
        TaskState next = nextState(task);
        if (next != task.getStatus().getState()) {
          rig.update(Table.TASK, task.getId(), stored -> stored.toBuilder().setNodeId("n1").build());
          rig.report(task.getId(), next).settle();
        }
      }
    }
  }

  private TaskState nextState(Task task) {
    TaskState state = task.getStatus().getState();
    if (!TaskStates.wanted(task)) {
      return TaskState.SHUTDOWN;
    }
    if (state == failsAfter && task.getSpec().getContainer().getImage().equals(BROKEN)) {
      return state == TaskState.PREPARING ? TaskState.REJECTED : TaskState.FAILED;
    }
    return switch (state) {
      case PREPARING -> TaskState.READY;
      case READY -> task.getDesiredState() == TaskState.RUNNING ? TaskState.STARTING : state;
      case STARTING, RUNNING -> TaskState.RUNNING;
      default -> TaskState.PREPARING;
    };
  }

  private List<String> oldTasks() {
    return rig.wanted("s").stream().map(Task::getId).filter(id -> id.startsWith("old")).sorted().toList();
  }

  private UpdateState state() {
    return rig.service("s").getUpdateStatus().getState();
  }
}

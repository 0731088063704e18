package io.swarmd.controlapi.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.restart.RestartHistory;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceStatusesTest {

  private static ObjectStatus withWaitingTasks(String... errors) {
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(errors.length);
    List<Task> tasks = IntStream.range(0, errors.length).mapToObj(at -> Task.newBuilder().setSlot(at + 1L)
        .setDesiredState(TaskState.RUNNING).setStatus(TaskStatus.newBuilder().setState(TaskState.PENDING).setErr(errors[at]))
        .build()).toList();
    return ServiceStatuses.of(
        new ServiceStatuses.Input(service.build(), tasks, Optional.empty(), Optional.empty(), NodeFacts.of(List.of())),
        Optional.empty(), new StatusClock(Instant.EPOCH.plus(Duration.ofHours(1))));
  }

  private static List<String> withRoute(ObjectStatus.Builder service, ObjectStatus.Builder route) {
    return StatusList.of(Stream.of(route.setKind("route").setCause("service web"), service.setKind("service"))
            .map(status -> status.setId("id").setServiceId("id").setName("web").setStack("shop").build())).stream()
        .map(status -> status.getKind() + " " + status.getLevel()).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"waits for the backup of volume media", "waits for the restore of volume media"})
  void taskWaitingForVolumeIsNoProblemAndHidesNone(String held) {
    assertThat(withWaitingTasks(held).getLevel()).isEqualTo(Level.PROGRESS);
    assertThat(withWaitingTasks(held, "no suitable node").getReason()).isEqualTo("no suitable node");
  }

  @Test
  void closedPortBreaksServiceAndStack() {
    assertThat(withRoute(StateName.RUNNING.with(Level.OK, ""), StateName.PORT_CLOSED.with(Level.CRITICAL, "")))
        .containsExactly("service CRITICAL", "route CRITICAL", "stack CRITICAL");
  }

  @Test
  void routeOfStoppedServiceIsNoProblem() {
    assertThat(withRoute(StateName.STOPPED.with(Level.IDLE, ""), StatusList.routeWithoutTasks("web")))
        .containsExactly("service IDLE", "route IDLE", "stack IDLE");
  }

  @ParameterizedTest
  @CsvSource({"NONE, false, Completed", "ON_FAILURE, false, Completed", "ANY, true, Completed", "ANY, false, Failed"})
  void exitWithZeroIsCompletionUnlessTheTaskShouldRestart(RestartCondition condition, boolean confirmed, String state) {
    Service.Builder service = Service.newBuilder().setId("seed");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    Task.Builder task = Task.newBuilder().setSlot(1).setDesiredState(TaskState.SHUTDOWN);
    task.getSpecBuilder().getRestartBuilder().setCondition(condition);
    (confirmed ? Completion.CONFIRMED : TaskReason.NONE).writeTo(task.getStatusBuilder().setState(TaskState.COMPLETE));

    assertThat(ServiceStatuses.of(new ServiceStatuses.Input(service.build(), List.of(task.build()), Optional.empty(),
        Optional.empty(), NodeFacts.of(List.of())), Optional.empty(), new StatusClock(Instant.EPOCH.plus(Duration.ofHours(1))))
        .getState()).isEqualTo(state);
    assertThat(RestartHistory.NONE.allowsRestartOf(task.build())).isEqualTo(state.equals("Failed"));
  }

  @ParameterizedTest
  @CsvSource({"m1, Pending, bring node m1 back", "'', Starting, see the details"})
  void whatBlocksTheCurrentTaskComesBeforeTheEndOfTheLast(String blocker, String state, String nextStep) {
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    Task.Builder last = Task.newBuilder().setId("a").setSlot(1).setNodeId("m1").setDesiredState(TaskState.SHUTDOWN);
    last.getStatusBuilder().setState(TaskState.FAILED).setErr("the node was stopped");
    Task.Builder next = Task.newBuilder().setId("b").setSlot(1).setNodeId("m2").setDesiredState(TaskState.RUNNING);
    next.getMetaBuilder().getCreatedAtBuilder().setSeconds(1);
    TaskReason reason = TaskReason.other("no node has the image");
    (blocker.isEmpty() ? reason : reason.blockedByNode(blocker)).writeTo(next.getStatusBuilder().setState(TaskState.PREPARING));

    ObjectStatus status = ServiceStatuses.of(new ServiceStatuses.Input(service.build(), List.of(last.build(), next.build()),
        Optional.empty(), Optional.empty(), new NodeFacts(Map.of("m1", "m1", "m2", "m2"), Set.of("m1"), Set.of(), Map.of())),
        Optional.empty(), new StatusClock(Instant.EPOCH.plus(Duration.ofHours(1))));

    assertThat(status.getState()).isEqualTo(state);
    assertThat(status.getReason()).contains(reason.text());
    assertThat(status.getNextStep()).startsWith(nextStep);
  }
}

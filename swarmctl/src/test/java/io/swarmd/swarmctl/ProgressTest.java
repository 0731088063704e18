package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.ExplainTasksResponse;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.schedule.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Waiting for a service, with one line per change. */
class ProgressTest {

  private final CommandLineFixture line = new CommandLineFixture(new FakeWaiting());
  private final Instant began = line.now;

  /** A fake manager that explains every pending task. */
  private static final class FakeWaiting extends WaitingGrpc.WaitingImplBase {

    @Override
    public void explainTasks(ExplainTasksRequest request, StreamObserver<ExplainTasksResponse> observer) {
      ExplainTasksResponse.Builder response = ExplainTasksResponse.newBuilder();
      request.getTaskIdsList().forEach(id -> response.addTasks(
          WaitingTask.newBuilder().setTaskId(id).setText("insufficient memory on 2 nodes").setHint("free some")));
      observer.onNext(response.build());
      observer.onCompleted();
    }
  }

  @BeforeEach
  void service() {
    Service.Builder service = Service.newBuilder().setId("sid");
    service.getSpecBuilder().getAnnotationsBuilder().setName("web");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("a");
    line.control.services.add(service.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private void task(TaskState state) {
    Task.Builder task = Task.newBuilder().setId("t1").setServiceId("sid").setSlot(1).setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(state);
    line.control.tasks.clear();
    line.control.tasks.add(task.build());
  }

  private Duration waited() {
    return Duration.between(began, line.now);
  }

  @Test
  void serviceConvergesOnceTasksKeepRunning() {
    task(TaskState.RUNNING);
    line.control.onListTasks = () -> {
      if (waited().equals(Duration.ofSeconds(3))) {
        task(TaskState.STARTING);
      } else if (waited().equals(Duration.ofSeconds(4))) {
        task(TaskState.RUNNING);
      }
    };

    line.shows("service", "scale", "web=1", "--detach=false");

    assertThat(waited()).isBetween(Duration.ofSeconds(9), Duration.ofMillis(9_250));
    assertThat(line.err.lines()).containsExactly("overall progress: 1 out of 1 tasks",
        "verify: waiting 5s to verify that tasks are stable", "overall progress: 0 out of 1 tasks",
        "overall progress: 1 out of 1 tasks", "verify: waiting 5s to verify that tasks are stable",
        "verify: service web converged");
  }

  @Test
  void ofAServiceWithAScheduleOnlyARunThatWasAskedForIsAwaited() {
    Service.Builder nightly = line.control.services.getFirst().toBuilder();
    nightly.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.schedule", "@daily");
    nightly.getScheduledRunsBuilder().setSchedule("@daily UTC");
    line.control.services.set(0, nightly.build());
    line.shows("service", "scale", "web=1", "--wait");
    assertThat(waited()).isZero();
    assertThat(line.run("service", "run", "web", "--timeout", "1s")).isEqualTo(255);
    assertThat(line.err).contains("the run has not started");

    Service.Builder begun = EffectiveService.begin(nightly.build(), Schedule.of(nightly.getSpec().getAnnotations()).orElseThrow());
    Task.Builder task = Task.newBuilder().setId("t1").setServiceId("sid").setDesiredState(TaskState.COMPLETE)
        .setJobIteration(begun.getJobStatus().getJobIteration());
    task.getStatusBuilder().setState(TaskState.COMPLETE);
    line.control.onUpdateService = () -> line.control.services.set(0,
        begun.setScheduledRuns(begun.getScheduledRuns().toBuilder().setForced(1)).build());
    line.control.onListTasks = () -> {
      if (waited().equals(Duration.ofSeconds(4))) {
        line.control.tasks.add(task.build());
      }
    };
    line.shows("service", "run", "web", "--wait");
    assertThat(waited()).isGreaterThanOrEqualTo(Duration.ofSeconds(4));
    assertThat(line.err).endsWith("job web complete\n");
  }

  @Test
  void aTaskCountsOnceItsNodeHasConfirmedIt() {
    task(TaskState.RUNNING);
    line.control.onListTasks = () -> line.control.tasks.replaceAll(task ->
        task.toBuilder().setStatus(task.getStatus().toBuilder().setMonitored(waited().toSeconds() < 12)).build());
    line.shows("service", "scale", "web=1", "--wait");
    assertThat(waited().toSeconds()).isEqualTo(12);
  }

  @Test
  void monitorTimeOfTheUpdateIsUsed() {
    task(TaskState.RUNNING);
    Service service = line.control.services.getFirst();
    line.control.services.set(0, service.toBuilder().setSpec(service.getSpec().toBuilder().setUpdate(
        io.swarmd.api.UpdateConfig.newBuilder().setMonitor(com.google.protobuf.Duration.newBuilder().setSeconds(20))))
        .build());
    line.shows("service", "scale", "web=1", "--wait");
    assertThat(waited()).isEqualTo(Duration.ofSeconds(20));
  }

  @Test
  void managersReasonIsShown() {
    task(TaskState.PENDING);

    assertThat(line.run("service", "scale", "web=1", "--timeout", "10s")).isEqualTo(255);

    assertThat(line.err).endsWith("Error: service web did not converge within 10s: overall progress: 0 out of 1 tasks "
        + "(PENDING: insufficient memory on 2 nodes, free some); see 'service ps web'\n");
  }

  @Test
  void exhaustedRestartsEndTheWait() {
    task(TaskState.FAILED);
    line.control.onListTasks = () -> {
      if (waited().equals(Duration.ofSeconds(2))) {
        line.control.tasks.replaceAll(task -> task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
      }
    };

    assertThat(line.run("service", "scale", "web=1", "--wait")).isEqualTo(255);

    assertThat(line.err).endsWith("Error: service web is not converging: a task ended as FAILED, and its restart policy allows "
        + "no more restarts; see 'service ps web'\n");
    assertThat(waited()).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void aTaskThatRunsOnceIsDoneWhenItEnded() {
    task(TaskState.COMPLETE);
    line.control.tasks.replaceAll(task -> task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build());

    line.shows("service", "scale", "web=1", "--wait");
    assertThat(line.err).startsWith("overall progress: 1 out of 1 tasks\n").endsWith("verify: service web converged\n");
  }

  @Test
  void aTaskThatEndsAgainAndAgainEndsTheWait() {
    task(TaskState.COMPLETE);
    Task ended = line.control.tasks.getFirst().toBuilder().setDesiredState(TaskState.SHUTDOWN).build();
    line.control.tasks.addAll(List.of(ended, ended));

    assertThat(line.run("service", "scale", "web=1", "--wait")).isEqualTo(255);
    assertThat(line.err).contains("Error: service web does not stay up: its task ended 3 times without an error and keeps "
        + "restarting; to run it once, disable restarts");
  }

  @Test
  void quietModePrintsOnlyErrors() {
    task(TaskState.PENDING);
    assertThat(line.run("service", "rollback", "web", "--quiet", "--timeout", "10s")).isEqualTo(255);
    assertThat(line.err).startsWith("Error: service web did not converge within 10s").hasLineCount(1);
  }

  @Test
  void waitingSurvivesAChangeOfLeader() {
    Status away = Status.UNAVAILABLE.withDescription("The swarm does not have a leader");
    line.control.absence = () -> waited().toSeconds() < 2 ? away : Status.OK;

    line.shows("service", "create", "--name", "none", "--image", "a", "--replicas", "0", "--wait");

    assertThat(line.err).startsWith("progress is unknown: The swarm does not have a leader\n")
        .endsWith("verify: service none converged\n");
  }

  @Test
  void unreachableManagersEndTheWait() {
    line.control.absence = () -> Status.UNAVAILABLE.withDescription("The swarm does not have a leader");

    assertThat(line.run("service", "create", "--name", "none", "--image", "a", "--wait")).isEqualTo(255);

    assertThat(line.err).endsWith("Error: The swarm does not have a leader\n");
    assertThat(waited()).isBetween(Duration.ofMinutes(1), Duration.ofSeconds(61));
  }
}

package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.model.history.LastGoodVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.record.InternalResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waiting for updates that fail or are rolled back. */
class WaitingForUpdatesTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  /** Creates a service with one running task and the status of its last update. */
  private void service(String image, UpdateState state, String message) {
    Service.Builder service = Service.newBuilder().setId("sid");
    service.getSpecBuilder().getAnnotationsBuilder().setName("web");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image);
    service.getSpecBuilder().getTaskBuilder().getRestartBuilder();
    service.getUpdateStatusBuilder().setState(state).setMessage(message);
    line.control.services.clear();
    line.control.services.add(service.build());
    Task.Builder task = Task.newBuilder().setId("t1").setServiceId("sid").setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(TaskState.RUNNING);
    line.control.tasks.clear();
    line.control.tasks.add(task.build());
  }

  /** Sets how the update has continued at the second request. */
  private void turnsOut(Runnable change) {
    int[] looks = {0};
    line.control.onListTasks = () -> {
      if (++looks[0] == 1) {
        change.run();
      }
    };
  }

  private String failure(String... command) {
    assertThat(line.run(command)).isEqualTo(255);
    assertThat(line.err).doesNotContain("converged");
    return line.err.lines().toList().getLast();
  }

  @Test
  void pausedUpdateEndsTheWait() {
    service("a", UpdateState.UPDATING, "");
    turnsOut(() -> service("b", UpdateState.PAUSED, "update paused due to failure of task t1"));
    assertThat(failure("service", "update", "web", "--image", "b", "--wait")).isEqualTo(
        "Error: service web is not converging: update paused due to failure of task t1; see 'service ps web'");
  }

  @Test
  void errorIncludesTheTasksError() {
    service("a", UpdateState.UPDATING, "");
    turnsOut(() -> {
      service("b", UpdateState.PAUSED, "update paused");
      line.control.tasks.replaceAll(task -> task.toBuilder().setStatus(
          TaskStatus.newBuilder().setState(TaskState.REJECTED).setErr("no such image")).build());
    });
    assertThat(failure("service", "update", "web", "--image", "b", "--wait")).isEqualTo("Error: service web is not "
        + "converging: update paused (REJECTED: no such image); see 'service ps web'");
  }

  @Test
  void pendingReplacementIsNoCauseOfAPause() {
    service("a", UpdateState.UPDATING, "");
    turnsOut(() -> {
      service("b", UpdateState.PAUSED, "update paused");
      line.control.tasks.replaceAll(task -> task.toBuilder().setStatus(
          TaskStatus.newBuilder().setState(TaskState.PENDING)).build());
    });
    assertThat(failure("service", "update", "web", "--image", "b", "--wait")).isEqualTo(
        "Error: service web is not converging: update paused; see 'service ps web'");
  }

  @Test
  void repeatedErrorIsPrintedOnce() {
    service("a", UpdateState.UPDATING, "");
    turnsOut(() -> {
      service("b", UpdateState.PAUSED, "update paused due to failure of task t1: non-zero exit (1)");
      line.control.tasks.replaceAll(task -> task.toBuilder().setStatus(
          TaskStatus.newBuilder().setState(TaskState.FAILED).setErr("task: non-zero exit (1)")).build());
    });
    assertThat(failure("service", "update", "web", "--image", "b", "--wait")).isEqualTo("Error: service web is not "
        + "converging: update paused due to failure of task t1: non-zero exit (1); see 'service ps web'");
  }

  @Test
  void rolledBackUpdateFailsAfterTheRollback() {
    service("a", UpdateState.ROLLBACK_STARTED, "update rolled back due to failure of task t1");
    turnsOut(() -> service("a", UpdateState.ROLLBACK_COMPLETED, "rollback completed"));
    assertThat(failure("service", "update", "web", "--image", "b", "--wait")).isEqualTo(
        "Error: service web was rolled back after its update failed: rollback completed; see 'service ps web'");
    assertThat(line.err).startsWith("overall progress: rolling back update: 1 out of 1 tasks\n");
  }

  /** Stores a history whose versions have these images and results. The last is the current one. */
  private void history(List<String> images, UpdateState... results) {
    ServiceVersions.Builder versions = ServiceVersions.newBuilder();
    for (int at = 0; at < results.length; at++) {
      ServiceVersion.Builder version = at == results.length - 1 ? versions.getPresentBuilder() : versions.addFormerBuilder();
      version.setNumber(at + 1L).getUpdateBuilder().setState(results[at]);
      version.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(images.get(at));
    }
    List<ServiceVersion> all = new ArrayList<>(versions.getFormerList());
    all.add(versions.getPresent());
    LastGoodVersion.choose(all).ifPresent(good -> versions.getPresentBuilder().setLastGood(good.getNumber()));
    line.control.resources.add(
        InternalResources.with(ServiceHistory.EXTENSION.getId(), "sid", "history", versions.build(), Optional.empty()));
  }

  @Test
  void errorNamesTheLastVersionThatDidNotFail() {
    service("b", UpdateState.PAUSED, "");
    history(List.of("old", "a", "b", "b", "c"),
        UpdateState.UNKNOWN, UpdateState.COMPLETED, UpdateState.PAUSED, UpdateState.UNKNOWN, UpdateState.UNKNOWN);
    line.control.onUpdateService = () -> service("c", UpdateState.PAUSED, "update paused");

    assertThat(failure("service", "update", "web", "--image", "c", "--wait"))
        .isEqualTo("To roll back:              swarmctl service rollback --to 2 web");
  }

  /** Each poll finds one more failed task, up to the limit. Then the service's task runs. */
  private void crashes(int times) {
    Task running = line.control.tasks.removeLast();
    line.control.onListTasks = () -> {
      int count = line.control.tasks.size();
      if (count <= times) {
        line.control.tasks.addFirst(count == times ? running : running.toBuilder().setId("failed" + count)
            .setStatus(TaskStatus.newBuilder().setState(TaskState.FAILED).setErr("exit " + count)).build());
      }
    };
  }

  @Test
  void retryOfAFailedUpdateEndsAtItsFirstNewFailure() {
    service("b", UpdateState.UNKNOWN, "");
    history(List.of("a", "b"), UpdateState.UNKNOWN, UpdateState.PAUSED);
    crashes(5);

    assertThat(failure("service", "update", "web", "--image", "b", "--wait")).endsWith("rollback --to 1 web");
    assertThat(line.err).contains("its update has failed before, and a task failed again (exit 1)");
  }

  @Test
  void otherServicesMayFailUntilTheyStart() {
    service("b", UpdateState.UNKNOWN, "");
    history(List.of("a", "b"), UpdateState.UNKNOWN, UpdateState.COMPLETED);
    crashes(5);

    line.shows("service", "update", "web", "--image", "b", "--wait");
    assertThat(line.err).endsWith("verify: service web converged\n").doesNotContain("Warning");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warnsOnceOfAnotherCommandsVersion(boolean quiet) {
    service("b", UpdateState.UPDATING, "");
    turnsOut(() -> {
      service("c", UpdateState.COMPLETED, "");
      Service.Builder newer = line.control.services.getFirst().toBuilder();
      newer.getMetaBuilder().getVersionBuilder().setIndex(9);
      line.control.services.set(0, newer.build());
    });

    line.shows("service", "update", "web", "--image", "b", "--wait", "--quiet=" + quiet);
    assertThat(line.err).containsOnlyOnce("Warning: service web was changed again by another command");
  }

  @Test
  void requestedRollbackSucceeds() {
    service("a", UpdateState.ROLLBACK_COMPLETED, "rollback completed");
    line.shows("service", "update", "web", "--rollback", "--wait");
    assertThat(line.err).endsWith("verify: service web converged\n");
  }

  @Test
  void rollbackThatChangesNothingSucceedsWithAWarning() {
    service("a", UpdateState.ROLLBACK_COMPLETED, "rollback completed");
    line.control.services.replaceAll(service -> service.toBuilder().setPreviousSpec(service.getSpec()).build());
    line.shows("service", "rollback", "web");
    assertThat(line.err).contains("service web is unchanged", "--to");
  }
}

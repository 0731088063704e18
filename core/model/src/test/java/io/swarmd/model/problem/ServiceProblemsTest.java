package io.swarmd.model.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.Problem;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceProblemsTest {

  private static Optional<String> withWaitingTasks(String... errors) {
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(errors.length);
    return ServiceProblems.of(service.build(), Stream.of(errors).map(error -> Task.newBuilder().setDesiredState(TaskState.RUNNING)
        .setStatus(TaskStatus.newBuilder().setState(TaskState.PENDING).setErr(error)).build()).toList(), _ -> false)
        .map(Problem::getText);
  }

  @ParameterizedTest
  @ValueSource(strings = {"waits for the backup of volume media", "waits for the restore of volume media"})
  void taskWaitingForVolumeIsNoProblemAndHidesNone(String held) {
    assertThat(withWaitingTasks(held)).isEmpty();
    assertThat(withWaitingTasks(held, "no suitable node")).contains("1 task pending: no suitable node");
  }
}

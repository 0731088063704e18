package io.swarmd.store.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.store.state.StoreState;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The inputs on which the parts of a manager must agree. */
class RulesTest {

  private static ServiceSpec mounting(Mount.Type type, String source) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("app").addMountsBuilder().setType(type).setSource(source)
        .setTarget("/mnt");
    return spec.build();
  }

  @ParameterizedTest
  @CsvSource({"BIND, /etc/localtime, false", "BIND, /var/run/docker.sock, false", "VOLUME, '', false", "TMPFS, '', false",
      "BIND, /srv/logs, true", "VOLUME, uploads, true"})
  void onlyDataPreventsAnOverlap(Mount.Type type, String source, boolean isData) {
    ServiceSpec spec = mounting(type, source);
    Task task = Task.newBuilder().setSlot(1).setSpec(spec.getTask()).build();

    assertThat(ServiceTraits.hasData(task, StoreState.of())).isEqualTo(isData);
    assertThat(OverlapObstacles.ofSpec(spec, StoreState.of()))
        .isEqualTo(isData ? Optional.of("it writes to its mount /mnt") : Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({"STARTING, RUNNING, SERVING, true, STARTING", "RUNNING, RUNNING, SERVING, true, SERVING",
      "RUNNING, RUNNING, RESTARTING, true, DOWN", "RUNNING, RUNNING, STOPPING, true, DOWN",
      "RUNNING, RUNNING, SERVING, false, LOST", "PENDING, RUNNING, SERVING, false, STARTING",
      "RUNNING, SHUTDOWN, SERVING, true, STOPPING", "REJECTED, RUNNING, SERVING, true, FAILED",
      "COMPLETE, RUNNING, SERVING, false, FINISHED"})
  void verdictOfATask(TaskState observed, TaskState desired, RunningMessage.Phase phase, boolean isNodeUp, TaskVerdict expected) {
    Task.Builder task = Task.newBuilder().setDesiredState(desired);
    new RunningMessage(phase, 0, TaskReason.NONE).writeTo(task.getStatusBuilder()).setState(observed);

    assertThat(TaskVerdict.of(task.build(), isNodeUp)).isEqualTo(expected);
  }
}

package io.swarmd.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.Agent.DiskSpaceFailures;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.DiskLabels;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskSpaceFailuresTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final DiskSpaceFailures space = new DiskSpaceFailures(environment);

  private boolean inspect(TaskState state, String error) {
    return space.inspect(List.of(TaskStatus.newBuilder().setState(state).setErr(error).build()));
  }

  private boolean isFull() {
    NodeDescription.Builder node = NodeDescription.newBuilder();
    space.addTo(node);
    return DiskLabels.full(node.build()).isPresent();
  }

  @Test
  void failedStartMarksDiskFullTemporarily() {
    assertThat(inspect(TaskState.FAILED, "task: non-zero exit (1): dockerexec: unhealthy container: No space left on device"))
        .as("its own volume may be full").isFalse();
    assertThat(isFull()).isFalse();
    assertThat(inspect(TaskState.REJECTED, "write /var/lib/docker/tmp/x: no space left on device")).isTrue();
    assertThat(inspect(TaskState.REJECTED, "No space left on device")).as("that is known").isFalse();
    assertThat(isFull()).isTrue();
    environment.runFor(Duration.ofMinutes(6));
    assertThat(isFull()).isFalse();
  }
}

package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without a timeout, an Engine would wait for a network forever and block the container. */
@Tag("soak")
class StuckNetworkTest extends NetworkedEngine {

  @Test
  @Tag("containers-15")
  void stuckNetworkTimesOutWithoutBlockingOtherTasks() {
    Task.Builder stuck = shell("sleep 60", QUICK_END).addNetworks(overlay("stuck", "10.9.0.7/24"));
    Task.Builder other = shell("sleep 60", QUICK_END).addNetworks(overlay("back", "10.9.0.8/24"));
    node.assign(stuck);
    await().atMost(TIMEOUT).until(() -> node.status(stuck).getState() == TaskState.STARTING);
    node.assign(other);
    node.await(other, TaskState.RUNNING);
    assertThat(node.status(stuck).getState()).isEqualTo(TaskState.STARTING);
    // The Engine waits 30 s to create the endpoint and 30 s to delete it. Then the node checks its runtime.
    await().atMost(Duration.ofMinutes(2)).until(() -> node.status(stuck).getState() == TaskState.FAILED);
    assertThat(node.status(stuck).getErr()).contains("this node's network is not ready after 30 s");
    node.remove(other);
    networks.stuck.complete(null);
    await("what came too late is removed").atMost(TIMEOUT).until(() -> !networks.hasLinks());
  }
}

package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A machine fails and is removed from the swarm while its new tasks are monitored. The update continues without it. */
@Timeout(300)
class UpdateLosesMachineTest {

  private static final int REPLICAS = 4;

  @Test
  void allTasksEndOnTheNewVersion() throws Exception {
    Machine.needPrograms();
    try (MachineSwarm machines = MachineSwarm.builder().managers(1).workers(2).start()) {
      machines.heartbeat("1s");
      Swarmd manager = machines.nodes().getFirst();
      Swarmd dying = machines.nodes().getLast();
      Swarm swarm = manager.swarm();
      String lost = swarm.awaitReady(dying.machine().name()).getId();
      manager.docker("service", "create", "--detach", "--name", "web", "--replicas", Integer.toString(REPLICAS),
          "--restart-delay", "1s", "--update-monitor", "10s", "host", "sleep", "1000").orFail();
      swarm.awaitRunning("web", REPLICAS);

      manager.docker("service", "update", "--detach", "--args", "sleep 2000", "web").orFail();
      await("a new task there").atMost(Swarm.PATIENCE).until(() -> swarm.running("web").stream()
          .anyMatch(task -> task.getNodeId().equals(lost) && isNew(task)));
      MachineSwarm.cutPower(dying);
      machines.awaitDown(dying);
      manager.docker("node", "rm", lost).orFail();

      await("the update ends").atMost(Swarm.PATIENCE).until(() -> status(swarm).getState() != UpdateState.UPDATING);
      assertThat(status(swarm).getState()).as(status(swarm).getMessage()).isEqualTo(UpdateState.COMPLETED);
      assertThat(swarm.awaitRunning("web", REPLICAS)).allMatch(UpdateLosesMachineTest::isNew)
          .noneMatch(task -> task.getNodeId().equals(lost));
    }
  }

  private static UpdateStatus status(Swarm swarm) {
    return swarm.service("web").orElseThrow().getUpdateStatus();
  }

  private static boolean isNew(Task task) {
    return List.copyOf(task.getSpec().getContainer().getArgsList()).contains("2000");
  }
}

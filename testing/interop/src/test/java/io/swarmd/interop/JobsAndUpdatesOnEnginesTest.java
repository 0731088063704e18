package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Output;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Jobs and failing updates on Engines. */
@Timeout(400)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.OURS)
class JobsAndUpdatesOnEnginesTest {

  private final Swarm swarm;

  JobsAndUpdatesOnEnginesTest(MachineSwarm engines) {
    this.swarm = engines.swarm();
  }

  @AfterEach
  void removeServices() {
    swarm.removeAll();
  }

  @Test
  void aJobRunsToItsEndOnceForEachCompletion() {
    swarm.swarmctl().shows("service", "create", "--name", "job", "--image", EngineImage.NAME, "--mode",
        "replicated-job", "--replicas", "4", "--max-concurrent", "2", "--restart-condition", "none", "--args",
        "date", "--wait");
    assertThat(swarm.tasks("job")).hasSize(4).extracting(task -> task.getStatus().getState())
        .containsOnly(TaskState.COMPLETE);
    assertThat(swarm.swarmctl().shows("service", "ls")).contains("job");
  }

  private void create(String name) {
    swarm.swarmctl().shows("service", "create", "--name", name, "--image", EngineImage.NAME, "--replicas", "2",
        "--args", "sh,-c," + Services.WAITING, "--restart-condition", "none");
    swarm.awaitRunning(name, 2);
  }

  /** Updates the service to a version that cannot start. One that runs first could fail later than the next task is replaced. */
  private Output fail(String name, String reaction) {
    return swarm.swarmctl().run("service", "update", name, "--args", "/nowhere", "--update-parallelism", "1",
        "--update-delay", "2s", "--update-on-failure", reaction, "--wait");
  }

  @Test
  void anUpdateThatFailsStopsWithTheOtherTasksRunning() {
    create("paused");
    Output update = fail("paused", "pause");
    assertThat(update.succeeded()).isFalse();
    assertThat(update.text()).contains("update paused due to failure or early termination of task");
    assertThat(swarm.running("paused")).hasSize(1);
  }

  @Test
  void aFailedUpdateIsRolledBack() {
    create("returning");
    assertThat(fail("returning", "rollback").succeeded()).isFalse();
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.running("returning")).hasSize(2)
        .extracting(JobsAndUpdatesOnEnginesTest::arguments).containsOnly(List.of("sh", "-c", Services.WAITING)));
  }

  private static List<String> arguments(Task task) {
    return List.copyOf(task.getSpec().getContainer().getArgsList());
  }
}

package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.testtools.engine.EngineImage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An Engine that starts before its network plugin, and a node that starts before its Engine responds. */
@Tag("soak")
@Timeout(300)
class EngineFirstTest extends NetworkedEngine {

  private static final Duration START = Duration.ofMinutes(2);

  private static String state(String container) {
    return engine.docker("inspect", "-f", "{{.State.Status}}", container).orFail();
  }

  @Test
  @Tag("containers-14")
  void restartAlwaysContainerStartsOncePluginIsReady() {
    managers.attach("", "id-front", List.of(), List.of()).join();
    await().atMost(TIMEOUT).until(() -> engineNetworks().contains("front"));
    engine.docker("run", "-d", "--name", "always", "--restart", "always", "--network", "front", EngineImage.NAME, "sleep",
        "600").orFail();
    engine.docker("run", "-d", "--name", "once", "--network", "front", EngineImage.NAME, "sleep", "600").orFail();
    node.close();
    engine.stop();
    engine.begin();
    await("the Engine gives up").atMost(START).until(() -> engine.docker("info").succeeded());
    assertThat(state("always")).isEqualTo("exited");

    node = newNode(node.database());
    await().atMost(START).until(() -> state("always").equals("running"));
    assertThat(state("once")).isEqualTo("exited");
    Task.Builder task = shell("sleep 60", QUICK_END).addNetworks(overlay("back", "10.9.0.8/24"));
    node.assign(task);
    node.await(task, TaskState.RUNNING);
    engine.docker("rm", "-f", "always", "once").orFail();
  }

  /** A stopped process accepts connections but does not respond, like a starting Engine. */
  private static void signal(String name) {
    machine.run("bash", "-c", "kill -" + name + " $(cat " + folder.path().resolve("engine/pid") + ")").orFail();
  }

  @Test
  void waitsForStartingEngine() {
    Task.Builder before = shell("sleep 600", QUICK_END).addNetworks(overlay("back", "10.9.0.8/24"));
    node.assign(before);
    node.await(before, TaskState.RUNNING);
    node.close();
    signal("STOP");
    DockerExecutor executor = executor();
    assertThat(executor.describe()).isNotDone();
    signal("CONT");
    assertThat(executor.describe().join().getHostname()).isEqualTo("alpha");
    executor.close();
    node = newNode(node.database());
    node.await(before, TaskState.RUNNING);
  }
}

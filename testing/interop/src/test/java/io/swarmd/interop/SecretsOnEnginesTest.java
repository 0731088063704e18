package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Secrets and configs created with {@code swarmctl} are files in the containers of Engines, and nowhere else. */
@Timeout(400)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.OURS)
class SecretsOnEnginesTest {

  private static final String NODE = "engine2";

  private final MachineSwarm engines;
  private final Engine engine;
  private final Swarm swarm;

  SecretsOnEnginesTest(MachineSwarm engines) {
    this.engines = engines;
    this.engine = engines.engine("engine2");
    this.swarm = engines.swarm();
  }

  @AfterEach
  void removeServices() {
    swarm.removeAll();
  }

  private Path file(String name, String text) throws Exception {
    return Files.writeString(engines.directory().resolve(name), text);
  }

  @Test
  void theyAreFilesWhileTheContainerIsThere() throws Exception {
    Swarmctl swarmctl = swarm.swarmctl();
    swarmctl.shows("secret", "create", "password", "--file", file("password", "hush").toString());
    swarmctl.shows("config", "create", "greeting", "--template-driver", "golang", "--file",
        file("greeting", "slot {{.Task.Slot}}").toString());
    swarmctl.shows("service", "create", "--name", "knowing", "--image", EngineImage.NAME, "--constraint",
        "node.hostname==" + NODE, "--secret", "password", "--config", "greeting:/work/greeting", "--args",
        "sh,-c," + Services.WAITING);
    swarm.awaitRunning("knowing", 1);
    String container = engine.container("knowing").orElseThrow();
    assertThat(engine.in(container, "cat /run/secrets/password; echo; stat -c %a /run/secrets/password").orFail())
        .isEqualTo("hush\n444");
    assertThat(engine.in(container, "cat /work/greeting").orFail()).isEqualTo("slot 1");
    assertThat(swarmctl.run("secret", "rm", "password").text())
        .contains("secret 'password' is in use by the following service: knowing");

    swarm.remove("knowing");
    // An Engine removes the container only after it has heard that the task is gone.
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(engine.docker("inspect", container).succeeded()).as("its files went with it").isFalse());
    swarmctl.shows("secret", "rm", "password");
    swarmctl.shows("config", "rm", "greeting");
  }
}

package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A Docker Engine joins on the machine of a {@code swarmd} manager. Swarm management tools then see a single machine, as with
 * Docker.
 */
@Timeout(400)
@Tag("on-change")
class CommunityMachineTest {

  private Swarmd manager;

  private String docker(String line) {
    return manager.docker(line.split(" ")).orFail();
  }

  @Test
  void aManagerAndTheEngineBesideItAreOneMachine() throws IOException {
    Machine.needPrograms();
    try (Folder folder = Folder.create(); Lan lan = new Lan(folder.path())) {
      Machine machine = lan.machine("m1");
      Engine engine = new Engine(machine, folder.path().resolve("engine"));
      EngineImage.importInto(engine);
      Path directory = folder.path().resolve("manager");
      try (Swarmd started = new Swarmd(machine, lan.address(machine), directory, "--executor", "hollow", "--engine-addr",
          engine.address(), "--listen-engine-api", "unix://" + directory.resolve("docker.sock"))) {
        manager = started;
        manager.enter("init"); // swarmd runs no tasks once the Engine has joined
        engine.join(docker("swarm join-token -q worker"), lan.address(machine), manager.address()).orFail();
        await("one machine").atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(docker("node ls --format {{.Hostname}}/{{.Availability}}/{{.ManagerStatus}}/{{.Self}}"))
                .isEqualTo("m1/Active/Leader/true"));
        assertThat(manager.swarm().nodes("m1")).as("to gRPC").hasSize(2);
        isManagedByItsName();
        runsManagerOnlyServices();
      }
    }
  }

  private void isManagedByItsName() {
    docker("node update --label-add disk=ssd m1");
    assertThat(docker("node ls -q --filter node.label=disk=ssd")).isEqualTo(docker("info --format {{.Swarm.NodeID}}"));
    assertThat(docker("node ls -q --filter role=worker")).isEmpty();
    assertThat(manager.docker("node", "demote", "m1").text()).contains("attempting to demote the last manager of the swarm");
  }

  private void runsManagerOnlyServices() {
    docker("service create --detach --no-resolve-image --name watch --constraint node.role==manager --constraint "
        + "node.labels.disk==ssd " + EngineImage.NAME + " sleep 1000");
    manager.swarm().awaitRunning("watch", 1);
    assertThat(docker("node ps --format {{.Name}}/{{.Node}}")).isEqualTo("watch.1/m1");
    manager.swarm().remove("watch");
  }
}

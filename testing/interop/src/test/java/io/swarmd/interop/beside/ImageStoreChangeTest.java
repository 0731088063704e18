package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The only server changes its Engine's image store, in which a built image then has another id. */
@Tag("soak")
@Timeout(300)
class ImageStoreChangeTest {

  @Test
  void builtServiceReturnsFromTheSavedCopy() throws IOException {
    assumeTrue(System.getenv("OTHER_ENGINE") != null, "OTHER_ENGINE names no later Engine");
    try (MachineSwarm machines = MachineSwarm.builder().managers(1)
        .executor(TaskExecutor.containers("--storage-driver=overlay2")).start()) {
      Swarmd server = machines.leader();
      Engine classic = machines.engineOf(server);
      classic.docker("create", "--name", "building", PythonImage.NAME, "sleep", "1000").orFail();
      String built = classic.docker("commit", "building", "myapp:1").orFail();
      server.docker("service", "create", "-d", "--name", "web", "--no-resolve-image", "--stop-grace-period", "0s", "myapp:1")
          .orFail();
      Path copy = server.state().resolve("worker/images/saved/retained").resolve(built.replace("sha256:", ""));
      await("the saved copy").atMost(Swarm.PATIENCE).until(() -> Files.exists(copy));

      classic.stop();
      Engine containerd =
          new Engine(server.machine(), classic.log().getParent(), Engine.program("--feature=containerd-snapshotter=true"));
      await("a new container").atMost(Swarm.PATIENCE).until(() -> containerd.container("web").isPresent());

      String id = containerd.docker("inspect", "-f", "{{.Image}}", containerd.container("web").orElseThrow()).orFail();
      assertThat(id).isNotEqualTo(built);
      machines.swarm().awaitRunning("web", 1);
      assertThat(machines.swarm().swarmctl().run("status").text()).doesNotContainIgnoringCase("no node has");

      server.docker("service", "scale", "-d", "web=0").orFail();
      await().atMost(Swarm.PATIENCE).until(() -> containerd.containers("web").isEmpty());
      containerd.docker("container", "prune", "-f").orFail();
      machines.swarm().swarmctl().shows("image", "prune", "--force");
      assertThat(containerd.docker("image", "inspect", id).succeeded()).as("pruning keeps it").isTrue();
      assertThat(Files.readAllLines(server.log())).filteredOn(line -> line.contains("restored image")).hasSize(1);
    }
  }
}

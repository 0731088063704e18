package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.identity.file.StoredNode;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Manually started containers in an overlay network, on a single node with an Engine. */
@Timeout(600)
@Tag("on-change")
class AttachedContainersTest {

  private MachineSwarm machines;
  private Swarmd node;
  private Engine engine;

  @BeforeEach
  void start() throws IOException {
    machines = MachineSwarm.builder().managers(1).executor(TaskExecutor.containers()).start();
    node = machines.nodes().getFirst();
    engine = machines.engineOf(node);
    docker("network create -d overlay --attachable --ipv6 --subnet 10.7.0.0/24 --subnet fd00:7::/64 front");
    docker("network create local");
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  private String docker(String line) {
    return node.docker(line.split(" ")).orFail();
  }

  private void container(String command) {
    docker(command + " --stop-timeout 0 " + PythonImage.NAME + " sleep 600");
  }

  private void awaitAddress(String container, String name, String address) {
    await(name).atMost(Swarm.PATIENCE).untilAsserted(
        () -> assertThat(engine.in(container, "getent ahosts " + name + " || echo unknown").text()).contains(address));
  }

  @Test
  void endpointSettingsApplyUntilTheNodeLeaves() {
    container("create --name old --network front");
    docker("network connect --alias db --ip 10.7.0.77 --ip6 fd00:7::77 front old");
    docker("network connect --alias nearby local old");
    docker("start old");
    awaitAddress("old", "db", "fd00:7::77");

    docker("rename old app");
    awaitAddress("app", "app", "10.7.0.77");
    awaitAddress("app", "old", "unknown");

    docker("network disconnect front app");
    awaitAddress("app", "nearby", "172.");
    docker("network connect front app");

    docker("network create -d overlay --attachable removed");
    docker("network connect removed app");
    docker("network disconnect removed app");
    await("its address is released").atMost(Swarm.PATIENCE).until(() -> node.docker("network", "rm", "removed").succeeded());
    assertThat(docker("network ls")).doesNotContain("removed");

    docker("network create -d overlay --attachable back");
    docker("network connect back app");
    docker("swarm leave --force");
    assertOnlyTheLocalNetworkIsLeft();
  }

  private void assertOnlyTheLocalNetworkIsLeft() {
    assertThat(engine.docker("network", "ls").orFail()).doesNotContain("swarmd");
    assertThat(docker("inspect -f {{.NetworkSettings.Networks}} app")).contains("local").doesNotContain("front", "back");
    awaitAddress("app", "nearby", "172.");
  }

  @Test
  @Tag("soak")
  void containersReturnAfterRestartsAndALockedNodeLeaves() {
    container("run -d --name app --restart always --network front --ip 10.7.0.77");
    container("run -d --name other --restart always --network front");
    docker("network connect --alias nearby local app");
    engine.stop();
    engine.start();
    awaitAddress("other", "app", "10.7.0.77");

    node.stop();
    node.start();
    machines.awaitReady();
    docker("service create -d --name idle --replicas 0 --network front --no-resolve-image " + PythonImage.NAME);
    awaitAddress("app", "idle", "10.7.0.");

    engine.kill();
    engine.start();
    awaitAddress("app", "other", "10.7.0.");

    engine.stop();
    node.stop();
    engine.begin();
    node.start();
    await().atMost(Swarm.PATIENCE).until(() -> engine.docker("info").succeeded());
    assertThat(docker("ps --format {{.Names}}").lines()).as("the first answer").contains("app", "other");
    awaitAddress("other", "app", "10.7.0.77");

    docker("swarm update --autolock");
    await("the key is encrypted").atMost(Swarm.PATIENCE).until(() -> StoredNode.in(node.state()).isLocked());
    node.stop();
    node.start();
    await().atMost(Swarm.PATIENCE).until(() -> node.docker("info").text().contains("Swarm: locked"));
    docker("swarm leave --force");
    assertOnlyTheLocalNetworkIsLeft();
  }
}

package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Lan;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Manually started containers on a worker, while the manager changes their network. */
@Tag("soak")
@Timeout(600)
class WorkerContainersSoakTest {

  private static final String SLEEP = " --network front --stop-timeout 0 " + PythonImage.NAME + " sleep 600";

  @Test
  void theyJoinARecreatedNetworkAndLoseTheirNamesWhenTheWorkerLeaves() throws IOException {
    try (MachineSwarm machines = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containers())
        .network(Lan::atProvider).start()) {
      Swarmd manager = machines.nodes().getFirst();
      Swarmd worker = machines.nodes().getLast();
      docker(manager, "network create -d overlay --attachable front");
      docker(worker, "create --name stopped" + SLEEP);
      await("the network is unused").atMost(Swarm.PATIENCE).until(() -> manager.docker("network", "rm", "front").succeeded());
      docker(manager, "network create -d overlay --attachable --subnet 10.7.0.0/24 front");

      docker(worker, "run -d --name db" + SLEEP);
      docker(manager, "run -d --name app" + SLEEP);
      awaitAddressOfDb(machines.engineOf(manager), "10.7.0.");
      docker(worker, "swarm leave");
      awaitAddressOfDb(machines.engineOf(manager), "unknown");
    }
  }

  private static void docker(Swarmd node, String line) {
    node.docker(line.split(" ")).orFail();
  }

  private static void awaitAddressOfDb(Engine engine, String address) {
    await("db is " + address).atMost(Swarm.PATIENCE).untilAsserted(
        () -> assertThat(engine.in("app", "getent ahosts db || echo unknown").text()).contains(address));
  }
}

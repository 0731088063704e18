package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.NodeStatus;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Machines with a separate address for the traffic between tasks, as set by {@code --data-path-addr}. */
@Tag("soak")
@Timeout(400)
class DataPathAddressTest {

  private static final String OWN = "192.168.113.9";

  private static String shown(Swarmd manager, String node) {
    return manager.docker("node", "inspect", "--format", "{{with .Description.Engine.Labels}}{{index . "
        + "\"swarmd.network.address\"}}{{index . \"swarmd.network.missing\"}}{{end}}", node).orFail();
  }

  @Test
  void aNodeKeepsTheOneItJoinedWith() throws Exception {
    Machine.needPrograms();
    try (MachineSwarm machines = MachineSwarm.builder().managers(1).start(); Swarmd late = machines.another("late")) {
      Swarmd manager = machines.running();
      assertThat(shown(manager, "m1")).isEqualTo(machines.ipv4(manager.machine()));
      String token = manager.docker("swarm", "join-token", "-q", "worker").orFail();
      late.machine().run("ip", "address", "add", OWN + "/24", "dev", "eth0").orFail();
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(late.docker("swarm", "join", "--data-path-addr",
          "192.0.2.99", "--token", token, manager.address()).text())
          .contains("--data-path-addr: 192.0.2.99 is neither an address nor an interface of this machine"));

      late.enter("join", "--data-path-addr", OWN, "--token", token, manager.address());

      machines.swarm().awaitReady("late");
      assertThat(shown(manager, "late")).isEqualTo(OWN);
      late.stop();
      await().atMost(Swarm.PATIENCE).until(() -> machines.swarm().nodes("late").getFirst().getStatus().getState()
          == NodeStatus.State.DOWN);
      late.start();
      machines.swarm().awaitReady("late");
      assertThat(shown(manager, "late")).isEqualTo(OWN);

      late.docker("swarm", "leave").orFail();
      late.enter("join", "--data-path-addr", "none", "--token", token, manager.address());
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(machines.swarm().nodes("late")).anySatisfy(node ->
          assertThat(shown(manager, node.getId())).isEqualTo("it was started with --data-path-addr none")));
    }
  }
}

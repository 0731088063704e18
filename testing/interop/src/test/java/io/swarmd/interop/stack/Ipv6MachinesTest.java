package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A swarm whose machines use only IPv6 addresses for each other. */
@Tag("soak")
@Timeout(400)
class Ipv6MachinesTest {

  @Test
  void theirTasksReachEachOther() throws Exception {
    Machine.needPrograms();
    try (MachineSwarm others = MachineSwarm.builder().managers(1).start(); Swarmd one = others.another("one");
        Swarmd two = others.another("two")) {
      await().atMost(Swarm.PATIENCE).until(() -> one.docker("version").succeeded() && two.docker("version").succeeded());
      String first = others.ipv6(one.machine());
      one.docker("swarm", "init", "--advertise-addr", first).orFail();
      assertThat(one.docker("info", "--format", "{{.Swarm.NodeAddr}}").orFail()).isEqualTo(first);
      String token = one.docker("swarm", "join-token", "-q", "worker").orFail();
      two.docker("swarm", "join", "--advertise-addr", others.ipv6(two.machine()), "--token", token, first);
      one.swarm().awaitReady("two");

      one.docker("network", "create", "--driver", "overlay", "--ipv6", "back").orFail();
      create(one, "web", "one", "exec /usr/bin/python3 -m http.server --bind :: 80");
      create(one, "asker", "two", "until (: 3<> /dev/tcp/web/80) 2> /dev/null; do sleep 1; done; echo reached; sleep 1000");

      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(one.docker("service", "logs", "--raw", "asker").text()).contains("reached"));
    }
  }

  private static void create(Swarmd manager, String name, String node, String line) {
    manager.docker("service", "create", "--detach", "--no-resolve-image", "--name", name, "--network", "back",
        "--constraint", "node.hostname==" + node, "host", "bash", "-c", line).orFail();
  }
}

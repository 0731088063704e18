package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Machine;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One swarm on three sites. Two of them are behind routers with NAT. */
@Timeout(600)
class SitesTest {

  private static final int VXLAN = 4789;

  /** Calls a service by name to collect the names of all its hosts. */
  private static final String READER = """
      import socket, time
      while True:
          try:
              with socket.create_connection(("talk", 80), 5) as call:
                  call.sendall(b"who?\\n")
                  print("heard", call.recv(100).decode().strip(), flush=True)
          except OSError as failure:
              print("failed:", failure, flush=True)
          time.sleep(0.2)
      """;

  /** All networks are encrypted here, including ingress. As in Docker, the option's value is ignored. */
  @Test
  @Tag("encrypted-networks-1")
  @Tag("encrypted-networks-3")
  @Tag("encrypted-networks-22")
  void namesVirtualIpsAndPublishedPortsWorkAcrossSites() throws Exception {
    Machine.needPrograms();
    Tools.need("wireguard-go");
    try (MachineSwarm machines = MachineSwarm.builder().managers(1).workers(1).start()) {
      machines.addSite(1, 2);
      machines.addSite(2, 1);
      Swarmd manager = machines.running();
      machines.lan().count(VXLAN);
      manager.machine().run("bash", "-c", "yes | docker -H " + manager.dockerHost() + " network rm ingress").orFail();
      manager.docker("network", "create", "--driver", "overlay", "--ingress", "--opt", "encrypted", "entry").orFail();
      manager.docker("network", "create", "--driver", "overlay", "--opt", "encrypted=false", "inner").orFail();
      manager.docker("service", "create", "--detach", "--name", "talk", "--mode", "global", "--hostname", "{{.Node.Hostname}}",
          "--network", "inner", "--publish", LineClient.PORT + ":80", "host", "/usr/bin/python3", "-c", LineClient.SERVER)
          .orFail();
      manager.docker("service", "create", "--detach", "--name", "reader", "--mode", "global", "--network", "inner", "host",
          "/usr/bin/python3", "-c", READER).orFail();
      List<String> all = machines.nodes().stream().map(node -> node.machine().name()).toList();
      machines.swarm().awaitRunning("talk", all.size());

      for (String reader : all) {
        await(reader + " hears all").atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(manager.docker("service", "logs", "--tail", "200", "reader").orFail().lines()
                .filter(line -> line.contains("@" + reader + " "))).satisfies(lines -> assertThat(all)
                .allSatisfy(host -> assertThat(lines).anyMatch(line -> line.endsWith("heard " + host)))));
      }
      for (Swarmd entry : machines.nodes()) {
        await("all answer on " + entry.machine().name()).atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(respondingHosts(entry, machines.ipv4(entry.machine()))).containsExactlyInAnyOrderElementsOf(all));
      }
      assertThat(machines.lan().counted()).as("packets in clear").isZero();
    }
  }

  /** Calls a node's published port from the node itself, as others may not reach it. Returns the hosts that answer. */
  private static List<String> respondingHosts(Swarmd node, String address) {
    return node.machine().run("bash", "-c", "for call in $(seq 30); do exec 3<> /dev/tcp/" + address + "/" + LineClient.PORT
        + "; echo who >&3; read -t 5 name <&3; echo $name; exec 3>&-; done | sort -u").orFail().lines().toList();
  }
}

package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Daemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Published ports of containers while their service is updated or deployed again. */
@Timeout(600)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
@Tag("on-change")
class ChangedPortsTest {

  private static final String ANSWER = """
      import os, socket
      port = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
      port.bind(("::", 7001))
      while True:
          port.sendto(os.environ["RELEASE"].encode(), port.recvfrom(100)[1])
      """;
  /** Records each answer that differs from the one before. */
  private static final String SEND = """
      import select, socket, sys
      port = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
      last = b""
      while True:
          port.sendto(b"?", (sys.argv[1], 7713))
          if select.select([port], [], [], 0.2)[0]:
              heard = port.recv(100)
              if heard != last:
                  last = heard
                  print(heard.decode(), flush=True)
      """;

  private final MachineSwarm machines;

  ChangedPortsTest(Shop shop) {
    this.machines = shop.machines();
  }

  private void create(String name, String... options) {
    List<String> command = new ArrayList<>(List.of("service", "create", "-d", "--no-resolve-image", "--name", name));
    command.addAll(List.of(options));
    machines.running().docker(command.toArray(String[]::new)).orFail();
  }

  private void awaitResponses(String address) {
    await(address + " answers").atMost(Swarm.PATIENCE)
        .until(() -> Shop.get(machines.client(), address + ":8014").text().contains("Directory listing"));
  }

  @Test
  void portSwitchesFromIngressToHostModeAndBack() {
    create("changed", "--mode", "global", "--publish", "8014:7000", PythonImage.NAME, "python3", "-m", "http.server", "7000");
    machines.swarm().awaitRunning("changed", machines.nodes().size());

    change("ingress", "host", "start-first");
    change("host", "ingress", "stop-first");
    machines.running().docker("service", "rm", "changed").orFail();
  }

  private void change(String from, String to, String order) {
    machines.running().docker("service", "update", "-d", "--update-order", order, "--publish-rm", "mode=" + from + ",target=7000",
        "--publish-add", "mode=" + to + ",target=7000,published=8014", "changed").orFail();
    await("the port is of mode " + to).atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(machines.running()
        .docker("service", "inspect", "--format",
            "{{with .UpdateStatus}}{{.State}}{{end}} {{(index .Endpoint.Ports 0).PublishMode}}", "changed")
        .orFail()).isEqualTo("completed " + to));
    machines.nodes().forEach(node -> awaitResponses(machines.ipv4(node.machine())));
  }

  @Test
  void continuousUdpClientReachesEachRelease() throws IOException {
    Swarmd one = machines.nodes().getFirst();
    Swarmd other = machines.nodes().getLast();
    List<String> addresses =
        List.of(machines.ipv4(one.machine()), machines.ipv4(other.machine()), machines.ipv6(one.machine()));
    List<Daemon> senders = new ArrayList<>();
    try {
      for (String address : addresses) {
        senders.add(machines.client().daemon(responsesFrom(address), List.of("python3", "-c", SEND, address)));
      }
      for (String release : List.of("first", "second")) {
        create("steady", "--env", "RELEASE=" + release, "--publish", "7713:7001/udp", PythonImage.NAME,
            "python3", "-c", ANSWER);
        for (String address : addresses) {
          await(release + " answers at " + address).atMost(Swarm.PATIENCE)
              .until(() -> Files.readString(responsesFrom(address)).endsWith(release + "\n"));
        }
        machines.running().docker("service", "rm", "steady").orFail();
        await("its tasks are gone").atMost(Swarm.PATIENCE).until(() -> machines.swarm().running("steady").isEmpty());
      }
    } finally {
      senders.forEach(Daemon::kill);
    }
  }

  private Path responsesFrom(String address) {
    return machines.directory().resolve("heard-" + address.replace(':', '.'));
  }
}

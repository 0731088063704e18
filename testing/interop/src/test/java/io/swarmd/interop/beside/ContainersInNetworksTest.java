package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Output;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The addresses and names that containers can reach, both those of tasks and those started manually. */
@Tag("soak")
@Timeout(600)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class ContainersInNetworksTest {

  private static final int TAKEN_PORT = 8090;

  private final Shop shop;
  private final MachineSwarm machines;
  private final Swarmd first;

  ContainersInNetworksTest(Shop shop) {
    this.shop = shop;
    this.machines = shop.machines();
    this.first = machines.nodes().getFirst();
  }

  private void docker(String... words) {
    first.docker(words).orFail();
  }

  private boolean resolves(Task task, String name) {
    return shop.in(task, "getent", "ahostsv4", name).succeeded();
  }

  @Test
  @Tag("containers-8")
  @Tag("containers-22")
  void aTaskKnowsTheServicesOfAllItsNetworksAndOfNoOther() {
    Task catalog = shop.task("catalog");
    assertThat(List.of("web", "visits", "store", "worker")).as("of three networks").allMatch(name -> resolves(catalog, name));
    assertThat(resolves(shop.task("web"), "store")).isFalse();
    Task inside = shop.task("worker");
    assertThat(List.of("store", "catalog")).allMatch(name -> resolves(inside, name));
    assertThat(resolves(inside, "web")).isFalse();
    String line = "exec 3<> /dev/tcp/" + machines.running().address().replace(':', '/');
    assertThat(shop.in(catalog, "bash", "-c", line).succeeded()).isTrue();
    assertThat(shop.in(inside, "bash", "-c", line).text()).contains("Network is unreachable");
  }

  @Test
  @Tag("containers-7")
  void hostPortReachesTaskUnlessInUse() {
    Swarmd host = shop.node(shop.task("visits"));
    for (Swarmd entry : machines.nodes()) {
      Output answer = Shop.get(machines.client(), machines.ipv4(entry.machine()) + ":" + Shop.HOST_PORT);
      assertThat(answer.succeeded()).as(answer.text()).isEqualTo(entry == host);
    }
    Daemon other = first.machine().daemon(machines.directory().resolve("other"),
        List.of("/usr/bin/python3", "-m", "http.server", Integer.toString(TAKEN_PORT)));
    try {
      await().atMost(Swarm.PATIENCE).until(() -> first.machine().run("bash", "-c",
          "exec 3<> /dev/tcp/127.0.0.1/" + TAKEN_PORT).succeeded());
      docker("service", "create", "-d", "--name", "late", "--constraint", "node.hostname==m1", "--publish",
          "mode=host,published=" + TAKEN_PORT + ",target=80", "--restart-condition", "none", "--no-resolve-image",
          PythonImage.NAME, "sleep", "600");
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(machines.swarm().tasks("late"))
          .anySatisfy(task -> assertThat(task.getStatus().getErr()).contains(TAKEN_PORT + "").contains("in use")));
    } finally {
      other.kill();
      machines.swarm().remove("late");
    }
  }

  /** Starts a container manually on the first machine. Its commands are run through the Engine. */
  private void run(String name, String... options) {
    String[] line = new String[options.length + 7];
    System.arraycopy(new String[] {"run", "-d", "--name", name}, 0, line, 0, 4);
    System.arraycopy(options, 0, line, 4, options.length);
    System.arraycopy(new String[] {PythonImage.NAME, "sleep", "600"}, 0, line, options.length + 4, 3);
    docker(line);
  }

  private String address(String container, String name) {
    return machines.engineOf(first).docker("exec", container, "getent", "ahostsv4", name).text().split(" ")[0];
  }

  private void createService(String name, String network, String mode) {
    docker("service", "create", "-d", "--name", name, "--network", network, "--endpoint-mode", mode,
        "--constraint", "node.hostname!=m1", "--no-resolve-image", PythonImage.NAME,
        "/usr/bin/python3", "-m", "http.server", "80");
    machines.swarm().awaitRunning(name, 1);
  }

  private void removeNetworks(String... names) {
    for (String name : names) {
      await(name + " is gone").atMost(Swarm.PATIENCE).until(() -> first.docker("network", "rm", name).succeeded());
    }
  }

  @Test
  @Tag("containers-3")
  @Tag("containers-6")
  @Tag("containers-10")
  void containersStartedByHandMeetServicesAndMoveBetweenNetworks() {
    machines.engineOf(first).docker("network", "create", "--subnet", "10.77.0.0/24", "near").orFail();
    docker("network", "create", "-d", "overlay", "--attachable", "--subnet", "10.77.0.0/24", "one");
    // The first subnet has room for one container only, so the others are in the second.
    docker("network", "create", "-d", "overlay", "--attachable", "--subnet", "10.78.0.0/30", "--subnet", "10.79.0.0/24", "two");
    docker("network", "create", "-d", "overlay", "--attachable", "three");
    createService("db", "one", "vip");
    createService("cache", "two", "dnsrr");
    createService("queue", "three", "vip");
    run("db", "--network", "one");
    run("mover", "--network", "one", "--dns-option", "ndots:2", "--dns-search", "example.com");

    String service = machines.swarm().service("db").orElseThrow().getEndpoint().getVirtualIpsList().stream()
        .map(address -> address.getAddr().replaceAll("/.*", "")).filter(address -> address.startsWith("10.77.")).findFirst()
        .orElseThrow();
    assertThat(address("mover", "db")).as("not the container of this name").isEqualTo(service);
    assertThat(machines.engineOf(first).docker("exec", "mover", "bash", "-c", "exec 3<> /dev/tcp/db/80").orFail()).isEmpty();
    docker("network", "connect", "two", "mover");
    docker("network", "connect", "three", "mover");
    for (String name : List.of("db", "cache", "queue")) {
      await(name).atMost(Swarm.PATIENCE).until(() -> machines.engineOf(first)
          .docker("exec", "mover", "bash", "-c", "exec 3<> /dev/tcp/" + name + "/80").succeeded());
    }
    docker("network", "disconnect", "two", "mover");
    await("cache is unknown").atMost(Swarm.PATIENCE).until(() -> address("mover", "cache").isEmpty());
    assertThat(machines.engineOf(first).docker("exec", "mover", "bash", "-c",
        "exec 3<> /dev/tcp/db/80 4<> /dev/tcp/queue/80").orFail()).isEmpty();

    docker("rm", "-f", "db", "mover");
    List.of("db", "cache", "queue").forEach(machines.swarm()::remove);
    removeNetworks("one", "two", "three");
    machines.engineOf(first).docker("network", "rm", "near").orFail();
  }

  @Test
  @Tag("containers-18")
  void aPublishedPortLeadsToATaskThatSomebodyConnectedToABridge() {
    docker("service", "create", "-d", "--name", "bridged", "--constraint", "node.hostname==m1", "--publish", "7100:80",
        "--network", "shop_back", "--no-resolve-image", PythonImage.NAME, "/usr/bin/python3", "-m", "http.server", "80");
    String container = machines.swarm().awaitRunning("bridged", 1).getFirst().getStatus().getContainer().getContainerId();
    for (String change : List.of("connect", "disconnect")) {
      machines.engineOf(first).docker("network", change, "bridge", container).orFail();
      for (Swarmd entry : machines.nodes()) {
        await(change + " by " + entry.machine().name()).atMost(Swarm.PATIENCE).until(() ->
            Shop.get(machines.client(), machines.ipv4(entry.machine()) + ":7100").succeeded());
      }
    }
    machines.swarm().remove("bridged");
  }
}

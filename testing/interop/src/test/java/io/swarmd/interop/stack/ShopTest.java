package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** An application and its services, as seen by users, on machines without an Engine. */
@Timeout(400)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class ShopTest {

  private final Shop shop;
  private final MachineSwarm machines;
  private final Machine client;

  ShopTest(Shop shop) {
    this.shop = shop;
    this.machines = shop.machines();
    this.client = machines.client();
  }

  @Test
  void everyMachineServesThePageWithTheClientsAddress() {
    for (Swarmd entry : machines.nodes()) {
      assertThat(shop.page(entry)).containsEntry("you", machines.ipv4(client))
          .hasEntrySatisfying("goods", goods -> assertThat(goods).startsWith("apples,pears by shop_catalog."));
      assertThat(shop.page("[" + machines.ipv6(entry.machine()) + "]")).containsEntry("you", machines.ipv6(client));
    }
  }

  @Test
  void everyMachineTakesDatagramsAndOneTheHostPort() {
    Swarmd host = shop.node(shop.task("visits"));
    for (Swarmd entry : machines.nodes()) {
      String address = machines.ipv4(entry.machine());
      assertThat(client.run("/usr/bin/python3", "-c", """
          import socket, sys
          datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
          datagrams.settimeout(30)
          datagrams.connect((sys.argv[1], int(sys.argv[2])))
          datagrams.send(b"visit")
          print(datagrams.recv(100).decode())
          """, address, Integer.toString(Shop.DATAGRAM_PORT)).orFail()).isEqualTo(machines.ipv4(client));
      Output answer = Shop.get(client, address + ":" + Shop.HOST_PORT);
      assertThat(answer.succeeded()).as(answer.text()).isEqualTo(entry == host);
    }
  }

  /** The addresses to which a name resolves in a task. */
  private Set<String> names(Task task, String name) {
    return shop.in(task, "getent", "ahostsv4", name).text().lines().map(line -> line.split(" ")[0])
        .collect(Collectors.toSet());
  }

  /** The addresses of a service's tasks in networks shared with other services. */
  private Set<String> addresses(String service) {
    return machines.swarm().running(Shop.service(service)).stream()
        .flatMap(task -> task.getNetworksList().stream()).map(NetworkAttachment::getAddressesList)
        .flatMap(List::stream).map(address -> address.replaceAll("/.*", "")).collect(Collectors.toSet());
  }

  @Test
  void tasksFindServicesOfTheirNetworksByName() {
    Task web = shop.task("web");
    assertThat(names(web, "catalog")).hasSize(1).isEqualTo(names(web, "goods"))
        .doesNotContainAnyElementsOf(addresses("catalog"));
    // A node learns of a running task later than the leader.
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(names(web, "tasks.catalog")).hasSize(2).isSubsetOf(addresses("catalog")));
    assertThat(names(web, "store")).as("a service of another network").isEmpty();
    Task catalog = shop.task("catalog");
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(names(catalog, "worker")).as("a service without a virtual IP").hasSize(2).isEqualTo(addresses("worker")));
  }

  @Test
  void onlyInternalNetworksHaveNoEgress() {
    String line = "exec 3<> /dev/tcp/" + machines.running().address().replace(':', '/');
    assertThat(shop.in(shop.task("web"), "bash", "-c", line).succeeded()).isTrue();
    assertThat(shop.in(shop.task("worker"), "bash", "-c", line).text()).contains("Network is unreachable");
  }

  @Test
  void newTasksGetTrafficAndRemovedOnesDoNot() {
    machines.running().docker("service", "scale", "shop_web=5").orFail();
    machines.swarm().awaitRunning("shop_web", 5);
    Set<String> pages = new HashSet<>();
    await("all of them are asked").atMost(Swarm.PATIENCE).until(() -> {
      pages.add(shop.page(machines.running()).get("page"));
      return pages.size() == 5;
    });
    machines.running().docker("service", "scale", "shop_web=3").orFail();
    machines.swarm().awaitRunning("shop_web", 3);
    Task web = shop.task("web");
    await("two are forgotten").atMost(Swarm.PATIENCE)
        .untilAsserted(() -> assertThat(names(web, "tasks.web")).hasSize(3));
  }
}

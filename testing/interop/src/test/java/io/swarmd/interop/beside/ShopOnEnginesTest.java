package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.stack.Load;
import io.swarmd.interop.stack.Load.Request;
import io.swarmd.interop.stack.Shop;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A compose file runs as containers, and clients send requests while things change. */
@Tag("soak")
@Timeout(600)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class ShopOnEnginesTest {

  private static final int PER_SECOND = 10;

  private final Shop shop;
  private final MachineSwarm machines;

  ShopOnEnginesTest(Shop shop) {
    this.shop = shop;
    this.machines = shop.machines();
  }

  private Load load() {
    return load(machines.nodes().stream());
  }

  private Load load(Stream<Swarmd> entries) {
    return new Load(machines.client(), machines.directory(), PER_SECOND,
        entries.map(entry -> machines.ipv4(entry.machine())).toList());
  }

  @Test
  @Tag("containers-17")
  void everyMachineForwardsToEveryTaskWithClientAddress() {
    for (Swarmd entry : machines.nodes()) {
      awaitPages(entry, 3);
    }
  }

  /** Waits until this number of tasks on all machines have answered requests to one machine. */
  private void awaitPages(Swarmd entry, int tasks) {
    Set<String> pages = new HashSet<>();
    await("all tasks are asked").atMost(Swarm.PATIENCE).until(() -> {
      Map<String, String> page = shop.page(entry);
      assertThat(page).containsEntry("you", machines.ipv4(machines.client()))
          .hasEntrySatisfying("goods", goods -> assertThat(goods).startsWith("apples,pears by shop_catalog."));
      pages.add(page.get("page"));
      return pages.size() == tasks;
    });
  }

  @Test
  void newTasksReceiveRequests() {
    machines.running().docker("service", "scale", "shop_web=5").orFail();
    machines.swarm().awaitRunning("shop_web", 5);
    awaitPages(machines.running(), 5);
    machines.running().docker("service", "scale", "shop_web=3").orFail();
    machines.swarm().awaitRunning("shop_web", 3);
  }

  @Test
  void anUpdateLosesNoRequest() {
    try (Load load = load()) {
      load.listen();
      shop.deploy("2");
      shop.awaitRelease("2");
      load.listen();
      assertThat(load.end()).filteredOn(Request::failed).isEmpty();
    }
  }

  @Test
  void noRequestFailsWhenTheLeaderIsKilled() {
    machines.heartbeat("60s");
    Swarmd leader = machines.leader();
    try (Load load = load()) {
      load.listen();
      leader.kill();
      leader.start();
      machines.awaitReady();
      shop.awaitOpen();
      load.listen();
      assertThat(load.end()).filteredOn(Request::failed).isEmpty();
    } finally {
      machines.heartbeat("5s");
    }
  }

  @Test
  void requestsFailOnlyUntilALostMachineIsDetected() {
    List<Swarmd> needed = Stream.of("store", "visits").map(service -> shop.node(shop.task(service))).toList();
    Swarmd dying = machines.nodes().stream().filter(node -> !needed.contains(node)).findFirst().orElseThrow();
    try (Load load = load(machines.nodes().stream().filter(node -> node != dying))) {
      load.listen();
      Instant death = Instant.now();
      MachineSwarm.cutPower(dying);
      machines.awaitDown(dying);
      load.listen();
      Instant noticed = Instant.now();
      shop.awaitOpen();
      load.listen();
      assertThat(load.end()).filteredOn(Request::failed).allSatisfy(request -> {
        assertThat(request.due().plusMillis(request.millis())).isAfter(death);
        assertThat(request.due()).isBefore(noticed);
      });
    } finally {
      machines.restorePower(dying);
      machines.awaitReady();
    }
  }

  @Test
  void nothingIsLeftOfAStackThatIsRemoved() {
    shop.remove();
    for (Swarmd node : machines.nodes()) {
      await("nothing on " + node.machine().name()).atMost(Swarm.PATIENCE).untilAsserted(() -> {
        assertThat(machines.engineOf(node).docker("ps", "-aq").orFail()).isEmpty();
        assertThat(machines.engineOf(node).docker("network", "ls", "-q", "--filter", "driver=swarmd").orFail()).isEmpty();
        assertThat(node.machine().run("ls", "/run/netns").orFail().lines()).filteredOn(name -> !name.contains("-w-"))
            .as("that of published ports, apart from its WireGuard tunnel").hasSize(1);
        assertThat(node.machine().run("ip", "-o", "link").orFail().lines())
            .noneMatch(line -> line.matches("\\d+: sw[0-9a-f]{12}.*"));
      });
    }
    shop.deploy("1");
    shop.awaitOpen();
  }
}

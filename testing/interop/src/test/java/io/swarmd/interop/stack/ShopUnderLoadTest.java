package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarmd;
import io.swarmd.interop.stack.Load.Request;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Clients request the page while the application and the cluster change. */
@Tag("soak")
@Timeout(600)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class ShopUnderLoadTest {

  private static final int PER_SECOND = 20;

  private final Shop shop;
  private final MachineSwarm machines;

  ShopUnderLoadTest(Shop shop) {
    this.shop = shop;
    this.machines = shop.machines();
  }

  @AfterEach
  void resetHeartbeat() {
    machines.heartbeat("5s");
  }

  private Load load(Stream<Swarmd> entries) {
    return new Load(machines.client(), machines.directory(), PER_SECOND,
        entries.map(entry -> machines.ipv4(entry.machine())).toList());
  }

  @Test
  void anUpdateLosesNoRequest() {
    try (Load load = load(machines.nodes().stream())) {
      load.listen();
      shop.deploy("2");
      shop.awaitRelease("2");
      load.listen();
      assertThat(load.end()).filteredOn(Request::failed).isEmpty();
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
}

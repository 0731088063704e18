package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.stack.Load.Request;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Clients request the page while the daemons that carry its traffic are killed and restarted. */
@Tag("soak")
@Timeout(600)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class RestartUnderLoadTest {

  private static final int PER_SECOND = 10;

  private final Shop shop;
  private final MachineSwarm machines;

  RestartUnderLoadTest(Shop shop) {
    this.shop = shop;
    this.machines = shop.machines();
  }

  /** Prevents a daemon from being considered down while it restarts on a slow machine. */
  @BeforeEach
  void extendHeartbeat() {
    machines.heartbeat("60s");
  }

  @AfterEach
  void resetHeartbeat() {
    machines.heartbeat("5s");
  }

  private Load load() {
    return new Load(machines.client(), machines.directory(), PER_SECOND,
        machines.nodes().stream().map(entry -> machines.ipv4(entry.machine())).toList());
  }

  private void restart(List<Swarmd> nodes) {
    nodes.forEach(Swarmd::kill);
    Restarts.start(nodes);
    machines.awaitReady();
    shop.awaitOpen();
  }

  @Test
  void noRequestFailsWhenDaemonsAreKilledAndRestarted() {
    try (Load load = load()) {
      load.listen();
      restart(List.of(machines.leader()));
      load.settle();
      restart(machines.nodes());
      load.listen();
      assertThat(load.end()).filteredOn(Request::failed).isEmpty();
    }
  }
}

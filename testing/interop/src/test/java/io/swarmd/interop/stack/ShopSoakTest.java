package io.swarmd.interop.stack;

import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills random tasks, daemons, leaders and machines without an Engine. */
@Tag("soak")
class ShopSoakTest {

  private static final int MANAGERS = 3;
  private static final int MACHINES = 5;
  private static final int PER_SECOND = 20;

  @Test
  void everyFailedRequestIsExplained() throws IOException {
    Machine.needPrograms();
    try (MachineSwarm machines = MachineSwarm.start(MANAGERS, MACHINES)) {
      new Soak(new Shop(machines, "host"), PER_SECOND, List.of(CommonFault.values())).run();
    }
  }
}

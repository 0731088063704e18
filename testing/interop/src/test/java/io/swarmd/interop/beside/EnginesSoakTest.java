package io.swarmd.interop.beside;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.interop.stack.CommonFault;
import io.swarmd.interop.stack.RandomFault;
import io.swarmd.interop.stack.Shop;
import io.swarmd.interop.stack.Soak;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills random containers, daemons, leaders, machines and Engines. The Engines leave their containers running. */
@Tag("soak")
class EnginesSoakTest {

  private static final int MACHINES = 3;
  private static final int PER_SECOND = 10;

  @Test
  void everyFailedRequestIsExplained() throws IOException {
    Machine.needPrograms();
    try (MachineSwarm machines = MachineSwarm.builder().managers(MACHINES)
        .executor(TaskExecutor.containers("--live-restore")).start()) {
      List<RandomFault> troubles = new ArrayList<>(List.of(CommonFault.values()));
      troubles.add(new EngineKilled());
      new Soak(new Shop(machines, PythonImage.NAME), PER_SECOND, troubles).run();
    }
  }
}

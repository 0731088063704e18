package io.swarmd.swarmd.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.loop.SimulatedEnvironment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnedLoopsTest {

  @Test
  void loopCreatedAfterCloseIsClosed() {
    SimulatedEnvironment environment = new SimulatedEnvironment(1);
    OwnedLoops loops = new OwnedLoops(environment);
    List<String> ran = new ArrayList<>();
    loops.newLoop("early").execute(() -> ran.add("early"));
    environment.runDue();
    loops.close();
    loops.newLoop("late").execute(() -> ran.add("late"));
    environment.runDue();
    assertThat(ran).containsExactly("early");
  }
}

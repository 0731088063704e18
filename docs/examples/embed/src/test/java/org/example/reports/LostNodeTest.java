package org.example.reports;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.swarmd.simulation.SimulatedSwarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Asks what would happen. */
class LostNodeTest {

  @Test
  void aLostNodeCostsAServiceHalfAMinuteAtMost() {
    SimulatedSwarm swarm = SimulatedSwarm.withSeed(7).managers(3).workers(5).start();
    swarm.createService("web", 16);
    swarm.pass(Duration.ofMinutes(1));
    swarm.kill("worker-1");
    swarm.pass(Duration.ofMinutes(1));
    assertTrue(swarm.shortage("web").compareTo(Duration.ofSeconds(30)) < 0, () -> "" + swarm.events());
  }
}

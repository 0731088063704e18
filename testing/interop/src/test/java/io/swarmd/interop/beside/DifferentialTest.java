package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.StockManager;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.differential.Comparison;
import io.swarmd.interop.differential.ObjectCalls;
import io.swarmd.interop.differential.SwarmClient;
import io.swarmd.interop.differential.TaskCalls;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.Seeds;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** swarmd responds as Docker's swarm mode does, except for the differences that the manual lists. */
@Timeout(900)
@ExtendWith(SharedEngines.class)
@ResourceLock(SharedEngines.LOCK)
class DifferentialTest {

  private static final int CALLS_PER_SEED = 100;

  @Test
  void responsesMatchDockers(MachineSwarm machines) throws IOException {
    try (StockManager stock = StockManager.start()) {
      Engine worker = stock.joinEngine("joined");
      List.of(stock.engine(), worker).forEach(PythonImage::importInto);
      String version = worker.docker("version", "--format", "{{.Server.APIVersion}}").orFail();
      List<Swarmd> nodes = machines.nodes();
      Comparison comparison = new Comparison(new SwarmClient(version, stock.engine().address(), worker.address()),
          new SwarmClient(version, nodes.get(0).dockerHost(), nodes.get(1).dockerHost()));
      run(comparison);
      assertThat(String.join("\n", comparison.unexpected())).as("Docker != swarmd").isEmpty();
      assertThat(comparison.unseenTopics()).as("expected differences that no longer exist").isEmpty();
    }
  }

  private static void run(Comparison comparison) {
    ObjectCalls objects = new ObjectCalls(comparison, PythonImage.NAME);
    try {
      objects.runFixed();
      objects.removeAll();
      for (long seed : Seeds.first(2)) {
        objects.runRandom(seed, CALLS_PER_SEED);
        objects.removeAll();
      }
      new TaskCalls(comparison, PythonImage.NAME).run();
    } finally {
      objects.removeAll();
    }
  }
}

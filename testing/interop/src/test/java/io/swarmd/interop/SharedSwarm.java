package io.swarmd.interop;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import java.io.IOException;
import java.util.List;

/**
 * Provides a swarm that all tests of a run share: either two Engines with three {@code swarmd} managers, or a swarm managed by
 * an Engine. Each test must leave all nodes up and no services. The tests are skipped if no Engine can run.
 */
final class SharedSwarm extends SharedSwarmExtension {

  /** Lock for tests that use the swarm with {@code swarmd} managers, which run one after the other. */
  static final String OURS = "a swarm of ours";
  /** Lock for tests that use the swarm managed by an Engine. */
  static final String STOCK = "an Engine's swarm";

  SharedSwarm() {
    super(MachineSwarm.class, StockManager.class);
  }

  @Override
  protected Started start(Class<?> parameterType) throws IOException {
    AutoCloseable swarm = parameterType == MachineSwarm.class ? startOurs() : StockManager.start();
    return new Started(swarm, List.of(swarm));
  }

  private static MachineSwarm startOurs() throws IOException {
    return MachineSwarm.builder().managers(3).executor(TaskExecutor.HOLLOW).managersRunNoTasks()
        .stockWorkers("engine1", "engine2").firstManagerOnStockWorker().heartbeat("4s").start();
  }
}

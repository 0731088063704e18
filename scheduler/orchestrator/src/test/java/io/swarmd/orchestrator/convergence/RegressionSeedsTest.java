package io.swarmd.orchestrator.convergence;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays rare random histories, by seed, that once led to a wrong final state. */
class RegressionSeedsTest {

  /** A task kept by an update ended, and a younger one, stopped by the update, decided the state of the slot. */
  @ParameterizedTest
  @ValueSource(longs = {15_533, 17_128})
  @Tag("convergence")
  void tasksStoppedByAnUpdateDoNotDecideTheStateOfTheNode(long seed) {
    new ServiceConvergenceTest().globalServices(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = 3_678_693_742_541_080_297L)
  @Tag("convergence")
  void tasksStoppedByAnUpdateDoNotDecideTheStateOfTheSlot(long seed) {
    new ServiceConvergenceTest().replicatedServices(seed);
  }

  /** Of two tasks on a node, the failed one was kept and never checked again. */
  @ParameterizedTest
  @ValueSource(longs = 18_595)
  @Tag("convergence")
  void aNodeThatComesBackKeepsItsLiveTask(long seed) {
    new ServiceConvergenceTest().globalServices(seed);
  }

  /** A slot became outdated while the finished update was still monitored. */
  @ParameterizedTest
  @ValueSource(longs = -1_495_210_678_352_097_401L)
  @Tag("convergence")
  void updateResumesForSlotsOutdatedDuringMonitoring(long seed) {
    new ServiceConvergenceTest().replicatedServices(seed);
  }
}

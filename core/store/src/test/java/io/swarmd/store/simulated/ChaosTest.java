package io.swarmd.store.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Three stores over a log with many faults: no acknowledged write is lost, and no outcome is reported wrongly. */
@Tag("longer")
class ChaosTest {

  private static final int STEPS = 300;

  @Property(tries = 150)
  void membersStayAlikeAndAnswersStayTrue(@ForAll long seed) {
    ChaosRun run = new ChaosRun(seed);
    for (int i = 0; i < STEPS; i++) {
      run.step();
    }
    run.settle();
    run.check();
  }

  /** The run above is meaningful only if entries fail, get lost and are committed late in it. */
  @Property(tries = 1)
  void theWorstDoesHappen() {
    ChaosRun run = new ChaosRun(11);
    for (int i = 0; i < 20 * STEPS; i++) {
      run.step();
    }
    run.settle();
    run.check();
    assertThat(run.seen()).containsKeys("committed", "not written", "unknown", "unknown but written",
        "unknown and not written", "resync", "conflict", "resumed");
  }
}

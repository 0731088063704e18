package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.network.NetworkReconciler.Adoption;
import org.junit.jupiter.api.Test;

class AdoptionTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final EventLoop loop = environment.newLoop("networks");
  private int completed;
  private final Adoption adoption = new Adoption(loop, () -> completed++);

  @Test
  void completesOnceAllTasksAreOpenOrExited() {
    adoption.expect("a");
    adoption.expect("b");
    adoption.resolved("a");
    adoption.begin();
    adoption.expect("new");
    assertThat(adoption.isOver()).isFalse();

    adoption.resolved("b");

    assertThat(adoption.isOver()).isTrue();
    environment.runFor(Adoption.MAX_WAIT);
    assertThat(completed).isEqualTo(1);
  }

  @Test
  void missingTaskDelaysOthersOnlyUntilTimeout() {
    adoption.expect("lost");
    adoption.begin();
    environment.runFor(Adoption.MAX_WAIT.minusSeconds(1));
    assertThat(adoption.isOver()).isFalse();

    environment.runFor(Adoption.MAX_WAIT);

    assertThat(adoption.isOver()).isTrue();
    assertThat(completed).isEqualTo(1);
  }

  @Test
  void withoutTasksCompletesOnFirstManagerMessage() {
    assertThat(adoption.isOver()).isFalse();
    adoption.begin();
    assertThat(adoption.isOver()).isTrue();
  }
}

package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.simulation.DeployedStack.Program;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client exits with 0 once a deploy is being watched, so a worker's start must have ended by then. */
@Tag("longer")
class SlowStartsTest {

  private final DeployedStack shop = new DeployedStack(1, 1);

  @BeforeEach
  void deployAWorker() {
    assertThat(shop.deploy(shop.spec("worker", 1, Program.WORKER)).getState()).isEqualTo(State.SUCCEEDED);
  }

  @ParameterizedTest
  @CsvSource({"CRASHES_AFTER_A_SLOW_START, 0", "CRASHES_SOON, 10"})
  void failsBeforeTheWatch(Program program, int reportDelaySeconds) {
    shop.delayExitReports(reportDelaySeconds);

    awaitWatchOrFailure(program);

    assertThat(shop.newest().getFailure().getReason()).isEqualTo(Reason.TASK_EXITED);
    shop.outcome();
    assertThat(shop.running()).containsExactly("worker:1");
  }

  @Test
  void anIdleWorkerWaitsOnlyForTheSteadyTime() {
    assertThat(awaitWatchOrFailure(Program.WORKER)).isLessThan(Duration.ofSeconds(10));
    assertThat(shop.outcome().getState()).isEqualTo(State.SUCCEEDED);
  }

  @Test
  void aWorkerThatNeverStopsComputingPasses() {
    assertThat(awaitWatchOrFailure(Program.BUSY_WORKER)).isBetween(Duration.ofSeconds(35), Duration.ofSeconds(40));
    assertThat(shop.outcome().getState()).isEqualTo(State.SUCCEEDED);
  }

  private Duration awaitWatchOrFailure(Program program) {
    Instant start = shop.swarm.environment.now();
    shop.submit(shop.request(shop.spec("worker", 2, program)));
    shop.await(() -> shop.newest().getState() == State.WATCHING || shop.newest().hasFailure());
    return Duration.between(start, shop.swarm.environment.now());
  }
}

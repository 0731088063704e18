package io.swarmd.stacks.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.stacks.verify.Expectation.Tolerance;
import io.swarmd.store.control.AsyncCalls;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.TaskProbes.Served;
import io.swarmd.store.state.StoreState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TaskCheckTest {

  private static final Expectation PORT_80 = Expectation.of(Baseline.newBuilder().addPorts(80).build(),
      new ServiceTraits(Service.getDefaultInstance(), StoreState.of()), Tolerance.NONE);

  private final AsyncCalls calls = new AsyncCalls();
  private final TaskCheck check = new TaskCheck(calls.create(TaskCheck.POLICY, () -> { }), TaskCheck.STEADY, Instant.EPOCH);
  private Instant now = Instant.EPOCH;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 20, 300})
  void confirmsWithinThreeRoundTripsOfTheSteadyTime(int roundTripMillis) {
    Instant deadline = now.plus(TaskCheck.STEADY).plusMillis(3L * roundTripMillis);

    while (!check.isConfirmed() && !now.isAfter(deadline)) {
      Optional<Instant> due = check.probe(TaskCheckTest::listening, PORT_80, now);
      now = due.orElse(now.plusMillis(roundTripMillis));
      calls.deliver(now);
    }

    assertThat(check.isConfirmed()).isTrue();
    assertThat(now).isBetween(Instant.EPOCH.plus(TaskCheck.STEADY), deadline);
  }

  private static CompletableFuture<Optional<Served>> listening() {
    return CompletableFuture.completedFuture(Optional.of(new Served(Set.of(80), Map.of())));
  }
}

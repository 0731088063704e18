package io.swarmd.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a node probes, what it concludes, and what it sends. */
class ProxyChecksTest {

  private static final long SECOND = 1_000_000_000;

  private final ProbeSchedule<Integer> schedule = new ProbeSchedule<>(Duration.ofSeconds(10), 50);

  @Test
  void failureCountsWhenItRepeats() {
    schedule.setTargets(Set.of(1));
    schedule.run(_ -> ProbeResult.PASSED, 0);
    schedule.run(_ -> ProbeResult.REFUSED, 9 * SECOND);
    schedule.run(_ -> ProbeResult.REFUSED, 10 * SECOND);
    assertThat(schedule.result(1)).contains(ProbeResult.PASSED);
    schedule.run(_ -> ProbeResult.REFUSED, 11 * SECOND);
    assertThat(schedule.result(1)).contains(ProbeResult.REFUSED);
    assertThat(schedule.hasEverPassed(1)).isTrue();
  }

  @Test
  void roundsAreBoundedAndReachAllTargets() {
    schedule.setTargets(IntStream.range(0, 1000).boxed().collect(Collectors.toSet()));
    Set<Integer> probed = ConcurrentHashMap.newKeySet();
    for (int round = 1; round <= 20; round++) {
      schedule.run(target -> probed.add(target) ? ProbeResult.REFUSED : ProbeResult.PASSED, round * SECOND);
      assertThat(probed).hasSize(round * 50);
    }
  }

  @Test
  void routeFailsUntilARequestSucceedsOrErrorsAreOld() {
    ResponseStreak few = ResponseStreak.startingAt(List.of(0L, 9L, 0L, 0L, 7L)).after(List.of(0L, 9L, 0L, 0L, 11L), 0);
    ResponseStreak many = few.after(List.of(0L, 9L, 0L, 0L, 12L), 0);
    assertThat(few.isFailing()).isFalse();
    assertThat(many.after(many.answers(), 60 * SECOND).isFailing()).isTrue();
    assertThat(many.after(many.answers(), 601 * SECOND).isFailing()).isFalse();
    assertThat(many.after(List.of(0L, 10L, 0L, 0L, 99L), 0).isFailing()).isFalse();
  }

  @Test
  void unchangedChecksAreSentAgainOnlyOnRequest() {
    List<Boolean> withChecks = new ArrayList<>();
    CheckReporter reporter = new CheckReporter("proxy");
    reporter.sendTo(request -> {
      withChecks.add(request.hasChecks());
      return CompletableFuture.completedFuture(ReportProxyChecksResponse.newBuilder().setResend(withChecks.size() == 3).build());
    });
    IntStream.rangeClosed(0, 4).forEach(second -> reporter.report(ProxyChecks.getDefaultInstance(), second * SECOND));
    assertThat(withChecks).containsExactly(true, false, false, true);
  }
}

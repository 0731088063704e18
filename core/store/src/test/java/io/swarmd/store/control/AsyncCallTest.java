package io.swarmd.store.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AsyncCallTest {

  private final AsyncCalls calls = new AsyncCalls();
  private final AtomicInteger changes = new AtomicInteger();
  private final AsyncCall<String> call = calls.create(
      CallPolicy.withTimeout(Duration.ofSeconds(10)).retryAfter(Duration.ofSeconds(1), Duration.ofSeconds(3)),
      changes::incrementAndGet);
  private final List<CallResult<String>> results = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private Context context;

  private CompletableFuture<String> start() {
    CompletableFuture<String> response = new CompletableFuture<>();
    call.start(now, () -> {
      context = Context.current();
      return response;
    }, (result, _) -> results.add(result));
    return response;
  }

  private void advance(long seconds) {
    now = now.plusSeconds(seconds);
    calls.deliver(now);
  }

  @Test
  void responseWakesTheLoopAndWinsOverAnOverdueTimeout() {
    AtomicInteger wakes = new AtomicInteger();
    calls.wakeBy(wakes::incrementAndGet);
    start().complete("done");
    assertThat(wakes).hasValue(1);
    assertThat(results).isEmpty();

    advance(60);

    assertThat(results).containsExactly(new CallResult.Succeeded<>("done"));
    assertThat(changes).hasValue(1);
    assertThat(calls.nextWake()).isEmpty();
  }

  @Test
  void timeoutIsUnknownAndItsLateResponseDoesNotEndTheRetry() {
    CompletableFuture<String> late = start();
    advance(9);
    assertThat(context.isCancelled()).isFalse();
    advance(1);
    assertThat(context.isCancelled()).isTrue();

    start();
    late.complete("late");
    advance(0);

    assertThat(results).singleElement().isInstanceOf(CallResult.Unknown.class);
    assertThat(call.isRunning()).isTrue();
  }

  @Test
  void lostConnectionIsUnknownAndRejectionIsFailure() {
    assertThat(CallResult.ofFailure(Status.UNAVAILABLE.asException())).isInstanceOf(CallResult.Unknown.class);
    assertThat(CallResult.ofFailure(Status.NOT_FOUND.asException())).isInstanceOf(CallResult.Failed.class);
  }

  @Test
  void exceptionOfTheRequestIsItsResult() {
    RuntimeException thrown = new IllegalStateException();
    call.start(now, () -> {
      throw thrown;
    });
    advance(0);

    assertThat(call.result()).contains(new CallResult.Failed<>(thrown));
  }

  @Test
  void retryDelayDoublesUpToItsMaximumAndSuccessResetsIt() {
    assertThat(List.of(failOnce(), failOnce(), failOnce(), failOnce())).containsExactly(1L, 2L, 3L, 3L);
    assertThat(changes).hasValue(8);
    assertThat(call.hasFailedFor(Duration.ofSeconds(8), now)).isTrue();

    start().complete("done");
    advance(0);

    assertThat(failOnce()).isOne();
    assertThat(call.hasFailedFor(Duration.ofSeconds(8), now)).isFalse();
  }

  /** Returns the retry delay in seconds. */
  private long failOnce() {
    start().completeExceptionally(new IllegalStateException());
    advance(0);
    assertThat(call.isReady()).isFalse();
    long delay = Duration.between(now, calls.nextWake().orElseThrow()).toSeconds();
    advance(delay);
    assertThat(call.isReady()).isTrue();
    return delay;
  }

  @Test
  void cancelledAttemptHasNoResult() {
    start().complete("done");
    call.cancel();
    advance(60);

    assertThat(context.isCancelled()).isTrue();
    assertThat(results).isEmpty();
    assertThat(changes).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {-3600, 3600})
  void settingTheClockNeitherCausesNorPreventsATimeout(int jumpSeconds) {
    start();
    now = now.plusSeconds(jumpSeconds);
    calls.restartTimers(now);

    advance(9);
    assertThat(call.isRunning()).isTrue();
    advance(1);
    assertThat(call.isRunning()).isFalse();
  }
}

package io.swarmd.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The timeout detects tasks that are missing or too late: no test waits for a fixed time. */
@Timeout(60)
class ThreadLoopTest {

  private static final Duration SHORT = Duration.ofNanos(1);

  private final EventLoop loop = new RealEnvironment().newLoop("tested");
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  @AfterEach
  void tearDown() {
    loop.close();
  }

  @Test
  void tasksOfManyThreadsRunOneByOneAndThoseOfEachInOrder() throws InterruptedException {
    int threads = 4;
    int tasks = 20_000;
    List<List<Integer>> seen = IntStream.range(0, threads).<List<Integer>>mapToObj(i -> new ArrayList<>()).toList();
    int[] runs = new int[1];
    List<Thread> givers = IntStream.range(0, threads).mapToObj(giver -> Thread.ofPlatform().start(() -> {
      for (int i = 0; i < tasks; i++) {
        int number = i;
        loop.execute(() -> {
          runs[0]++;
          seen.get(giver).add(number);
        });
      }
    })).toList();
    for (Thread giver : givers) {
      giver.join();
    }
    loop.execute(() -> done.complete(null));
    done.join();
    assertThat(runs[0]).isEqualTo(threads * tasks);
    assertThat(seen).allSatisfy(numbers -> assertThat(numbers).isSorted());
  }

  @Test
  @Tag("longer")
  void loopGoingIdleMissesNoTask() {
    EventLoop other = new RealEnvironment().newLoop("other");
    pass(100_000, loop, other);
    done.join();
    other.close();
  }

  /** Each loop is idle until the other gives it the next task. */
  private void pass(int left, EventLoop to, EventLoop next) {
    if (left == 0) {
      done.complete(null);
    } else {
      to.execute(() -> pass(left - 1, next, to));
    }
  }

  @Test
  void timersRunByDeadlineThenCreationOrder() {
    List<String> seen = new ArrayList<>();
    // Java links a lambda at its first use. On a busy machine that could exceed the gap between the timers.
    Runnable first = () -> seen.add("first");
    Runnable second = () -> seen.add("second");
    loop.execute(() -> {
      loop.schedule(Duration.ofSeconds(Long.MAX_VALUE / 1_000_000_000), () -> seen.add("never"));
      loop.schedule(Duration.ofMillis(900), () -> done.complete(null));
      loop.schedule(Duration.ofMillis(600), second);
      loop.schedule(Duration.ofMillis(300), first);
    });
    done.join();
    assertThat(seen).containsExactly("first", "second");
  }

  @Test
  void aTimerRunsAlthoughTasksNeverEnd() {
    loop.schedule(Duration.ofMillis(1), () -> done.complete(null));
    loop.execute(this::resubmitUntilDone);
    done.join();
  }

  private void resubmitUntilDone() {
    if (!done.isDone()) {
      loop.execute(this::resubmitUntilDone);
    }
  }

  @Test
  void aTaskRunsAlthoughTimersAreAlwaysDue() {
    loop.execute(() -> {
      wakeAgainUntilDone(SHORT);
      wakeAgainUntilDone(Duration.ZERO);
      loop.execute(() -> done.complete(null));
    });
    done.join();
  }

  private void wakeAgainUntilDone(Duration delay) {
    if (!done.isDone()) {
      loop.schedule(delay, () -> wakeAgainUntilDone(delay));
    }
  }

  @Test
  void aTimerThatItsLoopCancelsNeverRunsEvenWhenItWasDue() {
    List<String> seen = new ArrayList<>();
    loop.execute(() -> {
      Timer due = loop.schedule(Duration.ZERO, () -> seen.add("due"));
      Timer soon = loop.schedule(SHORT, () -> seen.add("soon"));
      due.cancel();
      soon.cancel();
      loop.schedule(Duration.ofMillis(1), () -> done.complete(null));
    });
    done.join();
    assertThat(seen).isEmpty();
  }

  @Test
  void neitherAnExceptionNorAnInterruptOfATaskReachesTheNext() {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    loop.execute(() -> {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("meant to be logged");
    });
    loop.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
    assertThat(interrupted.join()).isFalse();
  }

  @Test
  void aClosedLoopRunsNothingMoreAndItsThreadEnds() throws InterruptedException {
    List<String> seen = new ArrayList<>();
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    loop.execute(() -> {
      assertThat(loop.inLoop()).isTrue();
      loop.execute(() -> seen.add("queued"));
      loop.schedule(SHORT, () -> seen.add("timer"));
      loop.close();
      thread.complete(Thread.currentThread());
    });
    thread.join().join();
    loop.execute(() -> seen.add("late"));
    assertThat(loop.inLoop()).isFalse();
    assertThat(seen).isEmpty();
  }

  @Test
  void idleLoopExitsWhenClosed() throws InterruptedException {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    loop.execute(() -> thread.complete(Thread.currentThread()));
    Thread sleeping = thread.join();
    loop.close();
    sleeping.join();
    assertThat(sleeping.isAlive()).isFalse();
  }

  @Test
  void idleThreadEndsAndTheNextTaskStartsAnother() throws Exception {
    try (ThreadLoop idle = new ThreadLoop("idle", Duration.ofMillis(1))) {
      Thread first = CompletableFuture.supplyAsync(Thread::currentThread, idle).get(30, TimeUnit.SECONDS);
      assertThat(first.join(Duration.ofSeconds(30))).isTrue();

      CompletableFuture<Boolean> inLoop = new CompletableFuture<>();
      idle.schedule(Duration.ofMillis(20), () -> inLoop.complete(idle.inLoop()));

      assertThat(inLoop.get(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void losesNoTaskWhileItsThreadEnds() throws Exception {
    try (ThreadLoop idle = new ThreadLoop("idle", Duration.ZERO)) {
      for (int round = 0; round < 500; round++) {
        assertThat(CompletableFuture.supplyAsync(idle::inLoop, idle).get(30, TimeUnit.SECONDS)).isTrue();
      }
    }
  }
}

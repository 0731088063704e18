package io.swarmd.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SharedLoopTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final SharedLoop shared = new SharedLoop(environment, "shared");
  private final EventLoop one = shared.newLoop("one");
  private final EventLoop two = shared.newLoop("two");
  private final List<String> seen = new ArrayList<>();

  @Test
  void tasksOfAllLoopsRunInSubmissionOrder() {
    one.schedule(Duration.ofSeconds(1), () -> seen.add("timer"));
    two.execute(() -> seen.add("first"));
    one.execute(() -> seen.add("second"));
    environment.runFor(Duration.ofSeconds(1));
    assertThat(seen).containsExactly("first", "second", "timer");
  }

  @Test
  void loopsAreSeparate() {
    one.execute(() -> seen.add("in one: " + one.inLoop() + ", in two: " + two.inLoop()));
    two.schedule(Duration.ZERO, () -> seen.add("in one: " + one.inLoop() + ", in two: " + two.inLoop()));
    environment.runDue();
    assertThat(seen).containsExactly("in one: true, in two: false", "in one: false, in two: true");
    assertThat(one.inLoop()).isFalse();
    assertThat(one.name()).isEqualTo("one");
  }

  @Test
  void aClosedLoopRunsNothingAndLeavesTheOthersAlone() {
    one.execute(() -> seen.add("queued"));
    one.schedule(Duration.ofHours(12), () -> seen.add("timer"));
    two.execute(() -> seen.add("two"));
    one.close();
    one.execute(() -> seen.add("late"));
    one.schedule(Duration.ofHours(1), () -> seen.add("late timer"));
    environment.runDue();
    assertThat(environment.untilNext()).as("no timer of a closed loop is kept").isNull();
    assertThat(seen).containsExactly("two");
  }

  @Test
  void aCancelledTimerDoesNotRun() {
    Timer timer = one.schedule(Duration.ofSeconds(1), () -> seen.add("cancelled"));
    one.execute(timer::cancel);
    environment.runFor(Duration.ofSeconds(2));
    assertThat(seen).isEmpty();
  }

  @Test
  @Timeout(60)
  void busyLoopReleasesSharedThread() throws InterruptedException {
    SharedLoop threads = new SharedLoop(new RealEnvironment(), "shared");
    EventLoop busy = threads.newLoop("busy");
    EventLoop other = threads.newLoop("other");
    BlockingQueue<String> ran = new LinkedBlockingQueue<>();
    CountDownLatch otherRan = new CountDownLatch(1);
    busy.execute(() -> {
      workLong();
      ran.add(Thread.currentThread().getName());
    });
    busy.execute(() -> {
      ran.add(Thread.currentThread().getName());
      other.execute(() -> {
        ran.add(Thread.currentThread().getName());
        otherRan.countDown();
      });
      // This would never end if the loop had to wait for the other one.
      await(otherRan);
    });
    assertThat(List.of(ran.take(), ran.take(), ran.take())).containsExactly("shared", "busy", "shared");
    busy.close();
    other.close();
  }

  @Test
  @Timeout(60)
  void aLoopWokenDuringALongTaskOfAnotherDoesNotWaitForIt() throws InterruptedException {
    SharedLoop threads = new SharedLoop(new RealEnvironment(), "shared");
    EventLoop slow = threads.newLoop("slow");
    EventLoop other = threads.newLoop("other");
    CountDownLatch otherRan = new CountDownLatch(1);
    CountDownLatch slowEnded = new CountDownLatch(1);
    slow.execute(() -> {
      workLong();
      other.execute(otherRan::countDown);
      await(otherRan);
      slowEnded.countDown();
    });
    slowEnded.await();
    slow.close();
    other.close();
  }

  private static void workLong() {
    long began = System.nanoTime();
    while (System.nanoTime() - began <= SharedLoop.LONG_TASK.toNanos()) {
      Thread.onSpinWait();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }
}

package io.swarmd.loop;

import java.time.Duration;
import java.time.Instant;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.random.RandomGenerator;

/**
 * A simulated machine: time stands still while a task runs and then jumps to the next one. All loops share one queue, ordered by
 * time and then by arrival; tasks of one loop keep their order. The same seed gives the same run.
 *
 * <p>Single-threaded: all calls, including those that advance time, must come from one thread.
 */
public final class SimulatedEnvironment implements Environment {

  /** A task and its due time; {@code arrival} orders tasks with the same time. */
  private record Event(long atNanos, long arrival, SimulatedLoop loop, Runnable task) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(arrival, other.arrival);
    }
  }

  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private final Random random;
  private final Instant origin = Instant.parse("2026-01-01T00:00:00Z");
  private long nowNanos;
  private long arrivals;
  private Duration wallClockShift = Duration.ZERO;
  private SimulatedLoop running;

  public SimulatedEnvironment(long seed) {
    this.random = new Random(seed);
  }

  @Override
  public Instant now() {
    return origin.plusNanos(nowNanos).plus(wallClockShift);
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public EventLoop newLoop(String name) {
    return new SimulatedLoop(name);
  }

  /** Makes the wall clock jump, forward or back; does not affect timers. */
  public void shiftWallClock(Duration by) {
    wallClockShift = wallClockShift.plus(by);
  }

  /** Runs the next task and advances time to its due time; returns false when none is waiting. */
  public boolean step() {
    Event next = queue.poll();
    if (next == null) {
      return false;
    }
    nowNanos = Math.max(nowNanos, next.atNanos);
    if (!next.loop.closed) {
      running = next.loop;
      try {
        next.task.run();
      } finally {
        running = null;
      }
    }
    return true;
  }

  /** Advances time by this duration and runs all tasks that become due, including those at its end. */
  public void runFor(Duration span) {
    long end = nowNanos + span.toNanos();
    while (!queue.isEmpty() && queue.peek().atNanos <= end) {
      step();
    }
    nowNanos = end;
  }

  /** Runs all tasks that are due now, without advancing time. */
  public void runDue() {
    runFor(Duration.ZERO);
  }

  /** The time until the next task; null when none is waiting. */
  public Duration untilNext() {
    return queue.isEmpty() ? null : Duration.ofNanos(Math.max(0, queue.peek().atNanos - nowNanos));
  }

  /** A loop of this machine. A task that throws ends the run, which is what a test wants. */
  private final class SimulatedLoop implements EventLoop {

    private final String name;
    private boolean closed;

    SimulatedLoop(String name) {
      this.name = name;
    }

    @Override
    public void execute(Runnable task) {
      enqueue(nowNanos, task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      Event event = enqueue(nowNanos + Math.max(0, delay.toNanos()), task);
      return () -> queue.remove(event);
    }

    private Event enqueue(long atNanos, Runnable task) {
      Event event = new Event(atNanos, arrivals++, this, task);
      if (!closed) {
        queue.add(event);
      }
      return event;
    }

    @Override
    public boolean inLoop() {
      return running == this;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}

package io.swarmd.loop;

import java.time.Duration;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loop on its own thread, which starts with the first task and ends after a while without tasks and timers.
 * It uses a lock-free queue and wakes the thread only when it sleeps.
 * Timers belong to the thread: when one is due, its task is added to the end of the queue, so that neither timers nor other tasks
 * can starve.
 */
final class ThreadLoop implements EventLoop {

  private static final Logger log = LoggerFactory.getLogger(ThreadLoop.class);
  /** 146 years: times further away could not be compared. */
  private static final long LONGEST_DELAY_NANOS = Long.MAX_VALUE / 2;
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(20);

  /** The state of the thread; whoever changes it to {@code AWAKE} must start or wake the thread. */
  private enum State {
    NEW,
    ASLEEP,
    AWAKE
  }

  private final String name;
  private final long keepAliveNanos;
  private volatile Thread thread;
  private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  /** Ordered by due time; used by the thread only. */
  private final TreeSet<Delayed> timers = new TreeSet<>();
  private final AtomicLong timersMade = new AtomicLong();
  private volatile boolean closed;

  ThreadLoop(String name) {
    this(name, KEEP_ALIVE);
  }

  ThreadLoop(String name, Duration keepAlive) {
    this.name = name;
    this.keepAliveNanos = keepAlive.toNanos();
    this.thread = newThread();
  }

  private Thread newThread() {
    return Thread.ofPlatform().daemon().name(name).unstarted(this::work);
  }

  @Override
  public void execute(Runnable task) {
    if (closed) {
      log.trace("loop {} is closed, a task is dropped", name);
      return;
    }
    tasks.add(task);
    wake();
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    long nanos = Math.clamp(delay.toNanos(), 0, LONGEST_DELAY_NANOS);
    Delayed timer = new Delayed(System.nanoTime() + nanos, timersMade.getAndIncrement(), task);
    if (!delay.isPositive()) {
      execute(timer);
    } else {
      onThread(() -> timers.add(timer));
    }
    return () -> {
      timer.cancelled = true;
      onThread(() -> timers.remove(timer));
    };
  }

  private void onThread(Runnable task) {
    if (inLoop()) {
      task.run();
    } else {
      execute(task);
    }
  }

  private void wake() {
    State before = state.get();
    if (before != State.AWAKE && state.compareAndSet(before, State.AWAKE)) {
      if (before == State.NEW) {
        thread.start();
      } else {
        LockSupport.unpark(thread);
      }
    }
  }

  private void work() {
    while (!closed) {
      // An interrupt during one task must not affect the next one or keep the thread from sleeping.
      Thread.interrupted();
      queueDueTimers();
      Runnable task = tasks.poll();
      if (task != null) {
        run(task);
      } else if (sleep()) {
        retire();
        return;
      }
    }
    tasks.clear();
    timers.clear();
  }

  private void queueDueTimers() {
    while (!timers.isEmpty() && timers.first().remainingNanos() <= 0) {
      tasks.add(timers.pollFirst());
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      log.error("a task of loop {} failed", name, failure);
    }
  }

  /**
   * Checks the queue once more after setting the state: a caller that adds a task either sees the state, or its task is found
   * here.
   *
   * @return whether the loop has been idle for so long that its thread should end
   */
  private boolean sleep() {
    long began = System.nanoTime();
    state.set(State.ASLEEP);
    if (tasks.isEmpty() && !closed) {
      if (timers.isEmpty()) {
        LockSupport.parkNanos(this, keepAliveNanos);
      } else {
        LockSupport.parkNanos(this, timers.first().remainingNanos());
      }
    }
    state.set(State.AWAKE);
    return timers.isEmpty() && tasks.isEmpty() && System.nanoTime() - began >= keepAliveNanos;
  }

  /** The next thread is created here, so that it inherits nothing from whoever wakes the loop. */
  private void retire() {
    thread = newThread();
    state.set(State.NEW);
    if (!tasks.isEmpty()) {
      wake();
    }
  }

  @Override
  public boolean inLoop() {
    return Thread.currentThread() == thread;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void close() {
    closed = true;
    if (state.get() != State.NEW) {
      wake();
    }
  }

  /** A task with its due time; among equal times the one created first runs first. */
  private static final class Delayed implements Runnable, Comparable<Delayed> {

    private final long dueNanos;
    private final long number;
    private final Runnable task;
    private volatile boolean cancelled;

    Delayed(long dueNanos, long number, Runnable task) {
      this.dueNanos = dueNanos;
      this.number = number;
      this.task = task;
    }

    long remainingNanos() {
      return dueNanos - System.nanoTime();
    }

    @Override
    public void run() {
      if (!cancelled) {
        task.run();
      }
    }

    /** The monotonic clock's nanoseconds may overflow, so only the difference shows which is earlier. */
    @Override
    public int compareTo(Delayed other) {
      long distance = dueNanos - other.dueNanos;
      return distance != 0 ? Long.signum(distance) : Long.compare(number, other.number);
    }
  }
}

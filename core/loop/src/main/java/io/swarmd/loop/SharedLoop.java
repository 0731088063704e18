package io.swarmd.loop;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An environment whose loops share one loop of another environment, and so one thread, while they have little work: an event that
 * wakes several of them wakes only one thread. A loop with much work moves to its own thread until it is done, and so does one
 * that is woken while another runs a long task. Each is still a separate loop, closed separately. Thread-safe.
 */
public final class SharedLoop extends ForwardingEnvironment {

  /** A loop that works for longer gets its own thread, now and when it is woken next. */
  static final Duration LONG_TASK = Duration.ofMillis(1);

  private final EventLoop shared;
  /** When the shared thread's current task started. */
  private volatile Optional<Long> taskStarted = Optional.empty();

  /** @param name of the shared loop */
  public SharedLoop(Environment environment, String name) {
    super(environment);
    this.shared = environment.newLoop(name);
  }

  @Override
  public EventLoop newLoop(String name) {
    return new MemberLoop(name);
  }

  private boolean isLong(long sinceNanos) {
    return monotonicNanos() - sinceNanos > LONG_TASK.toNanos();
  }

  /** One of the loops. It has its own task queue; each turn, on whatever thread, runs one task. */
  private final class MemberLoop implements EventLoop {

    private final String name;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Set<SharedTimer> timers = ConcurrentHashMap.newKeySet();
    /**
     * Whether a turn is running or requested: there is one at a time. The thread that sets it has exclusive access to what
     * follows.
     */
    private final AtomicBoolean active = new AtomicBoolean();
    private long activeSince;
    private boolean busy;
    private volatile EventLoop own;
    /** The loop on which a task of this loop is running now. */
    private volatile EventLoop running;
    private volatile boolean closed;

    MemberLoop(String name) {
      this.name = name;
    }

    @Override
    public void execute(Runnable task) {
      if (!closed) {
        tasks.add(task);
        begin();
      }
    }

    private void begin() {
      if (!tasks.isEmpty() && active.compareAndSet(false, true)) {
        activeSince = monotonicNanos();
        requestTurn();
      }
    }

    private void requestTurn() {
      EventLoop next = busy || taskStarted.filter(SharedLoop.this::isLong).isPresent() ? ownLoop() : shared;
      next.execute(() -> runTurn(next));
    }

    private EventLoop ownLoop() {
      if (own == null) {
        own = environment.newLoop(name);
        if (closed) {
          own.close();
        }
      }
      return own;
    }

    private void runTurn(EventLoop here) {
      Runnable task = tasks.poll();
      running = here;
      if (here == shared) {
        taskStarted = Optional.of(monotonicNanos());
      }
      try {
        if (task != null && !closed) {
          task.run();
        }
      } finally {
        running = null;
        if (here == shared) {
          taskStarted = Optional.empty();
        }
        scheduleNext();
      }
    }

    private void scheduleNext() {
      busy = isLong(activeSince);
      if (closed) {
        tasks.clear();
      } else if (!tasks.isEmpty()) {
        requestTurn();
      } else {
        active.set(false);
        begin();
      }
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      SharedTimer alarm = new SharedTimer(task);
      timers.add(alarm);
      if (delay.isPositive()) {
        EventLoop here = running;
        alarm.timer = (here != null && here.inLoop() ? here : shared).schedule(delay, () -> execute(alarm));
      } else {
        execute(alarm);
      }
      if (closed) {
        alarm.cancel();
      }
      return alarm;
    }

    @Override
    public boolean inLoop() {
      EventLoop here = running;
      return here != null && here.inLoop();
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void close() {
      closed = true;
      timers.forEach(SharedTimer::cancel);
      EventLoop made = own;
      if (made != null) {
        made.close();
      }
    }

    /** A timer of this loop; the loop keeps it until it has run or is cancelled, so that nothing of a closed loop is retained. */
    private final class SharedTimer implements Runnable, Timer {

      private final Runnable task;
      private volatile Timer timer = () -> {};

      SharedTimer(Runnable task) {
        this.task = task;
      }

      @Override
      public void run() {
        if (timers.remove(this)) {
          task.run();
        }
      }

      @Override
      public void cancel() {
        timers.remove(this);
        timer.cancel();
      }
    }
  }
}

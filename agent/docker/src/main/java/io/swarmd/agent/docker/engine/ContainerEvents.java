package io.swarmd.agent.docker.engine;

import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.loop.Backoff;
import java.io.Closeable;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for conditions on the containers of tasks, with one event stream for all of them. An event only triggers a new check, as
 * does the reconnection after the Engine was away. The event itself is not used, so that a repeated event does no harm (dispatch
 * sheet, 5.6.4).
 */
public final class ContainerEvents implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ContainerEvents.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));
  private static final Duration POLL_PAUSE = Duration.ofSeconds(1);
  /** The event names of Docker and those of Podman. */
  private static final String[] EVENTS = {"start", "die", "died", "destroy", "remove", "health_status", "unpause"};

  private final Engine engine;
  private final String label;
  private final String taskLabel;
  private final Executor threads;
  private final Runnable opened;
  private final Map<String, Set<Watch>> watches = new ConcurrentHashMap<>();
  private final AtomicInteger losses = new AtomicInteger();
  private volatile Stream current = new Stream();
  private volatile Runnable lost = () -> { };
  private volatile BooleanSupplier liveRestore = () -> false;
  private volatile boolean connected;
  private volatile boolean closed;
  /**
   * Events from this second on are requested: at first the time of the start, then that of the last event. Repeated events do no
   * harm.
   */
  private volatile long since = Instant.now().getEpochSecond();

  /**
   * @param label {@code name=value}, a label of the containers
   * @param taskLabel the label with the task's id
   * @param opened called each time the stream is open, before any condition is checked
   */
  public ContainerEvents(Engine engine, String label, String taskLabel, Executor threads, Runnable opened) {
    this.engine = engine;
    this.label = label;
    this.taskLabel = taskLabel;
    this.threads = threads;
    this.opened = opened;
  }

  /** Sets what to call each time an open stream has ended. */
  public void onLost(Runnable action) {
    lost = action;
  }

  /** @param enabled asked when a stream ends, because the next Engine may have another setting */
  public void setLiveRestore(BooleanSupplier enabled) {
    liveRestore = enabled;
  }

  /** How often an Engine without live-restore has ended an open stream. */
  public int losses() {
    return losses.get();
  }

  /** Reads events until closed. */
  public void listen() {
    threads.execute(this::listenUntilClosed);
  }

  /** Stops reading events. Conditions that are still waited for never complete. */
  @Override
  public void close() {
    closed = true;
    current.close();
  }

  private void listenUntilClosed() {
    Duration pause = BACKOFF.initial();
    while (true) {
      Stream stream = new Stream();
      current = stream;
      if (closed) {
        return;
      }
      String end = stream.untilItEnds();
      if (stream.wasOpen && !closed) {
        losses.addAndGet(liveRestore.getAsBoolean() ? 0 : 1);
        lost.run();
        pause = BACKOFF.initial();
        log.warn("{}: its tasks keep their states until it is back", end);
      }
      connected = false;
      LockSupport.parkNanos(pause.toNanos());
      pause = BACKOFF.next(pause);
    }
  }

  /** One connection to the event stream. */
  private final class Stream extends AnswerStream<Event> {

    private volatile boolean wasOpen;

    /** Blocks until the stream has ended; returns the reason. */
    String untilItEnds() {
      String from = Long.toString(since);
      try {
        engine.read(client -> {
          client.eventsCmd().withEventTypeFilter(EventType.CONTAINER).withEventFilter(EVENTS).withLabelFilter(label)
              .withSince(from).exec(this);
          return end.join();
        });
        return "the Engine at " + engine.address() + " closed its event stream";
      } catch (RuntimeException failure) {
        return failure.getMessage();
      }
    }

    @Override
    public void onStart(Closeable stream) {
      super.onStart(stream);
      if (end.isDone()) {
        return;
      }
      wasOpen = true;
      connected = true;
      log.info("listening to the Engine at {}", engine.address());
      opened.run();
      watches.values().forEach(ofTask -> ofTask.forEach(Watch::wakeUp));
    }

    @Override
    public void onNext(Event event) {
      if (event.getTime() != null) {
        since = event.getTime();
      }
      if (event.getActor() != null && event.getActor().getAttributes() != null) {
        wakeUp(event.getActor().getAttributes().getOrDefault(taskLabel, ""));
      }
    }
  }

  /** Checks all conditions for a task. */
  public void wakeUp(String taskId) {
    watches.getOrDefault(taskId, Set.of()).forEach(Watch::wakeUp);
  }

  /** The same after a moment, for a change that has no event. */
  public void wakeUpSoon(String taskId) {
    CompletableFuture.delayedExecutor(POLL_PAUSE.toMillis(), TimeUnit.MILLISECONDS).execute(() -> wakeUp(taskId));
  }

  /**
   * Checks a condition now, and again whenever something happens to the task's container, on a thread that may block. Completes
   * when the condition returns true, and fails when it throws. While the Engine cannot be reached, the check is repeated.
   * Cancelling the future ends the checks.
   */
  public CompletableFuture<Void> until(String taskId, BooleanSupplier look) {
    Watch watch = new Watch(look);
    watches.compute(taskId, (id, others) -> {
      Set<Watch> all = others == null ? ConcurrentHashMap.newKeySet() : others;
      all.add(watch);
      return all;
    });
    watch.result.whenComplete((nothing, failure) -> watches.computeIfPresent(taskId, (id, all) -> {
      all.remove(watch);
      return all.isEmpty() ? null : all;
    }));
    watch.wakeUp();
    return watch.result;
  }

  /** A condition to wait for. An event during a check causes another check. */
  private final class Watch {

    private final BooleanSupplier look;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private boolean looking;
    private boolean again;

    Watch(BooleanSupplier look) {
      this.look = look;
    }

    synchronized void wakeUp() {
      again = true;
      if (!looking) {
        looking = true;
        threads.execute(this::lookWhileAsked);
      }
    }

    private synchronized boolean isAsked() {
      looking = again && !result.isDone();
      again = false;
      return looking;
    }

    private void lookWhileAsked() {
      while (isAsked()) {
        try {
          if (look.getAsBoolean()) {
            result.complete(null);
          }
        } catch (TemporaryFailure away) {
          lookLater();
        } catch (RuntimeException | Error failure) {
          result.completeExceptionally(failure);
        }
      }
    }

    /**
     * Checks again after a pause. The event stream would also report the Engine's return, but may not have noticed its absence.
     */
    private void lookLater() {
      if (connected) {
        LockSupport.parkNanos(POLL_PAUSE.toNanos());
        wakeUp();
      }
    }
  }
}

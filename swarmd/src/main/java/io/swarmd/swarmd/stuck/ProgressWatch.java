package io.swarmd.swarmd.stuck;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.Store;
import io.swarmd.store.StoreException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Regularly sends the leader's store a request that writes nothing, but is answered only if the store's loop, the entries in
 * flight and their application make progress. If there is no answer for half a minute, for whatever reason, the manager logs
 * that, stops serving until an answer arrives, and transfers leadership; at most once a minute. After two more
 * minutes it is restarted.
 */
public final class ProgressWatch implements AutoCloseable {

  /** After this time without progress a store counts as stuck. */
  public static final Duration STUCK_AFTER = Duration.ofSeconds(30);
  /** The shortest time between two transfers of leadership. */
  public static final Duration BETWEEN = Duration.ofMinutes(1);

  private static final Logger log = LoggerFactory.getLogger(ProgressWatch.class);
  private static final Duration LOOK = Duration.ofSeconds(5);
  /** Counted, because a paused process would look stuck by the clock. */
  private static final int LOOKS_UNTIL_RESTART = 25;

  /** The manager that is watched. */
  public interface Watched {

    /** Reports to others whether this manager works. */
    void serving(boolean serving);

    /** Transfers leadership to another manager; fails with a text when that is not possible. */
    CompletableFuture<Void> giveUpLeadership();

    /** Stops the manager, and starts it again from its files. */
    void restart();
  }

  private final Environment environment;
  private final EventLoop loop;
  private final Store store;
  private final Watched manager;
  /** Since when an answer is missing, in monotonic nanoseconds. */
  private Optional<Long> missingSince = Optional.empty();
  private Optional<Long> gaveUpAt = Optional.empty();
  private boolean asking;
  private boolean stuck;
  private int stuckLooks;

  /** Starts to watch. */
  public ProgressWatch(Environment environment, Store store, Watched manager) {
    this.environment = environment;
    this.loop = environment.newLoop("progress-watch");
    this.store = store;
    this.manager = manager;
    loop.schedule(LOOK, this::look);
  }

  @Override
  public void close() {
    loop.close();
  }

  private void look() {
    long now = environment.monotonicNanos();
    boolean leads = store.leading().isPresent();
    if (missingSince.filter(since -> now - since >= STUCK_AFTER.toNanos()).isPresent()) {
      reportStuck(leads, now);
    }
    if (leads && !asking) {
      missingSince = missingSince.or(() -> Optional.of(now));
      ask();
    }
    loop.schedule(LOOK, this::look);
  }

  private void ask() {
    asking = true;
    store.update(transaction -> null).whenCompleteAsync((nothing, failure) -> answered(failure), loop);
  }

  /** A refusal counts as an answer, too, except when the store's queue is full. */
  private void answered(Throwable failure) {
    asking = false;
    if (failure instanceof StoreException refused && refused.reason() == StoreException.Reason.BUSY) {
      return;
    }
    missingSince = Optional.empty();
    if (stuck) {
      stuck = false;
      stuckLooks = 0;
      log.info("the store makes progress: this manager serves again");
      manager.serving(true);
    }
  }

  private void reportStuck(boolean leads, long now) {
    if (!stuck) {
      stuck = true;
      manager.serving(false);
      log.error("the store has made no progress for {} s: this manager serves nothing until it does",
          STUCK_AFTER.toSeconds());
      ThreadStacks.lines().forEach(line -> log.error("while the store is stuck: {}", line));
    }
    if (++stuckLooks % LOOKS_UNTIL_RESTART == 0) {
      manager.restart();
      return;
    }
    if (leads && gaveUpAt.filter(at -> now - at < BETWEEN.toNanos()).isEmpty()) {
      gaveUpAt = Optional.of(now);
      manager.giveUpLeadership().whenComplete((done, failure) -> {
        if (failure == null) {
          log.warn("giving up leadership, as the store makes no progress");
        } else {
          log.warn("keeping leadership, although the store makes no progress: {}", failure.getMessage());
        }
      });
    }
  }

  /** Stack traces of this process's threads, for finding out why it makes no progress. */
  static final class ThreadStacks {

    private static final int FRAMES = 25;
    private static final List<String> OURS = List.of("io.swarmd.", "org.apache.ratis.", "org.rocksdb.");

    private ThreadStacks() {}

    /** A line for each thread that runs our code or that of the log, innermost call first; idle ones are left out. */
    static List<String> lines() {
      return Thread.getAllStackTraces().entrySet().stream()
          .filter(entry -> Arrays.stream(entry.getValue()).anyMatch(ThreadStacks::isOurs))
          .sorted(Comparator.comparing(entry -> entry.getKey().getName()))
          .map(ThreadStacks::line).toList();
    }

    private static boolean isOurs(StackTraceElement frame) {
      return OURS.stream().anyMatch(frame.getClassName()::startsWith);
    }

    private static String line(Map.Entry<Thread, StackTraceElement[]> entry) {
      return entry.getKey().getName() + " (" + entry.getKey().getState() + "): " + Arrays.stream(entry.getValue())
          .limit(FRAMES).map(StackTraceElement::toString).collect(Collectors.joining(" < "));
    }
  }
}

package io.swarmd.swarmd.manager;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.Store;
import io.swarmd.swarmd.failure.FailureMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the leader's parts when this manager wins leadership, after the cluster's first objects are written, and stops all of
 * them when it is lost. The parts of one term are stopped before those of the next are started. Everything runs on one loop.
 */
final class Leadership implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Leadership.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /** A part that runs only while this manager leads. */
  record Part(String name, LongFunction<AutoCloseable> start) {}

  private record Running(String name, AutoCloseable part) {}

  private final EventLoop loop;
  private final Supplier<CompletableFuture<?>> firstObjects;
  private final List<Part> parts;
  private final Deque<Running> running = new ArrayDeque<>();
  private Optional<Long> term = Optional.empty();
  private boolean closed;

  /**
   * @param firstObjects creates the objects that every cluster needs, if they are missing, and migrates the state
   * @param parts in the order of their start; stopped in reverse order
   */
  Leadership(Environment environment, Store store, Supplier<CompletableFuture<?>> firstObjects, List<Part> parts) {
    this.loop = environment.newLoop("leadership");
    this.firstObjects = firstObjects;
    this.parts = List.copyOf(parts);
    store.onLeadership(loop, this::changed);
  }

  private void changed(Optional<Long> leading) {
    if (closed || leading.equals(term)) {
      return;
    }
    stopAll();
    term = leading;
    leading.ifPresentOrElse(this::begin, () -> log.debug("this manager does not lead"));
  }

  private void begin(long won) {
    log.info("this manager leads in term {}", won);
    firstObjects.get().whenComplete((written, failure) -> loop.execute(() -> {
      if (!stillLeads(won)) {
        return;
      }
      if (failure != null) {
        log.warn("the cluster's first objects are not written yet: {}", FailureMessage.of(failure));
        loop.schedule(RETRY_PAUSE, () -> retry(won));
      } else {
        startAll(won);
      }
    }));
  }

  private void retry(long won) {
    if (stillLeads(won)) {
      begin(won);
    }
  }

  private boolean stillLeads(long won) {
    return !closed && term.filter(now -> now == won).isPresent();
  }

  private void startAll(long won) {
    for (Part part : parts) {
      try {
        running.push(new Running(part.name(), part.start().apply(won)));
      } catch (RuntimeException failure) {
        log.error("the leader's {} failed to start", part.name(), failure);
      }
    }
  }

  private void stopAll() {
    while (!running.isEmpty()) {
      Running last = running.pop();
      try {
        last.part().close();
      } catch (Exception failure) {
        log.error("the leader's {} failed to stop", last.name(), failure);
      }
    }
  }

  /** Stops all running parts; the future completes when that is done. */
  CompletableFuture<Void> stop() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    loop.execute(() -> {
      closed = true;
      stopAll();
      stopped.complete(null);
      loop.close();
    });
    return stopped;
  }

  @Override
  public void close() {
    stop();
  }
}

package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.capture.FileCapture;
import io.swarmd.agent.docker.capture.Passes;
import io.swarmd.agent.docker.data.DataFiles.Use;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.model.time.Durations;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the copies of several volumes to one moment, by a last pass while all their writers are paused. Blocks.
 *
 * @param limit the longest pause
 * @param limitExceeded the error if the pause would take longer
 */
record WriterPause(Engine engine, PausedContainers containers, Map<DataFiles, FileCapture> captures, Duration limit,
    String limitExceeded) {

  private static final Logger log = LoggerFactory.getLogger(WriterPause.class);
  private static final int MAX_LIVE_PASSES = 5;
  private static final int MAX_ATTEMPTS = 3;
  /** After a pass this short, another one would not shorten the pause. */
  private static final Duration SHORT_PASS = Duration.ofMillis(200);
  private static final Duration START_TIMEOUT = Duration.ofMinutes(15);

  /** Returns the moment. */
  Instant run(Cancellation cancellation) throws IOException {
    Passes passes = new Passes(captures.values());
    for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      Optional<Instant> moment = copyWhileRunning(passes, cancellation);
      if (attempt == MAX_ATTEMPTS) {
        passes.leaveNoneOut();
      }
      if (moment.isEmpty() || attempt == MAX_ATTEMPTS) {
        awaitStartedWriters(cancellation);
        moment = copyWhilePaused(passes);
      }
      if (moment.isPresent() && passes.afterPause(cancellation)) {
        return moment.get();
      }
    }
    throw new IOException("its writers could not all be paused: they keep restarting, or the Engine cannot pause containers");
  }

  /** Returns the moment if a pass has found nothing, so that no pause is needed. */
  private Optional<Instant> copyWhileRunning(Passes passes, Cancellation cancellation) throws IOException {
    Duration previous = ChronoUnit.FOREVER.getDuration();
    for (int pass = 0; pass < MAX_LIVE_PASSES; pass++) {
      Instant moment = Instant.now();
      long began = System.nanoTime();
      boolean hasChanges = passes.live(cancellation);
      Duration took = Duration.ofNanos(System.nanoTime() - began);
      if (!hasChanges) {
        return Optional.of(moment);
      }
      if (took.compareTo(SHORT_PASS) < 0 || took.compareTo(previous) >= 0) {
        break;
      }
      previous = took;
    }
    return Optional.empty();
  }

  /** A pause ends the start period of a health check, in which failures do not count. */
  private void awaitStartedWriters(Cancellation cancellation) throws IOException {
    long began = System.nanoTime();
    while (writers().stream().anyMatch(Use::awaitsFirstHealthCheck)) {
      cancellation.check();
      if (System.nanoTime() - began > START_TIMEOUT.toNanos()) {
        throw new IOException("one of its writers did not become healthy within " + Durations.format(START_TIMEOUT));
      }
      PausedContainers.awaitRetry();
    }
  }

  private List<Use> writers() {
    return DataFiles.allUses(engine).stream()
        .filter(use -> captures.keySet().stream().anyMatch(files -> files.isWrittenBy(use))).toList();
  }

  /** Empty if a writer was not paused all the time. */
  private Optional<Instant> copyWhilePaused(Passes passes) throws IOException {
    List<String> running = writers().stream().filter(use -> !use.isPaused()).map(Use::containerId).distinct().toList();
    Duration copying = Duration.ZERO;
    PausedContainers.Pause pause = containers.pause(running, limit);
    try (pause) {
      List<Use> paused = writers();
      requireWithinLimit(pause);
      if (!paused.stream().allMatch(Use::isPaused)) {
        return Optional.empty();
      }
      Instant moment = Instant.now();
      lastPassWithin(passes, pause.remaining());
      copying = Duration.between(moment, Instant.now());
      List<Use> after = writers();
      requireWithinLimit(pause);
      return after.stream().allMatch(Use::isPaused) && after.size() == paused.size() ? Optional.of(moment) : Optional.empty();
    } finally {
      log.info("a backup paused {} containers for {} ms; its last pass took {} ms", running.size(),
          pause.elapsed().toMillis(), copying.toMillis());
    }
  }

  /** After the limit the writers may run again, so the copy is not of one moment. */
  private void requireWithinLimit(PausedContainers.Pause pause) throws IOException {
    if (!pause.remaining().isPositive()) {
      throw new IOException(limitExceeded);
    }
  }

  /** The pass has its own thread, so that a disk that hangs does not keep the writers paused. */
  private void lastPassWithin(Passes passes, Duration remaining) throws IOException {
    Cancellation timeout = new Cancellation();
    CompletableFuture<Void> pass = new CompletableFuture<>();
    Thread.ofPlatform().daemon().name("backup-last-pass").start(() -> {
      try {
        passes.paused(timeout);
        pass.complete(null);
      } catch (IOException | RuntimeException failure) {
        pass.completeExceptionally(failure);
      }
    });
    try {
      pass.orTimeout(remaining.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException failure) {
      timeout.cancel(limitExceeded);
      throw switch (failure.getCause()) {
        case TimeoutException _ -> new IOException(limitExceeded, failure);
        case IOException cause -> cause;
        default -> new IOException(failure.getMessage(), failure);
      };
    }
  }
}

package io.swarmd.agent.docker.data;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.Status;
import io.swarmd.api.v1.IncomingMove;
import io.swarmd.api.v1.MoveProgress;
import io.swarmd.loop.Backoff;
import io.swarmd.model.data.VolumeNames;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the copies that the leader asks this node to fetch. A failed one starts again with the next request, after a pause.
 * Thread-safe.
 */
final class IncomingMoves {

  private static final Duration RESPONSE_TIME = Duration.ofSeconds(1);
  /** A copy ends if the leader has not asked about it for this long. */
  private static final Duration LEASE = Duration.ofMinutes(1);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(10));
  private static final Duration MAX_COOLDOWN = Duration.ofMinutes(2);
  private static final int MEGABYTE = 1_000_000;

  private final VolumeMoves moves;
  /** By the local name of the data. */
  private final Map<String, Attempt> attempts = new HashMap<>();

  IncomingMoves(VolumeMoves moves) {
    this.moves = moves;
  }

  /** Blocks until the copy ends, or for a second. */
  MoveProgress receive(IncomingMove request) {
    Attempt attempt = current(request);
    attempt.askedAt = System.nanoTime();
    return attempt.outcome.copy().completeOnTimeout(MoveProgress.getDefaultInstance(), RESPONSE_TIME.toMillis(), MILLISECONDS)
        .join().toBuilder().setBytes(attempt.copy.bytes()).build();
  }

  private synchronized Attempt current(IncomingMove request) {
    attempts.values().stream().filter(Attempt::isAbandoned).forEach(attempt -> attempt.copy.cancel());
    attempts.values().removeIf(attempt -> attempt.isAbandoned() && attempt.outcome.isDone());
    String name = VolumeNames.local(request.getHome());
    Attempt last = attempts.get(name);
    boolean isSame = last != null && last.moveId.equals(request.getMoveId());
    if (isSame && !last.isDueAgain()) {
      return last;
    }
    if (last != null) {
      last.copy.cancel();
    }
    Attempt next = new Attempt(request, isSame ? BACKOFF.next(last.retryDelay) : BACKOFF.initial());
    attempts.put(name, next);
    CompletableFuture<?> before = last == null ? CompletableFuture.completedFuture(null) : last.outcome;
    Thread.ofVirtual().name("incoming-move").start(() -> {
      before.join();
      next.run();
    });
    return next;
  }

  synchronized void cancelAll() {
    attempts.values().forEach(attempt -> attempt.copy.cancel());
  }

  private final class Attempt {

    private final String moveId;
    private final String description;
    private final Duration retryDelay;
    private final IncomingCopy copy;
    private final CompletableFuture<MoveProgress> outcome = new CompletableFuture<>();
    private volatile long askedAt = System.nanoTime();
    private volatile long notBefore;

    Attempt(IncomingMove request, Duration retryDelay) {
      this.moveId = request.getMoveId();
      this.description = VolumeNames.describe(VolumeNames.local(request.getHome()));
      this.retryDelay = retryDelay;
      this.copy = new IncomingCopy(request, moves, this::isAbandoned);
    }

    boolean isAbandoned() {
      return System.nanoTime() - askedAt > LEASE.toNanos();
    }

    boolean isDueAgain() {
      return outcome.isDone() && !outcome.join().getDone() && System.nanoTime() - notBefore >= 0;
    }

    void run() {
      long began = System.nanoTime();
      try {
        copy.run();
        outcome.complete(MoveProgress.newBuilder().setDone(true).build());
      } catch (IOException | RuntimeException failure) {
        // Pauses for longer after a long attempt, so that a copy that always fails late does not keep disks and network busy.
        long now = System.nanoTime();
        notBefore = now + retryDelay.toNanos() + (copy.bytes() == 0 ? 0 : Math.min(now - began, MAX_COOLDOWN.toNanos()));
        outcome.complete(MoveProgress.newBuilder().setError(explain(failure)).build());
      }
    }

    private String explain(Exception failure) {
      String reason = String.valueOf(failure.getMessage());
      boolean isRemote = Status.fromThrowable(failure).getCode() == Status.Code.FAILED_PRECONDITION;
      // tar and Engines have no code for this.
      if (reason.toLowerCase(Locale.ROOT).contains("no space left on device") && !isRemote) {
        return "no space left on this node for " + description + ", after " + copy.bytes() / MEGABYTE + " MB: free up disk space";
      }
      return "cannot copy " + description + ": " + reason;
    }
  }
}

package io.swarmd.agent.volume;

import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Task;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Tracks the tasks that wait for their volumes. A long wait fails with a {@link TemporaryFailure}, so that users see the reason,
 * and is retried; it fails again only when the reason changes. Runs on the worker's loop.
 */
final class VolumeWaits {

  /** Short waits are not worth a message. */
  private static final Duration REPORT_DELAY = Duration.ofSeconds(1);
  /** After this, the task fails so that it can be rescheduled. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /**
   * The reason a task is waiting.
   *
   * @param isPermanent whether waiting cannot help
   */
  record Blocker(String volume, String reason, boolean isPermanent) {}

  private final EventLoop loop;
  private final Function<Task, Optional<Blocker>> blockers;
  private final Map<String, Wait> waits = new HashMap<>();

  /** @param blockers returns what blocks a task; empty if it can proceed */
  VolumeWaits(EventLoop loop, Function<Task, Optional<Blocker>> blockers) {
    this.loop = loop;
    this.blockers = blockers;
  }

  /** Completes when nothing blocks the task. */
  CompletableFuture<Void> await(Task task) {
    Wait wait = waits.computeIfAbsent(task.getId(), id -> new Wait(task));
    wait.result = new CompletableFuture<>();
    CompletableFuture<Void> result = wait.result;
    wait.recheck();
    return result;
  }

  /** Rechecks all tasks after a change. */
  void recheck() {
    List.copyOf(waits.values()).forEach(Wait::recheck);
  }

  void forget(String taskId) {
    Optional.ofNullable(waits.get(taskId)).ifPresent(Wait::end);
  }

  private final class Wait {

    private final Task task;
    private final Timer deadline;
    private CompletableFuture<Void> result = new CompletableFuture<>();
    private Optional<Timer> report = Optional.empty();
    private String reportedReason = "";
    private boolean timedOut;

    Wait(Task task) {
      this.task = task;
      this.deadline = loop.schedule(TIMEOUT, () -> {
        timedOut = true;
        recheck();
      });
    }

    void recheck() {
      if (result.isDone()) {
        return;
      }
      Optional<Blocker> blocker = blockers.apply(task);
      if (blocker.isEmpty()) {
        end();
        result.complete(null);
      } else if (blocker.get().isPermanent() || timedOut) {
        end();
        result.completeExceptionally(permanentFailure(blocker.get()));
      } else if (report.isEmpty() && !blocker.get().reason().equals(reportedReason)) {
        report = Optional.of(loop.schedule(REPORT_DELAY, this::reportReason));
      }
    }

    private IllegalStateException permanentFailure(Blocker blocker) {
      return blocker.isPermanent()
          ? new IllegalStateException("volume " + blocker.volume() + " cannot be mounted: " + blocker.reason())
          : new IllegalStateException("volume " + blocker.volume() + " was not mounted within " + TIMEOUT.toMinutes()
              + " minutes: " + blocker.reason());
    }

    private void reportReason() {
      report = Optional.empty();
      blockers.apply(task).filter(blocker -> !result.isDone() && !blocker.reason().equals(reportedReason))
          .ifPresent(blocker -> {
            reportedReason = blocker.reason();
            result.completeExceptionally(
                new TemporaryFailure("waiting for volume " + blocker.volume() + ": " + blocker.reason()));
          });
    }

    void end() {
      waits.remove(task.getId());
      deadline.cancel();
      report.ifPresent(Timer::cancel);
    }
  }
}

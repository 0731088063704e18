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
  private static final Duration UNSEEN = Duration.ofSeconds(1);
  /** After this, the task fails so that it can be rescheduled. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /**
   * The reason a task is waiting.
   *
   * @param isLasting whether waiting cannot help
   */
  record Obstacle(String volume, String reason, boolean isLasting) {}

  private final EventLoop loop;
  private final Function<Task, Optional<Obstacle>> obstacles;
  private final Map<String, Wait> waits = new HashMap<>();

  /** @param obstacles returns what blocks a task; empty if it can proceed */
  VolumeWaits(EventLoop loop, Function<Task, Optional<Obstacle>> obstacles) {
    this.loop = loop;
    this.obstacles = obstacles;
  }

  /** Completes when nothing blocks the task. */
  CompletableFuture<Void> await(Task task) {
    Wait wait = waits.computeIfAbsent(task.getId(), id -> new Wait(task));
    wait.answer = new CompletableFuture<>();
    CompletableFuture<Void> answer = wait.answer;
    wait.look();
    return answer;
  }

  /** Rechecks all tasks after a change. */
  void look() {
    List.copyOf(waits.values()).forEach(Wait::look);
  }

  void forget(String taskId) {
    Optional.ofNullable(waits.get(taskId)).ifPresent(Wait::end);
  }

  private final class Wait {

    private final Task task;
    private final Timer limit;
    private CompletableFuture<Void> answer = new CompletableFuture<>();
    private Optional<Timer> report = Optional.empty();
    private String reportedReason = "";
    private boolean isTooLong;

    Wait(Task task) {
      this.task = task;
      this.limit = loop.schedule(LIMIT, () -> {
        isTooLong = true;
        look();
      });
    }

    void look() {
      if (answer.isDone()) {
        return;
      }
      Optional<Obstacle> obstacle = obstacles.apply(task);
      if (obstacle.isEmpty()) {
        end();
        answer.complete(null);
      } else if (obstacle.get().isLasting() || isTooLong) {
        end();
        answer.completeExceptionally(inVain(obstacle.get()));
      } else if (report.isEmpty() && !obstacle.get().reason().equals(reportedReason)) {
        report = Optional.of(loop.schedule(UNSEEN, this::reportReason));
      }
    }

    private IllegalStateException inVain(Obstacle obstacle) {
      return obstacle.isLasting()
          ? new IllegalStateException("volume " + obstacle.volume() + " cannot be mounted: " + obstacle.reason())
          : new IllegalStateException("volume " + obstacle.volume() + " was not mounted within " + LIMIT.toMinutes()
              + " minutes: " + obstacle.reason());
    }

    private void reportReason() {
      report = Optional.empty();
      obstacles.apply(task).filter(obstacle -> !answer.isDone() && !obstacle.reason().equals(reportedReason))
          .ifPresent(obstacle -> {
            reportedReason = obstacle.reason();
            answer.completeExceptionally(
                new TemporaryFailure("waiting for volume " + obstacle.volume() + ": " + obstacle.reason()));
          });
    }

    void end() {
      waits.remove(task.getId());
      limit.cancel();
      report.ifPresent(Timer::cancel);
    }
  }
}

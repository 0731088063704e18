package io.swarmd.model.progress;

import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateOutcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The progress of a service at one moment, computed from the managers' data. Pure.
 *
 * @param done running tasks; for a job completed ones
 * @param reached whether the requested state is reached now
 * @param update the state of the last update
 * @param obstacle why it is not reached; empty when unknown
 * @param permanentFailure why it can never be reached; empty while it can
 */
public record ServiceProgress(boolean job, long done, long desired, boolean reached, UpdateState update, String obstacle,
    Optional<String> permanentFailure) {

  private static final int EXIT_THRESHOLD = 3;

  /**
   * @param requested the service as it was when the user changed it
   * @param current its tasks with the current spec
   * @param waiting why a task is pending, if managers know
   * @param since when the wait began; tasks that exited earlier say nothing about the service now
   */
  public static ServiceProgress of(Service requested, Service service, ServiceStatus status, List<Task> current,
      Function<Task, Optional<WaitingTask>> waiting, Instant since) {
    String obstacle = current.isEmpty() && service.getSpec().hasGlobal()
        ? "no node can run a task yet" : obstacle(current, waiting);
    return service.hasJobStatus() ? ofJob(service, status, current, obstacle)
        : ofService(requested, service, status, current, obstacle, waiting, since);
  }

  /**
   * Whether a task cannot be placed or started, or the tasks of a slot keep failing. Either may last forever.
   *
   * @param current the tasks with the current spec
   */
  public static boolean isStuck(Service service, List<Task> current) {
    if (current.isEmpty()) {
      return ServiceMode.of(service) == ServiceMode.GLOBAL || ServiceMode.of(service) == ServiceMode.GLOBAL_JOB;
    }
    List<Task> ofRun = current.stream()
        .filter(task -> !service.hasJobStatus() || task.getJobIteration().equals(service.getJobStatus().getJobIteration()))
        .toList();
    RestartPolicy restart = service.getSpec().getTask().getRestart();
    boolean isEndless = restart.getMaxAttempts() == 0 || restart.hasWindow();
    return ofRun.stream().anyMatch(task -> TaskStates.wanted(task) && !task.getWaitsForOthers() && isBlocked(task))
        || isEndless && SlotTasks.of(service, ofRun).stream().anyMatch(slot -> slot.stream().noneMatch(ServiceProgress::isUp)
            // Managers may keep only one ended task of a slot. Then a task that waits for its delay shows the failure.
            && failures(slot) >= (SlotTasks.newest(slot).getDesiredState() == TaskState.READY ? 1 : EXIT_THRESHOLD));
  }

  /** A node retries a step that fails temporarily, such as the image pull, and reports the error meanwhile. */
  private static boolean isBlocked(Task task) {
    int state = TaskStates.observed(task);
    return state <= TaskState.PENDING_VALUE || state < TaskState.RUNNING_VALUE && !task.getStatus().getErr().isEmpty();
  }

  private static long failures(List<Task> slot) {
    return slot.stream().map(task -> task.getStatus().getState())
        .filter(state -> state == TaskState.FAILED || state == TaskState.REJECTED).count();
  }

  /** Whether an update or its rollback is in progress. */
  public boolean replacing() {
    return replacing(update);
  }

  private static boolean replacing(UpdateState update) {
    return update == UpdateState.UPDATING || update == UpdateState.ROLLBACK_STARTED;
  }

  public String count() {
    return job ? "job progress: " + done + " out of " + desired + " completed"
        : "overall progress: " + (update == UpdateState.ROLLBACK_STARTED ? "rolling back update: " : "")
            + done + " out of " + desired + " tasks";
  }

  /** Returns the count, and the obstacle if there is one. */
  public String summary() {
    return count() + (reached || obstacle.isEmpty() ? "" : " (" + obstacle + ")");
  }

  /** Returns how many tasks of a job have to complete; for a global job the number of matching nodes. */
  public static long completions(Service job, ServiceStatus status) {
    return job.getSpec().hasReplicatedJob() ? job.getSpec().getReplicatedJob().getTotalCompletions()
        : status.getDesiredTasks() + status.getCompletedTasks();
  }

  private static ServiceProgress ofJob(Service job, ServiceStatus status, List<Task> current, String obstacle) {
    JobEnd end = JobEnd.of(job, current);
    long total = completions(job, status) + (job.getSpec().hasGlobalJob() ? end.exhausted() : 0);
    // The status may have been read before the first task of a global job was created.
    boolean begun = !TimeLimit.isExceeded(job)
        && (job.getSpec().hasReplicatedJob() || !current.isEmpty() && (total > 0 || !end.live()));
    return new ServiceProgress(true, status.getCompletedTasks(), total, begun && status.getCompletedTasks() == total,
        UpdateState.UNKNOWN, obstacle, TimeLimit.failure(job)
            .map(why -> "job " + job.getSpec().getAnnotations().getName() + " " + why).or(() -> end.failure(job)));
  }

  private static ServiceProgress ofService(Service requested, Service service, ServiceStatus status, List<Task> current,
      String obstacle, Function<Task, Optional<WaitingTask>> waiting, Instant since) {
    long running = current.stream()
        .filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING).count();
    long desired = status.getDesiredTasks();
    boolean unknownYet = service.getSpec().hasGlobal() && current.isEmpty();
    // With restarts disabled a task is meant to run once, and it did.
    long ended = SlotTasks.givenUp(service, current).stream().filter(TaskStates::completed).count();
    boolean reached = running + ended == desired && status.getRunningTasks() == running && !unknownYet;
    UpdateState update = service.getUpdateStatus().getState();
    // A replacement that only waits for its turn does not explain why the update stopped.
    List<Task> failing = current.stream().filter(task -> !task.getStatus().getErr().isEmpty()).toList();
    String cause = failing.isEmpty() ? "" : obstacle(failing, waiting);
    Optional<String> permanentFailure =
        stopped(requested, service).map(why -> why + (contains(why, cause) ? "" : " (" + cause + ")"))
            .or(() -> replacing(update) ? Optional.empty() : ended(service, current))
            .or(() -> exitsRepeatedly(service, current, since)).or(() -> notHealthy(service, current));
    return new ServiceProgress(false, running + ended, desired, reached, update, obstacle, permanentFailure);
  }

  /** Whether the status already contains the task's error; managers store it without its prefix. */
  private static boolean contains(String why, String obstacle) {
    return why.contains(obstacle.replaceFirst("^[A-Z]+: (task: )?", ""));
  }

  /** Returns why the update stopped. A user's rollback has the requested spec; an automatic one has another. */
  private static Optional<String> stopped(Service requested, Service service) {
    String name = "service " + service.getSpec().getAnnotations().getName();
    String message = service.getUpdateStatus().getMessage();
    return switch (UpdateOutcome.of(service.getUpdateStatus())) {
      case FAILED, ROLLBACK_FAILED -> Optional.of(name + " is not converging: " + message);
      case ROLLED_BACK_AFTER_FAILURE, ROLLED_BACK_ON_REQUEST ->
          ResolvedImages.storedSpec(service).equals(ResolvedImages.storedSpec(requested))
              ? Optional.empty() : Optional.of(name + " was rolled back after its update failed: " + message);
      default -> Optional.empty();
    };
  }

  /** Such a task is never stopped, so the waiting would not end. {@code docker compose up --wait} gives up here, too. */
  private static Optional<String> notHealthy(Service service, List<Task> current) {
    return current.stream().filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.STARTING)
        .map(TaskReason::of).filter(reason -> reason.is(ReasonCode.NOT_HEALTHY_YET)).map(TaskReason::text).findFirst()
        .map(error -> "service " + service.getSpec().getAnnotations().getName() + " is " + VisibleText.value(error)
            + "; its task keeps running; if it needs longer to start, give the health check a "
            + (service.getSpec().getTask().getContainer().getHealthcheck().hasStartPeriod() ? "longer " : "") + "start_period");
  }

  /** Reports tasks that exit each time they start: the user would otherwise see no error, and wait forever. */
  private static Optional<String> exitsRepeatedly(Service service, List<Task> current, Instant since) {
    Predicate<Task> hasExited = task -> TaskStates.completed(task) && !Completion.isFinal(task)
        && !WireTime.instant(task.getStatus().getAppliedAt()).isBefore(since);
    return SlotTasks.of(service, current).stream()
        .filter(place -> place.stream().filter(hasExited).count() >= EXIT_THRESHOLD).findFirst()
        .map(_ -> "service " + service.getSpec().getAnnotations().getName() + " does not stay up: its task ended "
            + EXIT_THRESHOLD
            + " times without an error and keeps restarting; to run it once, disable restarts (restart: \"no\" in a Compose "
            + "file, or --restart-condition none)");
  }

  /** Returns the tasks that failed and that the restart policy does not restart. */
  private static Optional<String> ended(Service service, List<Task> current) {
    return SlotTasks.givenUp(service, current).stream().filter(task -> !TaskStates.completed(task))
        .max(TaskTime.OLDEST_FIRST).map(task -> "service "
        + service.getSpec().getAnnotations().getName() + " is not converging: a task ended as "
        + task.getStatus().getState() + (task.getStatus().getErr().isEmpty() ? "" : ", "
            + VisibleText.value(task.getStatus().getErr()))
        + ", and its restart policy allows no more restarts");
  }

  /** Returns why the newest task that should run does not. */
  private static String obstacle(List<Task> tasks, Function<Task, Optional<WaitingTask>> waiting) {
    return tasks.isEmpty() ? "waiting for new tasks"
        : tasks.stream().filter(task -> !isUp(task) && !blockingReason(task, waiting).isEmpty()).max(TaskTime.OLDEST_FIRST)
            .map(task -> task.getStatus().getState() + ": " + blockingReason(task, waiting)).orElse("");
  }

  private static boolean isUp(Task task) {
    return task.getStatus().getState() == TaskState.RUNNING || TaskStates.completed(task);
  }

  /** Returns why the task does not run: the managers' reason, else its own error; empty when unknown. */
  public static String blockingReason(Task task, Function<Task, Optional<WaitingTask>> waiting) {
    return waiting.apply(task).map(why -> why.getText() + (why.getHint().isEmpty() ? "" : ", " + why.getHint()))
        .orElse(VisibleText.value(task.getStatus().getErr()));
  }

  /**
   * The final slots of a job, computed from the tasks of its current iteration. A slot has no attempts left if its task failed
   * and was shut down without a replacement, as the leader does both in one step (docs/reference/orchestration/services.md, 7.1
   * and 9.1). For global jobs only tasks that failed themselves count, as tasks of removed nodes are not replaced.
   *
   * @param completed the number of slots with a completed task
   * @param last the last failed task of each slot without attempts left, by slot
   * @param live whether any task has not ended yet
   */
  private record JobEnd(long completed, List<Task> last, boolean live) {

    static JobEnd of(Service job, List<Task> tasks) {
      ServiceMode mode = ServiceMode.of(job);
      List<Task> ofIteration =
          tasks.stream().filter(task -> task.getJobIteration().equals(job.getJobStatus().getJobIteration())).toList();
      List<Task> last = new ArrayList<>();
      long completed = 0;
      boolean live = false;
      for (List<Task> slot : SlotTasks.of(job, ofIteration)) {
        if (slot.stream().anyMatch(TaskStates::completed)) {
          completed++;
        } else if (slot.stream().anyMatch(TaskStates::wanted)) {
          live = true;
        } else {
          slot.stream().max(TaskTime.OLDEST_FIRST).filter(task -> isExhausted(task, mode)).ifPresent(last::add);
        }
      }
      return new JobEnd(completed, List.copyOf(last), live);
    }

    private static boolean isExhausted(Task newest, ServiceMode mode) {
      boolean byItself = switch (newest.getStatus().getState()) {
        case FAILED, REJECTED -> true;
        default -> false;
      };
      return !TaskStates.leaving(newest) && (byItself || mode == ServiceMode.REPLICATED_JOB);
    }

    /** Returns the number of slots without attempts left. */
    int exhausted() {
      return last.size();
    }

    /** Returns why the job will never complete, once all its tasks have ended. */
    Optional<String> failure(Service job) {
      long settled = completed + exhausted();
      long requested = job.getSpec().hasGlobalJob() ? settled : job.getSpec().getReplicatedJob().getTotalCompletions();
      if (live || last.isEmpty() || settled < requested) {
        return Optional.empty();
      }
      Task example = last.stream().max(TaskTime.OLDEST_FIRST).orElseThrow();
      String error = example.getStatus().getErr();
      return Optional.of("job " + job.getSpec().getAnnotations().getName() + " cannot complete: " + completed
          + " of " + requested + " tasks completed, " + exhausted() + " failed with no attempt left, the last as "
          + example.getStatus().getState() + (error.isEmpty() ? "" : ": " + error));
    }
  }
}

package io.swarmd.model.problem;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.sticky.VolumeChecks;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Detects problems of a service. Pure. */
public final class ServiceProblems {

  /** How long a task may take to start. */
  private static final Duration START_GRACE_PERIOD = Duration.ofSeconds(30);
  /** An older failure does not explain a task that starts now. */
  private static final Duration RECENT = Duration.ofMinutes(10);

  private final Service service;
  private final boolean isJob;
  /** For a job, those of its last run. */
  private final List<Task> tasks;
  /** Those that should run and do not, apart from those that are lost with their node or held. */
  private final List<Task> missing;
  private final long running;
  /** They wait for a backup or restore. One that fails or is overdue is a problem of its own. */
  private final long held;
  private final long lost;
  private final long done;
  private final long desired;

  private ServiceProblems(Service service, Collection<Task> all, Predicate<String> isDown) {
    this.service = service;
    this.isJob = ServiceMode.of(service).job();
    this.tasks = all.stream().filter(task -> task.getTaskSet() == service.getRollout().getServingSet()
        && (!isJob || task.getJobIteration().equals(service.getJobStatus().getJobIteration()))).toList();
    List<Task> live = tasks.stream().filter(task -> TaskStates.wanted(task) && !TaskStates.completed(task)).toList();
    this.missing = live.stream().filter(task -> task.getStatus().getState() != TaskState.RUNNING && !isHeld(task)).toList();
    this.held = live.stream().filter(ServiceProblems::isHeld).count();
    this.lost = live.stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING && isDown.test(task.getNodeId()))
        .count();
    this.running = live.size() - missing.size() - lost - held;
    this.done = isJob ? tasks.stream().filter(TaskStates::completed).count() : 0;
    this.desired = switch (ServiceMode.of(service)) {
      case REPLICATED -> service.getSpec().getReplicated().getReplicas();
      case REPLICATED_JOB -> service.getSpec().getReplicatedJob().getTotalCompletions();
      case GLOBAL_JOB -> tasks.stream().filter(task -> TaskStates.wanted(task) || TaskStates.completed(task) || hasFailed(task))
          .map(Task::getNodeId).distinct().count();
      case GLOBAL, UNSET -> live.size();
    };
  }

  /**
   * @param tasks all of the service, also those that have ended
   * @param isDown by the id of a node
   */
  public static Optional<Problem> of(Service service, Collection<Task> tasks, Predicate<String> isDown) {
    // The user who runs a one-off command sees its result.
    return EffectiveService.isStopped(service.getSpec()) || OneOff.is(service.getSpec()) ? Optional.empty()
        : new ServiceProblems(EffectiveService.of(service), tasks, isDown).find().map(Problem.Builder::build);
  }

  private Optional<Problem.Builder> find() {
    UpdateStatus update = service.getUpdateStatus();
    boolean waitsForPromotion = service.getRollout().hasTrial() && service.getRollout().getTrial().getFailure().isEmpty()
        && update.getState() == UpdateState.PAUSED;
    if (waitsForPromotion && !lacksTasks()) {
      return Optional.of(problem("is awaiting promotion: " + update.getMessage()));
    }
    if (!waitsForPromotion && (update.getState() == UpdateState.PAUSED || update.getState() == UpdateState.ROLLBACK_PAUSED)) {
      return Optional.of(problem((update.getState() == UpdateState.PAUSED ? "update" : "rollback") + " is paused: "
          + update.getMessage()));
    }
    return TimeLimit.failure(service).map(why -> problem(why).setSince(service.getLimitedRun().getExceededAt()))
        .or(() -> lacksTasks() ? Optional.of(shortage().setGrave(!isJob && running == 0)) : Optional.empty());
  }

  /** Tasks on a node that is down are that node's problem while others run. A job is short of tasks only when none runs. */
  private boolean lacksTasks() {
    long well = running + held;
    return isJob ? done < desired && well == 0 : well == 0 ? desired > 0 : well + lost < desired;
  }

  private Problem.Builder shortage() {
    List<Task> waiting = missing.stream().filter(task -> TaskStates.unassigned(task) || VolumeChecks.blocks(task)).toList();
    Optional<Instant> startsSince = missing.stream().map(ServiceProblems::time).min(Comparator.naturalOrder());
    Optional<String> obstacle = waiting.stream().map(task -> task.getStatus().getErr()).filter(error -> !error.isEmpty()).sorted()
        .findFirst();
    if (obstacle.isPresent()) {
      return problem(waiting.size() + (waiting.size() == 1 ? " task pending: " : " tasks pending: ") + obstacle.get());
    }
    String count = (isJob ? done : running) + " of " + desired + (isJob ? " are done" : " running");
    Optional<Task> failure = tasks.stream().filter(task -> hasFailed(task) || (!isJob && TaskStates.completed(task)))
        .max(TaskTime.OLDEST_FIRST)
        .filter(task -> startsSince.isEmpty() || (time(task).isAfter(startsSince.get().minus(RECENT))
            && missing.stream().anyMatch(next -> next.getSpecVersion().equals(task.getSpecVersion()))));
    if (failure.isPresent()) {
      String error = failure.get().getStatus().getErr();
      return problem(count + (TaskStates.completed(failure.get()) ? "; the last task exited with code 0"
          : "; the last failure: " + (error.isEmpty() ? failure.get().getStatus().getMessage() : error)))
          .setSince(WireTime.timestamp(time(failure.get())));
    }
    Instant since = startsSince.orElseGet(() -> WireTime.instant(service.getMeta().getUpdatedAt()));
    return problem(count).setCountsFrom(WireTime.timestamp(since.plus(START_GRACE_PERIOD)));
  }

  private static boolean isHeld(Task task) {
    return TaskStates.unassigned(task) && VolumeBackup.isHeldText(task.getStatus().getErr());
  }

  private static boolean hasFailed(Task task) {
    return task.getStatus().getState() == TaskState.FAILED || task.getStatus().getState() == TaskState.REJECTED;
  }

  private static Instant time(Task task) {
    return TaskTime.of(task).orElseGet(() -> TaskTime.made(task));
  }

  private Problem.Builder problem(String text) {
    return ProblemRules.of("service", service.getId(), service.getSpec().getAnnotations().getName(), text);
  }
}

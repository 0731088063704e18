package io.swarmd.swarmd.metrics;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.service.ServiceMode;
import java.util.Optional;
import java.util.OptionalLong;

/** The metrics of one service. */
final class ServiceTally {

  /**
   * The published values.
   *
   * @param desired desired tasks; empty for a job
   * @param maxReplicas the maximum replicas of an autoscaled service
   * @param restarts tasks that replaced one that had exited on its own
   * @param failures tasks that failed while they should run
   * @param update {@code UNKNOWN} when there was none
   */
  record Reading(String name, OptionalLong desired, Optional<Long> maxReplicas, long running, long restarts, long failures,
      UpdateState update) {}

  static final Service REMOVED = Service.getDefaultInstance();

  private Service service = REMOVED;
  private long live;
  private long running;
  private long restarts;
  private long failures;

  void setService(Service now) {
    // A stopped service has no desired tasks.
    service = EffectiveService.of(now);
  }

  boolean exists() {
    return service != REMOVED;
  }

  boolean isObsolete() {
    return !exists() && live == 0;
  }

  /** Counts tasks that should run. */
  void count(Task task, int by) {
    live += by;
    running += task.getStatus().getState() == TaskState.RUNNING ? by : 0;
  }

  void restarted() {
    restarts++;
  }

  void failed() {
    failures++;
  }

  /** Resets the counts, because all its tasks are counted again. */
  void recount() {
    live = 0;
    running = 0;
  }

  Reading read() {
    return new Reading(service.getSpec().getAnnotations().getName(), desired(), Scaling.of(service.getSpec()).map(Scaling::max),
        running, restarts, failures, service.getUpdateStatus().getState());
  }

  private OptionalLong desired() {
    return switch (ServiceMode.of(service)) {
      case REPLICATED -> OptionalLong.of(service.getSpec().getReplicated().getReplicas());
      case GLOBAL -> OptionalLong.of(live);
      case REPLICATED_JOB, GLOBAL_JOB, UNSET -> OptionalLong.empty();
    };
  }
}

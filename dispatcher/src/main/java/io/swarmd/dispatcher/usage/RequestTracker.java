package io.swarmd.dispatcher.usage;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.loop.Environment;
import io.swarmd.model.rollout.ErrorCounters;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks nodes for the request counters of tasks whose service is in a rollout, and keeps the latest
 * (docs/reference/dispatch/resource-usage.md, 14.3). Only the usage tracker's loop changes it; any thread may read.
 */
final class RequestTracker implements RequestCounts {

  private final Environment environment;
  private final Duration expiry;
  private final Map<String, Reading> tasks = new ConcurrentHashMap<>();

  /** A version that waits for its promotion, and the label that names its counters. */
  private record Trial(long version, String label) {

    static Optional<Trial> of(Service service) {
      return !service.getRollout().hasTrial() ? Optional.empty()
          : Optional.ofNullable(service.getSpec().getAnnotations().getLabelsMap().get(RolloutPolicy.ERRORS))
              .map(label -> new Trial(service.getRollout().getTrial().getVersion(), label));
    }

    boolean isOfProxies() {
      return label.strip().equals(ErrorCounters.ROUTE);
    }
  }

  /**
   * @param last the counters as they were last read
   * @param increase by how much they have grown in this trial
   * @param problem of the last report
   */
  private record Reading(Trial trial, Optional<Counts> last, Counts increase, String problem, long receivedNanos) {

    static Reading none(Trial trial) {
      return new Reading(trial, Optional.empty(), new Counts(0, 0), "", 0);
    }

    Reading after(CountedRequests read, long nowNanos) {
      if (!read.getProblem().isEmpty()) {
        return new Reading(trial, last, increase, read.getProblem(), nowNanos);
      }
      Counts now = new Counts(Math.round(read.getBad()), Math.round(read.getAll()));
      return new Reading(trial, Optional.of(now), increase.plus(now.since(last.orElse(now))), "", nowNanos);
    }
  }

  RequestTracker(Environment environment, Duration expiry) {
    this.environment = environment;
    this.expiry = expiry;
  }

  /** Records the counts of a node's own tasks, and returns what it should scrape next. */
  ReportUsageResponse update(String nodeId, ReportUsageRequest report, StoreView view) {
    ReportUsageResponse.Builder answer = ReportUsageResponse.newBuilder();
    Map<String, Optional<Trial>> trials = new HashMap<>();
    for (TaskCounters counters : report.getTasksList()) {
      view.get(Table.TASK, counters.getTaskId()).filter(task -> task.getNodeId().equals(nodeId)).map(Task::getServiceId)
          .ifPresent(serviceId -> trials.computeIfAbsent(serviceId, id -> view.get(Table.SERVICE, id).flatMap(Trial::of))
              .ifPresentOrElse(trial -> {
                if (!trial.isOfProxies()) {
                  answer.putRead(serviceId, trial.label());
                }
                update(counters, trial);
              }, () -> tasks.remove(counters.getTaskId())));
    }
    return answer.build();
  }

  /** Records the totals of tasks whose service uses proxy counters. */
  void updateFromProxies(Map<String, Counts> totals, StoreView view) {
    totals.forEach((taskId, counts) -> view.get(Table.TASK, taskId).flatMap(task -> view.get(Table.SERVICE, task.getServiceId()))
        .flatMap(Trial::of).filter(Trial::isOfProxies).ifPresent(trial -> update(TaskCounters.newBuilder().setTaskId(taskId)
            .setRequests(CountedRequests.newBuilder().setBad((double) counts.bad()).setAll((double) counts.all())).build(),
            trial)));
  }

  private void update(TaskCounters counters, Trial trial) {
    tasks.computeIfPresent(counters.getTaskId(), (id, known) -> known.trial().equals(trial) ? known : null);
    if (counters.hasRequests()) {
      tasks.put(counters.getTaskId(), tasks.getOrDefault(counters.getTaskId(), Reading.none(trial))
          .after(counters.getRequests(), environment.monotonicNanos()));
    }
  }

  void evictExpired() {
    tasks.values().removeIf(this::isExpired);
  }

  private boolean isExpired(Reading reading) {
    return environment.monotonicNanos() - reading.receivedNanos() > expiry.toNanos();
  }

  private Optional<Reading> current(String taskId) {
    return Optional.ofNullable(tasks.get(taskId)).filter(reading -> !isExpired(reading));
  }

  @Override
  public Optional<Counts> of(String taskId) {
    return current(taskId).filter(reading -> reading.problem().isEmpty()).flatMap(Reading::last);
  }

  /** For display: the requests since the task was first scraped in this trial. */
  Optional<CountedRequests> shown(String taskId) {
    return current(taskId).map(reading -> CountedRequests.newBuilder()
        .setBad((double) reading.increase().bad()).setAll((double) reading.increase().all()).setProblem(reading.problem())
        .build());
  }
}

package io.swarmd.dispatcher.usage;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.FailedPage;
import io.swarmd.loop.Environment;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.Stack;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * What proxies have counted for the tasks of stacks, from each task's first request (docs/reference/routes.md, 7). Only the usage
 * tracker's loop changes it; any thread may read.
 */
final class StackRequests implements RequestCounts {

  private final Environment environment;
  private final Duration expiry;
  private final Map<String, Reading> tasks = new ConcurrentHashMap<>();

  /** @param byProxy includes proxies that have stopped, so that the sum does not decrease */
  private record Reading(Map<String, CountedRequests> byProxy, long receivedNanos) {}

  StackRequests(Environment environment, Duration expiry) {
    this.environment = environment;
    this.expiry = expiry;
  }

  void update(String proxyId, Map<String, CountedRequests> byTask, StoreView view) {
    byTask.forEach((taskId, requests) -> {
      Optional<Service> service = view.get(Table.TASK, taskId).flatMap(task -> view.get(Table.SERVICE, task.getServiceId()));
      if (service.filter(StackRequests::isCounted).isEmpty()) {
        tasks.remove(taskId);
        return;
      }
      Map<String, CountedRequests> byProxy =
          tasks.containsKey(taskId) ? tasks.get(taskId).byProxy() : new ConcurrentSkipListMap<>();
      byProxy.put(proxyId, requests);
      tasks.put(taskId, new Reading(byProxy, environment.monotonicNanos()));
    });
  }

  /** A canary is judged only by the counters that its label names. */
  private static boolean isCounted(Service service) {
    Annotations labels = service.getSpec().getAnnotations();
    return service.getRollout().getOfDeploy() || (!Stack.of(labels).isEmpty() && !labels.containsLabels(RolloutPolicy.ERRORS));
  }

  void evictExpired() {
    tasks.values().removeIf(this::isExpired);
  }

  private boolean isExpired(Reading reading) {
    return environment.monotonicNanos() - reading.receivedNanos() > expiry.toNanos();
  }

  @Override
  public Optional<Counts> of(String taskId) {
    return reports(taskId).map(report -> new Counts(Math.round(report.getBad()), Math.round(report.getAll())))
        .reduce(Counts::plus);
  }

  @Override
  public List<FailedPage> failedPages(String taskId) {
    Map<FailedPage, Long> sums = new LinkedHashMap<>();
    reports(taskId).flatMap(report -> report.getFailedPagesList().stream())
        .forEach(page -> sums.merge(page.toBuilder().clearCount().build(), page.getCount(), Long::sum));
    return sums.entrySet().stream().map(sum -> sum.getKey().toBuilder().setCount(sum.getValue()).build()).toList();
  }

  private Stream<CountedRequests> reports(String taskId) {
    return Stream.ofNullable(tasks.get(taskId)).filter(reading -> !isExpired(reading))
        .flatMap(reading -> reading.byProxy().values().stream());
  }
}

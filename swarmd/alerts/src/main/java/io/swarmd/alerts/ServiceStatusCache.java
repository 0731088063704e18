package io.swarmd.alerts;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.status.NodeFacts;
import io.swarmd.controlapi.status.ServiceStatuses;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.status.StatusClock;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Evaluates a service only when its input has changed or a deadline has passed. Not thread-safe. */
final class ServiceStatusCache {

  /** After a longer time without a look, a problem may have ended and begun again. */
  private static final Duration MAX_GAP = Duration.ofMinutes(2);

  record Evaluation(ServiceStatuses.Input input, StatusClock clock, ObjectStatus status, long version, Instant checked) {}

  private final Map<String, Evaluation> byService = new HashMap<>();
  private NodeFacts nodes = NodeFacts.of(List.of());
  /** The view of the last call of {@link #all}. */
  private Optional<StoreView> listed = Optional.empty();
  private Instant listedAt = Instant.EPOCH;

  /** Only the leader lists all the time. Other managers would keep the state of their last listing. */
  void forgetOutdated(Instant now) {
    if (Duration.between(listedAt, now).abs().compareTo(MAX_GAP) >= 0) {
      byService.clear();
      nodes = NodeFacts.of(List.of());
      listed = Optional.empty();
    }
  }

  void readNodes(StoreView view) {
    NodeFacts current = NodeFacts.of(view.all(Table.NODE));
    // Keeping the instance makes the comparison of inputs cheap.
    nodes = current.equals(nodes) ? nodes : current;
  }

  List<ObjectStatus> all(StoreView view, Instant now) {
    readNodes(view);
    Set<String> changed = new HashSet<>();
    listed.ifPresent(last -> view.forEachDifference(last, Table.TASK, task -> changed.add(task.getServiceId())));
    List<ObjectStatus> all = view.all(Table.SERVICE).stream()
        .map(service -> evaluate(service, () -> tasks(service.getId(), changed, view), view, now).status()).toList();
    listed = Optional.of(view);
    listedAt = now;
    if (byService.size() > all.size()) {
      byService.keySet().removeIf(id -> view.get(Table.SERVICE, id).isEmpty());
    }
    return all;
  }

  /** Returns the same list as before if no task has changed, so that comparing inputs does not visit them. */
  private List<Task> tasks(String serviceId, Set<String> changed, StoreView view) {
    return Optional.ofNullable(byService.get(serviceId)).filter(_ -> !changed.contains(serviceId))
        .filter(known -> listed.filter(last -> last.version() == known.version()).isPresent()).map(known -> known.input().tasks())
        .orElseGet(() -> List.copyOf(view.find(Index.TASK_BY_SERVICE, serviceId)));
  }

  /** Uses the nodes that were last read. */
  Optional<Evaluation> get(String id, StoreView view, Instant now) {
    Optional<Service> service = view.get(Table.SERVICE, id);
    if (service.isEmpty()) {
      byService.remove(id);
    }
    return service.map(found -> evaluate(found, () -> List.copyOf(view.find(Index.TASK_BY_SERVICE, id)), view, now));
  }

  private Evaluation evaluate(Service service, Supplier<List<Task>> tasks, StoreView view, Instant now) {
    Optional<Evaluation> last = Optional.ofNullable(byService.get(service.getId()));
    ServiceStatuses.Input input = last.filter(known -> known.version() == view.version()).map(Evaluation::input)
        .orElseGet(() -> new ServiceStatuses.Input(service, tasks.get(),
            view.get(Table.RESOURCE, ExecRuns.resourceId(service.getId())), view.get(Table.RESOURCE, service.getId()), nodes));
    Optional<Evaluation> valid = last.filter(known -> known.clock().holdsAt(now) && known.input().equals(input));
    StatusClock clock = valid.map(Evaluation::clock).orElseGet(() -> new StatusClock(now));
    ObjectStatus status = valid.map(Evaluation::status).orElseGet(() -> ServiceStatuses.of(input,
        last.filter(known -> now.isBefore(known.checked().plus(MAX_GAP))).map(Evaluation::status), clock));
    Evaluation evaluation = new Evaluation(input, clock, status, view.version(), now);
    byService.put(service.getId(), evaluation);
    return evaluation;
  }
}

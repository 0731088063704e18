package io.swarmd.orchestrator.update;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.task.Slot;
import io.swarmd.orchestrator.startorder.DependentRestarts;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.Worklist;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Pending changes of update statuses, in order, with one write at a time for each service. Each write reads the service
 * again. It is dropped when the service is deleted or has another spec by then.
 */
final class UpdateStatuses {

  /** A change, and a test for the spec of its update. */
  private record Wanted(Predicate<ServiceSpec> spec, StatusChange change) {}

  private final Map<String, ArrayDeque<Wanted>> services = new HashMap<>();
  private final Worklist work;

  UpdateStatuses(Worklist work) {
    this.work = work;
  }

  void want(Service service, StatusChange change) {
    want(service.getId(), spec -> RollingUpdate.isSameUpdate(service.getSpec(), spec), change);
  }

  void want(String serviceId, RollingUpdate update, StatusChange change) {
    want(serviceId, update::isTo, change);
  }

  private void want(String serviceId, Predicate<ServiceSpec> spec, StatusChange change) {
    services.computeIfAbsent(serviceId, id -> new ArrayDeque<>()).add(new Wanted(spec, change));
    work.want(Worklist.whole(serviceId), Reason.STATUS);
  }

  /** Whether the service's update is about to be paused or rolled back. */
  boolean stopping(Service service) {
    return services.getOrDefault(service.getId(), new ArrayDeque<>()).stream().anyMatch(wanted ->
        (wanted.change() instanceof StatusChange.Pause || wanted.change() instanceof StatusChange.RollBack)
            && wanted.spec().test(service.getSpec()) && wanted.change().applyTo(service).isPresent());
  }

  void forget(String serviceId) {
    services.remove(serviceId);
  }

  /** Proposes the next change that applies to the service. */
  void write(String serviceId, StoreView view, Instant now) {
    ArrayDeque<Wanted> queue = services.getOrDefault(serviceId, new ArrayDeque<>());
    while (!queue.isEmpty()) {
      Wanted next = queue.getFirst();
      Optional<Service> changed = view.get(Table.SERVICE, serviceId)
          .filter(service -> next.spec().test(service.getSpec())).flatMap(next.change()::applyTo);
      if (changed.isPresent()) {
        propose(next, changed.get(), view, now);
        return;
      }
      queue.removeFirst();
    }
    services.remove(serviceId);
  }

  private void propose(Wanted next, Service changed, StoreView before, Instant at) {
    String serviceId = changed.getId();
    Slot whole = Worklist.whole(serviceId);
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(new Unit.Update<>(Table.SERVICE, changed));
    if (next.change() instanceof StatusChange.Complete) {
      writes.addAll(DependentRestarts.restart(changed, before));
    }
    if (next.change() instanceof StatusChange.RollBack) {
      before.get(Table.SERVICE, serviceId).ifPresent(service -> writes.addAll(Writes.history(service, changed, before, at)));
    }
    work.launch(whole, writes, EnumSet.of(Reason.STATUS), (view, now) -> {
      ArrayDeque<Wanted> queue = services.get(serviceId);
      if (queue != null && queue.peekFirst() == next) {
        queue.removeFirst();
        work.want(whole, Reason.STATUS);
      }
    });
  }
}

package io.swarmd.orchestrator.startorder;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.stack.DeployActivity;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets a service start once its dependencies are ready, and writes to its tasks what they wait for
 * (docs/reference/orchestration/nodes-order-and-schedules.md, section 20). The orchestrator holds the tasks back while the
 * service is marked. The keys are service ids.
 */
public final class StartGate extends Reconciler<String> {

  /** A service's tasks often start together. This delay lets one reconcile handle them all. */
  static final Duration BATCH_DELAY = Duration.ofMillis(100);
  /** Per waiting task, the minimum time between two messages that differ only in numbers. */
  static final Duration MESSAGE_INTERVAL_PER_TASK = Duration.ofMillis(10);

  /** Handovers of a database are rare and short, so a timer is cheaper than waking for every task with a mount. */
  private static final Duration HANDOVER_INTERVAL = Duration.ofMillis(250);

  /** The waiting services, and when their tasks may get the next message. */
  private final Map<String, Instant> waiting = new HashMap<>();
  private final StackDeploys deploys;

  public StartGate(DeployActivity activity) {
    this.deploys = new StackDeploys(activity);
  }

  @Override
  public String name() {
    return "start-gate";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.TASK, Table.NODE).lookingUp(Table.RESOURCE);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Service service -> change.wasOrIs(Service.class, Service::getWaitsForOthers) || StackDeploys.isWrite(change)
          || !dependents(service.getSpec().getAnnotations().getName(), after).isEmpty();
      case Task task -> task.getWaitsForOthers() || !dependents(task.getServiceAnnotations().getName(), after).isEmpty();
      default -> true;
    };
  }

  private static Collection<Service> dependents(String name, StoreView view) {
    return view.find(Index.SERVICE_BY_START_ORDER, Index.nameKey(name));
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    waiting.clear();
    deploys.clear();
    view.all(Table.SERVICE).forEach(service -> track(service, now));
  }

  private void track(Service service, Instant now) {
    if (service.getWaitsForOthers()) {
      waiting.putIfAbsent(service.getId(), now);
      enqueue(service.getId());
    } else {
      forget(service);
    }
  }

  private void forget(Service service) {
    waiting.remove(service.getId());
    deploys.forget(service.getId());
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.object() instanceof Service service) {
      if (change instanceof Change.Deleted<?>) {
        forget(service);
      } else {
        track(service, now);
      }
      if (StackDeploys.isWrite(change)) {
        deploys.written(service, dependents(service.getSpec().getAnnotations().getName(), after), now);
      }
    }
    if (waiting.isEmpty()) {
      return;
    }
    switch (change.object()) {
      case Service service -> enqueueDependents(service.getSpec().getAnnotations().getName(), after, now);
      case Task task -> {
        enqueueDependents(task.getServiceAnnotations().getName(), after, now);
        if (task.getWaitsForOthers() && waiting.containsKey(task.getServiceId())) {
          enqueueAt(task.getServiceId(), now.plus(BATCH_DELAY));
        }
      }
      // A global service may be complete without a node that is gone.
      case Node node -> waiting.keySet().forEach(id -> enqueueAt(id, now.plus(BATCH_DELAY)));
      default -> { }
    }
  }

  private void enqueueDependents(String name, StoreView view, Instant now) {
    dependents(name, view).stream().map(Service::getId).filter(waiting::containsKey)
        .forEach(id -> enqueueAt(id, now.plus(BATCH_DELAY)));
  }

  @Override
  protected void reconcile(String serviceId, StoreView view, Instant now) {
    Optional<Service> service = view.get(Table.SERVICE, serviceId).filter(Service::getWaitsForOthers);
    if (service.isEmpty()) {
      return;
    }
    // Managers write the services of their own deploys in dependency order.
    Optional<StackDeploys.Hold> hold =
        deploys.hold(service.get(), now).filter(_ -> !UpdateOutcome.of(service.get()).isRollback())
            .filter(_ -> StoredStacks.step(view, service.get()).isEmpty());
    hold.ifPresent(held -> enqueueAt(serviceId, held.until()));
    Optional<TaskReason> missing = Readiness.reason(service.get(), view)
        .or(() -> hold.map(StartGate::awaitDeploy))
        .or(() -> awaitHandover(service.get(), view, now));
    if (missing.isPresent()) {
      explain(serviceId, missing.get(), view, now);
    } else {
      write(serviceId, Unit.of(serviceId,
          new Unit.Update<>(Table.SERVICE, service.get().toBuilder().setWaitsForOthers(false).build())));
    }
  }

  private static TaskReason awaitDeploy(StackDeploys.Hold hold) {
    return TaskReason.waitsFor(String.join(", ", hold.unwritten()) + ": a deploy may be about to change it");
  }

  private Optional<TaskReason> awaitHandover(Service service, StoreView view, Instant now) {
    Optional<VolumeWriter> waits = MountedVolumes.awaitingHandover(service, view);
    waits.ifPresent(_ -> enqueueAt(service.getId(), now.plus(HANDOVER_INTERVAL)));
    return waits.map(writer -> TaskReason.waitsFor("the previous server on " + writer.describe() + " to stop"));
  }

  /** Progress of a large service would otherwise change all tasks that wait for it again and again. */
  private void explain(String serviceId, TaskReason reason, StoreView view, Instant now) {
    List<Task> outdated = view.find(Index.TASK_BY_SERVICE, serviceId).stream()
        .filter(task -> task.getWaitsForOthers() && TaskStates.wanted(task) && task.getStatus().getState() == TaskState.PENDING)
        .filter(task -> !task.getStatus().getErr().equals(reason.text())).toList();
    Instant next = waiting.getOrDefault(serviceId, now);
    boolean mayChange = !now.isBefore(next);
    List<Task> explained =
        mayChange ? outdated : outdated.stream().filter(task -> task.getStatus().getErr().isEmpty()).toList();
    explained.forEach(task -> write(serviceId, Unit.of(task.getId(), new Unit.Update<>(Table.TASK, task.toBuilder()
        .setStatus(reason.writeTo(task.getStatus().toBuilder()).setTimestamp(WireTime.timestamp(now))).build()))));
    if (explained.size() < outdated.size()) {
      enqueueAt(serviceId, next);
    } else if (!explained.isEmpty()) {
      Duration pause = MESSAGE_INTERVAL_PER_TASK.multipliedBy(explained.size());
      waiting.put(serviceId, now.plus(pause.compareTo(BATCH_DELAY) < 0 ? BATCH_DELAY : pause));
    }
  }
}

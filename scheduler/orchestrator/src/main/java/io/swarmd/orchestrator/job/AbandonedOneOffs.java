package io.swarmd.orchestrator.job;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Removes one-off jobs that their clients left behind (docs/reference/dispatch/connections.md, 12.9). The node stops the task of
 * a disconnected client, so this loop only needs to watch the task. The keys are service ids.
 */
public final class AbandonedOneOffs extends Reconciler<String> {

  /** Time for a connected client to read its task's result and remove the job itself. */
  static final Duration GRACE_AFTER_EXIT = Duration.ofSeconds(10);
  /** By then a client has given up. */
  static final Duration UNASSIGNED_TIMEOUT = OneOff.CONNECT_TIMEOUT.multipliedBy(2);

  @Override
  public String name() {
    return "one-offs";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.TASK).lookingUp(Table.RESOURCE);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return key(change).isPresent();
  }

  private static Optional<String> key(Change<?> change) {
    return switch (change.object()) {
      case Service service when OneOff.is(service.getSpec()) -> Optional.of(service.getId());
      case Task task when OneOff.is(task) -> Optional.of(task.getServiceId());
      default -> Optional.empty();
    };
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    view.all(Table.SERVICE).stream().filter(service -> OneOff.is(service.getSpec())).map(Service::getId).forEach(this::enqueue);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    key(change).ifPresent(this::enqueue);
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    view.get(Table.SERVICE, id).filter(service -> OneOff.is(service.getSpec())).ifPresent(job ->
        removalTime(job, view.find(Index.TASK_BY_SERVICE, id)).ifPresent(end -> {
          if (now.isBefore(end)) {
            enqueueAt(id, end);
            return;
          }
          List<Unit.Write> writes = new ArrayList<>(List.of(new Unit.Delete<>(Table.SERVICE, id, Table.SERVICE.version(job))));
          writes.addAll(Records.deleting(view, Table.RESOURCE, id));
          write(id, new Unit(id, writes));
        }));
  }

  /** When to remove the job; empty while a node has its task. */
  private static Optional<Instant> removalTime(Service job, Collection<Task> tasks) {
    Optional<Instant> ended = tasks.stream().filter(task -> TaskStates.terminal(task) || !TaskStates.wanted(task))
        .map(task -> WireTime.instant(task.getMeta().getUpdatedAt()).plus(GRACE_AFTER_EXIT)).min(Comparator.naturalOrder());
    return ended.isPresent() || tasks.stream().anyMatch(TaskStates::onAgent) ? ended
        : Optional.of(WireTime.instant(job.getMeta().getCreatedAt()).plus(UNASSIGNED_TIMEOUT));
  }
}

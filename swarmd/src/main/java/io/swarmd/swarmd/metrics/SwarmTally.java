package io.swarmd.swarmd.metrics;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Counts nodes and tasks as they change, so that reading the metrics takes no longer in a swarm with many tasks. Changes come on
 * a loop; any thread may read.
 */
public final class SwarmTally implements Subscription.Watcher {

  private final Map<NodeStatus.State, Integer> nodes = new EnumMap<>(NodeStatus.State.class);
  private final Map<TaskState, Integer> tasks = new EnumMap<>(TaskState.class);
  /** Host names of the nodes that are down, by id. */
  private final Map<String, String> down = new TreeMap<>();
  private final Map<String, ServiceTally> services = new TreeMap<>();

  /** The current counts. */
  record Reading(Map<NodeStatus.State, Integer> nodes, Map<TaskState, Integer> tasks, Collection<String> down,
      List<ServiceTally.Reading> services) {}

  /** A tally that follows the store. The caller must close the loop. */
  public static SwarmTally watch(Store store, EventLoop loop) {
    SwarmTally tally = new SwarmTally();
    loop.execute(() -> tally.onResync(store.watch(loop, tally).start()));
    return tally;
  }

  /** A tally of one view, which does not change. */
  static SwarmTally of(StoreView view) {
    SwarmTally tally = new SwarmTally();
    tally.onResync(view);
    return tally;
  }

  synchronized Reading read() {
    return new Reading(new EnumMap<>(nodes), new EnumMap<>(tasks), List.copyOf(down.values()),
        services.values().stream().filter(ServiceTally::exists).map(ServiceTally::read).toList());
  }

  @Override
  public Collection<Table<?>> kinds() {
    return List.of(Table.NODE, Table.SERVICE, Table.TASK);
  }

  @Override
  public synchronized void onChanges(ChangeSet committed) {
    Set<Slot> failed = new HashSet<>();
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Updated<?> updated && updated.old() instanceof Task old) {
        count(old, -1);
        if (TaskStates.failed(old) && !TaskStates.wanted((Task) updated.object())) {
          failed.add(Slot.of(old));
        }
        if (!TaskStates.terminal(old) && TaskStates.wanted(old) && hasFailed((Task) updated.object())) {
          updateService(old.getServiceId(), ServiceTally::failed);
        }
      } else if (change instanceof Change.Updated<?> updated && updated.old() instanceof Node old) {
        count(old, -1);
      }
      countObject(change.object(), change instanceof Change.Deleted<?> ? -1 : 1);
    }
    if (!failed.isEmpty()) {
      committed.changes().stream().filter(Change.Created.class::isInstance).map(Change::object)
          .filter(Task.class::isInstance).map(Task.class::cast).filter(task -> failed.contains(Slot.of(task)))
          .forEach(task -> updateService(task.getServiceId(), ServiceTally::restarted));
    }
  }

  /** Unlike an exit without error, which ends a job and restarts a service. */
  private static boolean hasFailed(Task task) {
    TaskState state = task.getStatus().getState();
    return state == TaskState.FAILED || state == TaskState.REJECTED;
  }

  /**
   * Restarts and failures are counted when they are seen: those missed before a resync are lost, as at each start of the
   * manager.
   */
  @Override
  public synchronized void onResync(StoreView view) {
    nodes.clear();
    tasks.clear();
    down.clear();
    services.keySet().removeIf(id -> view.get(Table.SERVICE, id).isEmpty());
    services.values().forEach(ServiceTally::recount);
    view.all(Table.NODE).forEach(node -> countObject(node, 1));
    view.all(Table.SERVICE).forEach(service -> countObject(service, 1));
    view.all(Table.TASK).forEach(task -> countObject(task, 1));
  }

  private void countObject(Object object, int delta) {
    switch (object) {
      case Node node -> count(node, delta);
      case Task task -> count(task, delta);
      case Service service -> updateService(service.getId(), tally -> tally.setService(delta > 0 ? service
          : ServiceTally.REMOVED));
      default -> { }
    }
  }

  private void count(Node node, int delta) {
    NodeStatus.State state = node.getStatus().getState();
    nodes.merge(state, delta, Integer::sum);
    if (state != NodeStatus.State.DOWN) {
      return;
    }
    if (delta > 0) {
      down.put(node.getId(), NodeName.of(node));
    } else {
      down.remove(node.getId());
    }
  }

  private void count(Task task, int delta) {
    tasks.merge(task.getStatus().getState(), delta, Integer::sum);
    if (TaskStates.wanted(task) && !task.getServiceId().isEmpty()) {
      updateService(task.getServiceId(), tally -> tally.count(task, delta));
    }
  }

  /** A service is removed with the last of its tasks that should run, which may be later than the service itself. */
  private void updateService(String id, Consumer<ServiceTally> change) {
    ServiceTally tally = services.computeIfAbsent(id, added -> new ServiceTally());
    change.accept(tally);
    if (tally.isObsolete()) {
      services.remove(id);
    }
  }
}

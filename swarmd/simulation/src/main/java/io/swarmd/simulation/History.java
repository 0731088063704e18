package io.swarmd.simulation;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Records the events of a simulated swarm. Not thread-safe. */
final class History implements Observer {

  private final SimulatedEnvironment environment;
  private final List<Event> events = new ArrayList<>();
  private final Map<String, ServiceHistory> services = new TreeMap<>();
  private long version;
  private long startNanos;

  History(SimulatedEnvironment environment) {
    this.environment = environment;
  }

  /** Resets the clock and the events. */
  void begin() {
    startNanos = environment.monotonicNanos();
    events.clear();
  }

  Duration now() {
    return Duration.ofNanos(environment.monotonicNanos() - startNanos);
  }

  void addEvent(String description) {
    events.add(new Event(now(), description));
  }

  List<Event> events() {
    return List.copyOf(events);
  }

  /** @throws IllegalArgumentException if there has never been a service of this name */
  ServiceHistory service(String name) {
    if (!services.containsKey(name)) {
      throw new IllegalArgumentException("there is no service " + name + ", but " + services.keySet());
    }
    return services.get(name);
  }

  private ServiceHistory of(Task task) {
    return services.computeIfAbsent(task.getServiceAnnotations().getName(), name -> new ServiceHistory());
  }

  private static String name(Task task) {
    return task.getServiceAnnotations().getName() + (task.getSlot() > 0 ? "." + task.getSlot() : "");
  }

  @Override
  public void taskStarts(Task task, String nodeId) {
    of(task).taskStarts(now());
    addEvent("task " + name(task) + " runs on " + nodeId);
  }

  @Override
  public void taskEnds(Task task, String nodeId) {
    of(task).taskEnds(now());
    addEvent("task " + name(task) + " ends on " + nodeId);
  }

  /** Records each change once, from the first manager that has it. */
  @Override
  public void managerStarted(Store store) {
    store.watch(environment.newLoop("history"), new Subscription.Watcher() {
      @Override
      public void onChanges(ChangeSet committed) {
        if (committed.version() > version) {
          version = committed.version();
          committed.changes().forEach(History.this::recordChange);
          count(committed.after());
        }
      }

      @Override
      public void onResync(StoreView view) {
        version = Math.max(version, view.version());
        count(view);
      }
    });
  }

  private void recordChange(Change<?> change) {
    if (change instanceof Change.Updated<?> updated && updated.object() instanceof Node node
        && updated.old() instanceof Node old && node.getStatus().getState() != old.getStatus().getState()) {
      addEvent("node " + node.getId() + " is " + node.getStatus().getState());
    }
  }

  private void count(StoreView view) {
    Map<String, Long> wanted = new TreeMap<>();
    view.all(Table.SERVICE).forEach(service ->
        wanted.put(service.getSpec().getAnnotations().getName(), desiredTasks(service, view)));
    wanted.keySet().forEach(name -> services.computeIfAbsent(name, added -> new ServiceHistory()));
    services.forEach((name, history) -> history.setDesired(now(), wanted.getOrDefault(name, 0L)));
  }

  private static long desiredTasks(Service service, StoreView view) {
    return switch (service.getSpec().getModeCase()) {
      case REPLICATED -> service.getSpec().getReplicated().getReplicas();
      case GLOBAL -> view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
          .filter(task -> task.getDesiredState() == TaskState.RUNNING && !TaskStates.lost(task)).count();
      case REPLICATED_JOB, GLOBAL_JOB, MODE_NOT_SET -> 0;
    };
  }
}

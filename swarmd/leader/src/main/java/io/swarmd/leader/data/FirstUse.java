package io.swarmd.leader.data;

import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.Home;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.Homes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Records that a task has run with a new home. Later tasks then neither choose another node, nor create a lost directory. */
final class FirstUse extends Reconciler<String> {

  static final String NAME = "first-use";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.TASK, Table.RESOURCE).lookingUp(Table.SERVICE, Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return !affected(change, after).isEmpty();
  }

  private static List<Home> affected(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Task task when hasRun(task) -> Homes.of(task, after).stream().filter(FirstUse::isNew).toList();
      case Resource resource -> Home.of(resource).filter(FirstUse::isNew).stream().toList();
      default -> List.of();
    };
  }

  private static boolean isNew(Home home) {
    return home.toCreate() || home.isUnused();
  }

  private static boolean hasRun(Task task) {
    return task.getStatus().getState() == TaskState.RUNNING || task.getStatus().getState() == TaskState.COMPLETE;
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    Homes.all(view).stream().filter(FirstUse::isNew).forEach(home -> enqueue(home.id()));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    affected(change, after).forEach(home -> enqueue(home.id()));
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    Optional<Resource> stored = view.get(Table.RESOURCE, id);
    stored.flatMap(Home::of).filter(home -> isNew(home) && !home.isForgotten() && isUsed(home, stored.get(), view))
        .map(home -> home.withToCreate(false).withUnused(false).resource(stored))
        .ifPresent(used -> write(id, new Unit(id, List.of(new Unit.Update<>(Table.RESOURCE, used)))));
  }

  /** A job that completed before a user reset the home does not count. */
  private static boolean isUsed(Home home, Resource stored, StoreView view) {
    return view.find(Index.TASK_BY_NODE, home.nodeId()).stream()
        .filter(task -> hasRun(task) && Homes.isUsedBy(home, task)).anyMatch(task -> TaskStates.onAgent(task)
            || task.getMeta().getVersion().getIndex() > stored.getMeta().getVersion().getIndex());
  }
}

package io.swarmd.leader.data;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.Homes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records that a task has run with a new home. Later tasks then neither choose another node, nor create a lost directory. Deletes
 * a home that has lost its services before that.
 */
final class FirstUse extends Reconciler<String> {

  static final String NAME = "first-use";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.TASK, Table.RESOURCE, Table.SERVICE).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return !affected(change, after).isEmpty();
  }

  private static List<Home> affected(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Task task when hasRun(task) -> Homes.of(task, after).stream().filter(FirstUse::isNew).toList();
      case Resource resource -> Home.of(resource).filter(FirstUse::isNew).stream().toList();
      case Service service when change instanceof Change.Deleted<?> -> unusedHomes(service, after);
      case Service _ when change instanceof Change.Updated<?> updated -> unusedHomes((Service) updated.old(), after);
      default -> List.of();
    };
  }

  private static List<Home> unusedHomes(Service old, StoreView view) {
    return Stream.concat(VolumeNames.of(old.getSpec()).stream().flatMap(name -> Homes.named(name, view).stream()),
        Homes.ownedBy(Table.SERVICE.objectName(old), view).stream()).filter(Home::isUnused).toList();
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
    if (stored.flatMap(Home::of).filter(home -> isAbandoned(home, view)).isPresent()) {
      Unit.Write unchanged = new Unit.Require("the home is still abandoned",
          head -> head.get(Table.RESOURCE, id).flatMap(Home::of).filter(home -> isAbandoned(home, head)).isPresent());
      write(id, new Unit(id, Stream.concat(Stream.of(unchanged), Records.deleting(view, Table.RESOURCE, id).stream()).toList()));
      return;
    }
    stored.flatMap(Home::of).filter(home -> isNew(home) && !home.isForgotten() && isUsed(home, stored.get(), view))
        .map(home -> home.withToCreate(false).withUnused(false).resource(stored))
        .ifPresent(used -> write(id, new Unit(id, List.of(new Unit.Update<>(Table.RESOURCE, used)))));
  }

  private static boolean isAbandoned(Home home, StoreView view) {
    return home.isUnused() && !home.isConfirmed() && Homes.usesOf(home, view).isEmpty() && Homes.tasksOn(home, view).isEmpty();
  }

  /** A job that completed before a user reset the home does not count. */
  private static boolean isUsed(Home home, Resource stored, StoreView view) {
    return view.find(Index.TASK_BY_NODE, home.nodeId()).stream()
        .filter(task -> hasRun(task) && Homes.isUsedBy(home, task)).anyMatch(task -> TaskStates.onAgent(task)
            || task.getMeta().getVersion().getIndex() > stored.getMeta().getVersion().getIndex());
  }
}

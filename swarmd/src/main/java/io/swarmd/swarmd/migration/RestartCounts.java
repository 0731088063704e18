package io.swarmd.swarmd.migration;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.release.Release;
import io.swarmd.model.restart.RestartHistory;
import io.swarmd.model.restart.RestartRecord;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.restart.RestartHistories;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the restarts of a slot in its newest task. Release 0.1 and Docker's managers store none: all of their tasks but the
 * first count as restarts.
 */
final class RestartCounts implements StoreMigration {

  @Override
  public String name() {
    return "restart-counts";
  }

  @Override
  public Release release() {
    return new Release(2);
  }

  @Override
  public List<Unit> units(StoreView view) {
    List<Unit> units = new ArrayList<>();
    for (Service service : view.all(Table.SERVICE)) {
      for (List<Task> slot : RestartHistories.countedTasks(service, view).values()) {
        if (slot.size() > 1 && slot.stream().noneMatch(Task::hasRestarts)) {
          Task newest = RestartRecord.write(slot.getLast(), history(slot));
          units.add(Unit.of(newest.getId(), new Unit.Update<>(Table.TASK, newest)));
        }
      }
    }
    return units;
  }

  private static RestartHistory history(List<Task> slot) {
    RestartHistory history = RestartHistory.NONE;
    for (Task replacement : slot.subList(1, slot.size())) {
      history = history.restarted(replacement, TaskTime.made(replacement));
    }
    return history;
  }
}

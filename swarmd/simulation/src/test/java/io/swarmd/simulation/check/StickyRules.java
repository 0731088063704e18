package io.swarmd.simulation.check;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks on the machines that the data of a home never has two writers in one slot, and that no task starts on data that lacks a
 * write (docs/reference/orchestration/homes.md). A home is reset when it is unpinned or deleted.
 */
public final class StickyRules {

  /** A home since its last reset. */
  private static final class Generation {
    /** The tasks that were assigned in this time. */
    private final Set<String> tasks = new HashSet<>();
    private final Set<String> writers = new TreeSet<>();
    private Optional<Long> writes = Optional.empty();
    private String lastNode = "";
  }

  private final Violations violations;
  private final Map<String, Generation> slots = new HashMap<>();
  private int returns;
  private int moves;

  StickyRules(Violations violations) {
    this.violations = violations;
  }

  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      if (change.object() instanceof Resource stored && isReset(stored, change)) {
        slots.remove(stored.getId());
      }
    }
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Updated<?>(var _, Task task, Task old) && TaskStates.unassigned(old)
          && TaskStates.onAgent(task)) {
        Homes.of(task, committed.after())
            .forEach(home -> slots.computeIfAbsent(home.id(), _ -> new Generation()).tasks.add(task.getId()));
      }
    }
  }

  private static boolean isReset(Resource stored, Change<?> change) {
    return Home.of(stored).isPresent() && (change instanceof Change.Deleted<?>
        || (change instanceof Change.Updated<?>(var _, var _, Resource old)
            && !Home.of(old).orElseThrow().epoch().equals(Home.of(stored).orElseThrow().epoch())));
  }

  /** Changes were missed, and one of them may have unpinned a slot. */
  void reset() {
    slots.clear();
  }

  /** A sticky slot without files has no writes to count. */
  void ran(Task task, String nodeId, boolean starts) {
    String id = Home.id(Replica.of(task).home(""));
    written(id, "", task, nodeId, Optional.ofNullable(slots.get(id)).flatMap(life -> life.writes).orElse(0L), starts);
  }

  void volumeWritten(Task task, String volume, String nodeId, long found, boolean starts) {
    written(Home.id(volume), task.getServiceAnnotations().getName() + "." + task.getSlot() + ".", task, nodeId, found, starts);
  }

  /** @param place must be unique among writers */
  private void written(String data, String place, Task task, String nodeId, long found, boolean starts) {
    Generation life = slots.get(data);
    if (life == null || !life.tasks.contains(task.getId())) {
      return;
    }
    if (starts && life.writers.stream().anyMatch(writer -> writer.startsWith(place))) {
      violations.add("two writers of " + data + ": " + life.writers + " and " + task.getId() + " on " + nodeId);
    }
    if (life.writes.filter(all -> all != found).isPresent()) {
      violations.add(task.getId() + " found " + found + " of " + life.writes.get() + " writes of " + data + " on " + nodeId);
    }
    if (starts) {
      life.writers.add(place + task.getId());
      returns += life.lastNode.equals(nodeId) ? 1 : 0;
      moves += life.lastNode.isEmpty() || life.lastNode.equals(nodeId) ? 0 : 1;
    } else {
      life.writers.remove(place + task.getId());
    }
    life.writes = Optional.of(found + 1);
    life.lastNode = nodeId;
  }

  /** How many tasks found the data that another had left on the same node. */
  public int returns() {
    return returns;
  }

  /** How many tasks found the data that another had left on another node. */
  public int moves() {
    return moves;
  }

  /**
   * Components other than the orchestrator request a sticky task to stop where they would terminate any other task
   * (docs/reference/orchestration/homes.md).
   */
  static boolean mayBeStopped(Task old, Task task, Set<String> by) {
    return TaskStates.onAgent(old) && (task.getDesiredState() == TaskState.REMOVE ? by.contains("control-api")
        : task.getDesiredState() == TaskState.SHUTDOWN
            && (by.contains("constraint-enforcer") || by.contains("volume-enforcer")));
  }

  /** The eligible nodes for an unassigned task. */
  static Collection<Node> nodes(StoreView view, Service service, Task task) {
    Sticky mode = Sticky.of(service.getSpec());
    List<Home> homes = Homes.of(task, view).stream().filter(home -> !home.isForgotten()).toList();
    return homes.isEmpty() ? view.all(Table.NODE).stream().filter(node -> mode != Sticky.MOVE || Sticky.copies(node)).toList()
        : view.get(Table.NODE, homes.getFirst().nodeId()).stream().toList();
  }

  /** Describes a home that is left over, or that a running task lacks. */
  static Optional<String> missing(StoreView view) {
    return Homes.all(view).stream().filter(home -> !home.hasFiles() && Homes.usesOf(home, view).isEmpty())
        .map(home -> "left over: " + home).findFirst()
        .or(() -> view.all(Table.TASK).stream()
            .filter(task -> TaskStates.onAgent(task) && Sticky.isOn(view.get(Table.SERVICE, task.getServiceId()))
                && !Homes.isAtHome(task, view) && !hasSuccessorAtHome(task, view))
            .map(task -> "not at the home of its slot: " + TaskRules.describe(task)).findFirst());
  }

  /** A service may become sticky while a paused start-first update has two tasks in a slot. The newer one has the home. */
  private static boolean hasSuccessorAtHome(Task task, StoreView view) {
    return TaskStates.wanted(task) && view.all(Table.TASK).stream().anyMatch(other -> Replica.of(other).equals(Replica.of(task))
        && TaskStates.wanted(other) && TaskStates.onAgent(other) && Homes.isAtHome(other, view)
        && TaskTime.FIRST_MADE_FIRST.compare(other, task) > 0);
  }
}

package io.swarmd.simulation.check;

import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Checks that no assignment violates a team's quota or node restrictions (docs/reference/teams/quotas.md, section 7). It computes
 * usage independently.
 */
final class TeamRules {

  private final Violations violations;

  TeamRules(Violations violations) {
    this.violations = violations;
  }

  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Updated<?> updated && updated.old() instanceof Task old && TaskStates.unassigned(old)
          && change.object() instanceof Task task && TaskStates.onAgent(task)) {
        Teams.of(task, committed.after()).ifPresent(team -> check(team, old, task, committed.after()));
      }
    }
  }

  private void check(Team team, Task waiting, Task placed, StoreView view) {
    if (view.get(Table.NODE, placed.getNodeId()).filter(node -> !NetworkCarrier.runsProcesses(node.getDescription())
        && Constraint.allMatch(Constraint.parseAll(team.getNodesList()), node)).isEmpty()) {
      violations.add("not on a node of team " + team.getName() + ": " + TaskRules.describe(placed));
    }
    List<Task> tasks = view.all(Table.TASK).stream()
        .filter(task -> TaskStates.onAgent(task) && Teams.of(task, view).equals(Optional.of(team))).toList();
    // A replacement needs no extra quota, so it may start after the quota has shrunk.
    if (tasks.stream().filter(task -> Slot.of(task).equals(Slot.of(placed))).count() == 1
        && !predecessorJustEnded(waiting, placed, view)) {
      List<Task> wanted = tasks.stream().filter(TaskStates::wanted).toList();
      check(placed, wanted, team.getQuota().getNanoCpus(), Resources::getNanoCpus, "CPUs");
      check(placed, wanted, team.getQuota().getMemoryBytes(), Resources::getMemoryBytes, "memory");
      check(placed, wanted, team.getQuota().getTasks(), limits -> 1, "tasks");
    }
  }

  /** The scheduler's write takes a moment, during which the replaced task may exit. */
  private static boolean predecessorJustEnded(Task waiting, Task placed, StoreView view) {
    Instant decided = WireTime.instant(placed.getMeta().getUpdatedAt()).minusSeconds(1);
    return view.all(Table.TASK).stream().anyMatch(task -> Slot.of(task).equals(Slot.of(placed)) && TaskStates.terminal(task)
        && !task.getNodeId().isEmpty() && Table.TASK.version(task) > Table.TASK.version(waiting)
        && WireTime.instant(task.getMeta().getUpdatedAt()).isAfter(decided));
  }

  private void check(Task placed, List<Task> tasks, long quota, ToLongFunction<Resources> amount, String what) {
    long used = tasks.stream().collect(Collectors.toMap(Slot::of,
        task -> amount.applyAsLong(task.getSpec().getResources().getLimits()), Math::max))
        .values().stream().reduce(0L, Long::sum);
    if (quota > 0 && used > quota) {
      violations.add("quota of " + what + " passed, " + used + " of " + quota + ", by " + TaskRules.describe(placed));
    }
  }
}

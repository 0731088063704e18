package io.swarmd.simulation.check;

import io.swarmd.model.task.TaskMover;
import java.util.Set;

/** Maps the components of a manager to the owners of task transitions (docs/reference/orchestration/task-states.md, 2.2). */
final class TransitionOwners {

  private TransitionOwners() {}

  static Set<TaskMover> of(String part) {
    return switch (part) {
      case "task-orchestrator" -> Set.of(TaskMover.MAKER);
      case "allocator" -> Set.of(TaskMover.ALLOCATOR);
      case "scheduler" -> Set.of(TaskMover.SCHEDULER);
      case "dispatcher" -> Set.of(TaskMover.AGENT, TaskMover.DISPATCHER);
      case "constraint-enforcer", "group-enforcer", "volume-enforcer" -> Set.of(TaskMover.ENFORCER);
      case "time-limits" -> Set.of(TaskMover.TIME_LIMIT);
      case "control-api" -> Set.of(TaskMover.NODE_REMOVAL);
      default -> Set.of(); // no other component moves tasks
    };
  }
}

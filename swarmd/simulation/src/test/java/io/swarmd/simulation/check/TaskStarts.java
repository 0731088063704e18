package io.swarmd.simulation.check;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.service.NodeLoss;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records every start of a task on any machine. No task may start twice, unless its node restarts it before reporting its end
 * (docs/reference/dispatch/restarts-without-managers.md, 15.1).
 */
public final class TaskStarts {

  private final Violations violations;
  private final Map<String, String> nodeByTask = new HashMap<>();

  public TaskStarts(Violations violations) {
    this.violations = violations;
  }

  void started(String taskId, String nodeId) {
    String earlier = nodeByTask.putIfAbsent(taskId, nodeId);
    if (earlier != null) {
      violations.add("task " + taskId + " was started on " + earlier + " and again on " + nodeId);
    }
  }

  /** @param stored the task as the managers have it */
  void restarted(Task task, String nodeId, Optional<Task> stored) {
    boolean endReported = stored.map(known -> known.getStatus().getState())
        .filter(Set.of(TaskState.COMPLETE, TaskState.FAILED)::contains).isPresent();
    if (endReported || !nodeId.equals(nodeByTask.get(task.getId())) || task.hasJobIteration() || task.getVolumesCount() > 0
        || NodeLoss.of(task) == NodeLoss.AT_MOST_ONE) {
      violations.add(nodeId + " must not restart " + TaskRules.describe(stored.orElse(task)));
    }
  }

  /** How many tasks were started. */
  public int starts() {
    return nodeByTask.size();
  }
}

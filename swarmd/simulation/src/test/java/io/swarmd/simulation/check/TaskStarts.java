package io.swarmd.simulation.check;

import java.util.HashMap;
import java.util.Map;

/** Records every start of a task on any machine. No task may start twice (orchestration sheet, 2.2, rule 3). */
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

  /** How many tasks were started. */
  public int starts() {
    return nodeByTask.size();
  }
}

package io.swarmd.model.task;

/** The components that may change a task's observed state (orchestration sheet, 2.2). */
public enum TaskMover {
  /** Creates tasks: orchestrator, updater, restarts, and the API that attaches containers to networks. */
  MAKER,
  ALLOCATOR,
  SCHEDULER,
  /** The agent, through its reports to the dispatcher. */
  AGENT,
  /** The dispatcher itself, for nodes that are away for too long. */
  DISPATCHER,
  /** The control API, when a node is removed. */
  NODE_REMOVAL,
  /** The enforcers of constraints and of drained volumes. */
  ENFORCER,
  /** The loop for time limits, after a task of a run that timed out has stopped. */
  TIME_LIMIT
}

package io.swarmd.orchestrator.schedule;

import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.TaskCommand;
import java.util.concurrent.CompletableFuture;

/** Runs commands in tasks on their nodes. */
@FunctionalInterface
public interface TaskCommands {

  /** For clusters whose nodes cannot be reached. */
  TaskCommands NONE = (taskId, job, command) -> CompletableFuture.completedFuture(
      CommandEnd.newBuilder().setError("this cluster has no connections to tasks").build());

  /**
   * Runs the command at most once. Does not block. If the task cannot be reached, the result says so.
   *
   * @param job its name, for the log
   */
  CompletableFuture<CommandEnd> run(String taskId, String job, TaskCommand command);
}

package io.swarmd.agent.exec;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the tasks of one node (dispatch sheet, 4.1). No method blocks: long work runs on the executor's own threads and completes
 * a future. An executor without threads can therefore run in a simulation.
 */
public interface TaskExecutor extends AutoCloseable {

  /**
   * Describes the node and its resources. After a failure, the last description stays valid; after several in a row, the agent
   * assumes that no task can run here.
   */
  CompletableFuture<NodeDescription> describe();

  /**
   * Creates a controller for a task; does no other work.
   *
   * @throws RuntimeException if this executor does not support what the task requires; the message is shown to users
   */
  TaskController controller(Task task, TaskDependencies dependencies);

  /** Called with the node object when more than its status has changed. */
  default void configure(Node node) {}

  /** Called once before any controller is created. The executor removes all remaining tasks that are not in the set. */
  default void sweep(Set<String> knownTaskIds) {}

  /** Releases the executor's resources. Its tasks keep running; no method is called afterwards. */
  @Override
  default void close() {}
}

package io.swarmd.embed;

import io.swarmd.api.Task;

/**
 * Runs tasks in place of a container engine. The way in which {@link #run} returns decides the task's final state. Called on a
 * separate thread for each task.
 */
@FunctionalInterface
public interface TaskRunner {

  /**
   * Runs the task; its state is {@code RUNNING} from this call on. When this returns, the state becomes {@code COMPLETE}; after
   * an exception {@code FAILED}, with the exception's message. The service's restart policy decides what happens next.
   *
   * <p>To stop the task, the thread is interrupted; it must then return within the service's grace period, by default 10 s.
   */
  void run(RunningTask task) throws Exception;

  /**
   * Prepares the task; its state is {@code PREPARING} in the meantime. After an exception it becomes {@code REJECTED}, with the
   * exception's message. Does nothing by default.
   */
  default void prepare(Task task) throws Exception {}
}

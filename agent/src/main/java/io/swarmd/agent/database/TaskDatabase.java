package io.swarmd.agent.database;

import io.swarmd.api.Config;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAssignment;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the tasks of this node on its disk (dispatch sheet, 3.6): the task without its status, the status, and whether the task
 * is assigned; and its cluster volumes. Used only from the agent's worker loop. Every write is atomic, also when the process is killed.
 *
 * <p>Methods throw {@link DatabaseFailure} when the disk fails; the agent then ends.
 */
public interface TaskDatabase extends AutoCloseable {

  /** A stored task. The status is empty if none was stored. */
  record Entry(Task task, Optional<TaskStatus> status, boolean assigned) {}

  /** All stored tasks, ordered by id. */
  List<Entry> entries();

  /** Whether its content may have been lost before it was opened, so that only the managers know this node's tasks. */
  default boolean mayLackTasks() {
    return false;
  }

  /** The stored status of a task. */
  Optional<TaskStatus> status(String taskId);

  /**
   * Stores assigned tasks without the statuses they carry, stores the first statuses of new tasks, and deletes other tasks, all
   * in one write.
   */
  void apply(Collection<Task> assigned, Map<String, TaskStatus> firstStatuses, Collection<String> removed);

  /** Stores statuses in one write. The caller makes sure that the tasks are stored. */
  void putStatuses(Map<String, TaskStatus> statuses);

  /** The cluster volumes that a CSI plugin was asked to mount, and that are not unmounted yet. */
  default List<VolumeAssignment> volumes() {
    return List.of();
  }

  /** Stores a volume before its driver is called. */
  default void putVolume(VolumeAssignment volume) {}

  default void removeVolume(String id) {}

  /** The configs that tasks need to start without a manager. */
  default List<Config> configs() {
    return List.of();
  }

  default void putConfig(Config config) {}

  default void removeConfig(String id) {}

  /** A time at which the node had a session; empty if it never had one, or was removed from its swarm. */
  default Optional<Instant> lastContact() {
    return Optional.empty();
  }

  default void putLastContact(Optional<Instant> time) {}

  /** Makes all writes so far survive a power loss. */
  default void sync() {}

  @Override
  void close();
}

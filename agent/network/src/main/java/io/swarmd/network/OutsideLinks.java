package io.swarmd.network;

import io.swarmd.api.Task;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.Collection;
import java.util.List;

/**
 * Connects tasks to the world outside the cluster's networks, through a bridge in the node's own namespace. Methods block. They
 * are thread-safe, except for concurrent calls for the same task.
 */
public interface OutsideLinks {

  /**
   * Gives a task's namespace an interface with its own address and the default route. Returns the existing connection if an
   * earlier daemon made one.
   */
  OutsideLink attach(NetworkNamespace namespace, Task task);

  /**
   * Gives a container an IPv6 address, if it needs one and its runtime provides none. Called at each start, when its interfaces
   * move, and after a restart of the daemon.
   *
   * @param link the connection that the runtime made; nothing is done while its gateway is unknown
   * @return the connection with the added address
   */
  default OutsideLink complete(NetworkNamespace namespace, Task task, OutsideLink link) {
    return link;
  }

  /** Releases the address of a task that has ended. Its namespace may be gone. */
  void detach(String taskId);

  /** A task's namespace with the connection that it should have. */
  record Connected(NetworkNamespace namespace, OutsideLink link) {}

  /** Repairs what other programs changed. Returns descriptions of the restored objects, for the log. */
  default List<String> repair(Collection<Connected> tasks) {
    return List.of();
  }

  /** Returns whether any of the tasks needs this interface of the node. */
  default boolean isNeeded(String link, Collection<Connected> tasks) {
    return false;
  }

  /** Removes the objects that all tasks share, when the node leaves its cluster. */
  void erase();
}

package io.swarmd.network;

import io.swarmd.api.Node;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Publishes ports on this node. Methods block. */
public interface PublishedPorts extends AutoCloseable {

  /**
   * Publishes the ports that a process requests on this node only (host mode). Further calls return the same port numbers, also
   * after a restart of the daemon.
   *
   * @return the ports with their actual numbers
   * @throws RuntimeException with a message for users when a port is in use
   */
  PortStatus open(Task task, OutsideLink outside);

  /**
   * Frees ports for a container whose runtime is about to publish them on this node only. Otherwise the runtime would find ports
   * in use that its service published on every node before.
   */
  default void freePortsFor(Task container) {}

  /** Withdraws the ports that were published for this task only. */
  void close(String taskId);

  /**
   * Updates the ports that are published on every node. Called by one thread at a time whenever an argument has changed. The
   * first call comes when all tasks that an earlier daemon left running are known. By then the node's ingress interface exists.
   *
   * @param node with its own addresses in the networks; the default instance until a manager has sent it
   */
  void apply(ClusterNetworks state, Node node, Collection<LocalTask> tasks);

  /**
   * Lets connections that still wait for a reply pick another target with their next SYN. Call this after {@link #apply}.
   *
   * @param avoided the ids of the nodes that each port avoids
   */
  default void retryUnanswered(Map<PortRange, Set<String>> avoided) {}

  /**
   * Repairs what other programs changed; firewall rules in the background. Completes with descriptions of the restored objects,
   * for the log.
   */
  default CompletableFuture<List<String>> repair() {
    return CompletableFuture.completedFuture(List.of());
  }

  /**
   * Returns a message about what may keep clients from reaching published ports, or an empty string. Thread-safe; does not block.
   */
  default String problem() {
    return "";
  }

  /** Returns what {@link #repair} has found and cannot restore. Thread-safe; does not block. */
  default List<NetworkFault> faults() {
    return List.of();
  }

  /** Returns the published ports that other programs use. Thread-safe; does not block. */
  default Set<PortRange> busy() {
    return Set.of();
  }

  /** Publishes the busy ports that have become free. */
  default void retryBusy() {}

  /** Removes all rules, when the node leaves its cluster. */
  void erase();

  /** Releases held resources. The rules in the kernel stay, so that traffic continues. */
  @Override
  void close();
}

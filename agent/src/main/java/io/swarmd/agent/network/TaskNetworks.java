package io.swarmd.agent.network;

import io.swarmd.agent.image.ClusterImages;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.TaskWork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Provides the networks of this node's tasks: overlay networks, virtual IPs, names and published ports. All methods are
 * thread-safe. Methods that return a future or nothing do not block unless stated otherwise. Failures carry a message for users.
 */
public interface TaskNetworks extends AutoCloseable {

  /** Adds the network capabilities of this node, and the reasons for missing ones, to its description. */
  NodeDescription describe(NodeDescription description);

  /** Receives network updates from a manager: the complete state at the beginning of each session, then changes. */
  void update(NetworksMessage message);

  /** Applies the state that an earlier daemon saved, unless a manager has sent one. */
  default void restore() {}

  /** Keeps this node from sending connections to a task of its own that is down, whatever the managers said last. */
  default void setDown(String taskId, boolean down) {}

  /** Receives the node object, with the node's own addresses in the networks. */
  void configure(Node node);

  /** Removes the networks of all tasks that are not in the set. Called once, before any task. */
  void sweep(Set<String> knownTaskIds);

  /**
   * Announces a running task, perhaps started by an earlier daemon, whose network is or will soon be open. Until it is open or
   * released, the settings that an earlier daemon wrote for the node's tasks stay in place.
   */
  default void expect(String taskId) {}

  /** Whether the task needs overlay networks or published ports, which only this class provides. */
  boolean isNeededBy(Task task);

  /** Creates the network of a task that runs as a process; blocks. Returns the same network while the task exists. */
  ProcessNetwork open(Task task);

  /**
   * Creates an interface for a container in the node's own namespace, with the required hardware address. The container runtime
   * moves it into the container. Blocks.
   *
   * @return the name of the interface
   */
  String connect(ContainerEndpoint endpoint);

  /** Renames the interface of an endpoint inside its container; blocks. Returns false if it is not in that namespace. */
  default boolean renameInterface(ContainerEndpoint endpoint, Path namespace, String name) {
    return false;
  }

  /** Removes the interface of an endpoint, if it exists; blocks. */
  void disconnect(String endpointId);

  /**
   * Prepares for the start of a container: releases the ports that its runtime is to publish on this node only, if they were
   * published for the service on every node. Blocks.
   */
  default void freePorts(Task task) {}

  /**
   * Sets up virtual IPs, names and published ports for a container whose namespace exists; blocks. Called twice for each start:
   * before the first process runs, when there are no interfaces and no known gateway yet, and again when there are. Called once
   * more after a restart of this daemon.
   */
  void open(Task task, ContainerNetwork network);

  /**
   * Removes a task that is about to be stopped from names, virtual IPs and published ports. Completes when other nodes have had
   * time to stop sending new connections, and proxies have finished their requests or the task's grace period has passed.
   */
  CompletableFuture<Void> withdraw(String taskId);

  /**
   * Probes the paths from a task to others in one of its networks; blocks for a few seconds.
   *
   * @throws IllegalStateException if the task is not in the network, or a target does not belong to it
   */
  default NetworkProbeResult probe(String taskId, NetworkProbe probe) throws IOException {
    throw new IllegalStateException("this node cannot test networks");
  }

  /** Returns the connections that a task has opened, and its ports on loopback; blocks. */
  default TaskWork work(String taskId) {
    return TaskWork.getDefaultInstance();
  }

  /** Returns the images of other nodes, read directly from reachable ones. */
  default ClusterImages images(ClusterImages throughManagers) {
    return throughManagers;
  }

  /** Returns this node's images, also served directly to other nodes. */
  default OfferedImages images(OfferedImages offered) {
    return offered;
  }

  /** Releases all network resources of an ended task; blocks. */
  void release(String taskId);

  /** Releases the resources of this object; traffic continues. */
  @Override
  void close();
}

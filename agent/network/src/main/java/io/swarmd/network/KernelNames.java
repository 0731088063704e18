package io.swarmd.network;

import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.List;

/**
 * Names of a node's kernel objects. Several nodes may share a directory of namespace files, so names include the node id.
 *
 * @param node the first characters of the node id
 */
record KernelNames(String node) {

  private static final int NODE_LENGTH = 8;
  private static final int NETWORK_LENGTH = 12;
  private static final int TASK_LENGTH = 25;
  private static final int LINK_LENGTH = 12;

  /** The prefix of interfaces that a container's runtime moves into the container. */
  static final String CONTAINER_PREFIX = "sw";

  private static final String TUNNEL = "w-";

  /** The node's own interface in the ingress network. */
  static final String INGRESS = "swarmd-ingress";

  KernelNames {
    node = first(node, NODE_LENGTH);
  }

  /** The common prefix of all nodes' names. */
  static final String COMMON_PREFIX = "swarmd-";

  /** Returns the node that a name belongs to. */
  static KernelNames owner(String name) {
    return new KernelNames(name.substring(COMMON_PREFIX.length()).replaceAll("-.*", ""));
  }

  String nodePrefix() {
    return COMMON_PREFIX + node + "-";
  }

  String overlayPrefix() {
    return nodePrefix() + "n-";
  }

  String overlay(String networkId) {
    return overlayPrefix() + first(networkId, NETWORK_LENGTH);
  }

  String tunnelPrefix() {
    return nodePrefix() + TUNNEL;
  }

  /**
   * Returns the namespace of the tunnel to other nodes.
   *
   * @param machine the machine's own namespace, which the tunnel's packets pass through
   */
  String tunnel(NetworkNamespace machine) {
    return tunnelPrefix() + machine.identity();
  }

  /** Returns whether it is the namespace of any node's tunnel on this machine. */
  static boolean isTunnel(String name, NetworkNamespace machine) {
    return name.endsWith("-" + TUNNEL + machine.identity());
  }

  String taskPrefix() {
    return nodePrefix() + "t-";
  }

  String task(String taskId) {
    return taskPrefix() + first(taskId, TASK_LENGTH);
  }

  /** Returns the name of the interface of an endpoint: a container's endpoint, or a task that runs as a process. */
  static String link(String endpointId) {
    return CONTAINER_PREFIX + first(endpointId, LINK_LENGTH);
  }

  /** Returns the name of the interface's peer, which is attached to the network's bridge. */
  static String port(String link) {
    return "h" + link;
  }

  /** Deletes all namespaces of the node and everything in them. */
  void deleteAll(Kernel kernel) {
    kernel.names(nodePrefix()).forEach(name -> delete(kernel, name));
  }

  /**
   * Deletes a namespace if it exists. Its interfaces are deleted first: the kernel removes a namespace with a delay, and its
   * addresses and VXLAN ids may be needed again at once.
   */
  static void delete(Kernel kernel, String name) {
    if (!kernel.names(name).isEmpty()) {
      try (NetworkNamespace ended = kernel.create(name)) {
        ended.change(ended.read().stream().filter(Link.class::isInstance).toList(), List.of());
      }
      kernel.delete(name);
    }
  }

  private static String first(String id, int length) {
    return id.substring(0, Math.min(length, id.length()));
  }
}

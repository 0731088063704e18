package io.swarmd.model.node;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import java.util.Map;

/** The program that provides overlay networks and published ports for a node's tasks. */
public enum NetworkCarrier {
  /** The Docker Engine that is itself the node. */
  DOCKER_ENGINE,
  /** The node's swarmd. */
  SWARMD,
  /** None: the node's swarmd cannot, or is of a release that could not. */
  NOBODY;

  /** The engine label with which every swarmd reports its executor, and which Docker Engines do not have. */
  public static final String EXECUTOR_LABEL = "executor";
  private static final String PROCESSES = "process";

  public static NetworkCarrier of(Node node) {
    return of(node.getDescription());
  }

  public static NetworkCarrier of(NodeDescription node) {
    Map<String, String> labels = node.getEngine().getLabelsMap();
    if (!labels.containsKey(EXECUTOR_LABEL) && !labels.containsKey(NetworkLabels.CARRIES)) {
      return DOCKER_ENGINE;
    }
    return NetworkLabels.OVERLAY.equals(labels.get(NetworkLabels.CARRIES)) ? SWARMD : NOBODY;
  }

  /** Whether the node's tasks run as processes of its swarmd, and not as containers of an Engine. */
  public static boolean runsProcesses(NodeDescription node) {
    return PROCESSES.equals(node.getEngine().getLabelsMap().get(EXECUTOR_LABEL));
  }
}

package io.swarmd.dockerapi.cluster;

import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A machine that runs two nodes: a Docker Engine that joined as a worker, and a manager without tasks. Users see them as one
 * node, with the id of the Engine, since tasks refer to that (docs/reference/engine/objects.md, 5.2.1).
 *
 * @param manager may be a worker after a demotion, and can be promoted again
 */
public record SharedMachine(Node engine, Node manager) {

  private static final String EXECUTOR = "executor";

  /** Whether two nodes are on one machine and shown as one. */
  private static boolean isSameMachine(Node engine, Node manager) {
    return !manager.getId().isEmpty() && engine.getSwarmdBeside().equals(manager.getId()) && hasNoTasks(manager);
  }

  /** A manager that runs tasks as processes remains a node of its own, also while it is drained. */
  private static boolean hasNoTasks(Node manager) {
    return manager.getSpec().getAvailability() == NodeSpec.Availability.DRAIN
        && !manager.getDescription().getEngine().getLabelsOrDefault(EXECUTOR, "").equals("process");
  }

  /** Returns the shared machine of an Engine, if a manager runs beside it. */
  public static Optional<SharedMachine> of(Node engine, Managers managers) {
    return engine.getSwarmdBeside().isEmpty() ? Optional.empty()
        : all(managers.control().listNodes(ListNodesRequest.newBuilder().setFilters(ListNodesRequest.Filters.newBuilder()
            .addIdPrefixes(engine.getSwarmdBeside())).build()).getNodesList(), List.of(engine)).stream().findFirst();
  }

  /** Returns the shared machines that some nodes belong to. Both nodes of a machine have the same host name. */
  public static List<SharedMachine> containing(List<Node> some, Managers managers) {
    Set<String> names = some.stream().filter(node -> !node.getSwarmdBeside().isEmpty() || hasNoTasks(node))
        .map(node -> node.getDescription().getHostname()).filter(name -> !name.isEmpty()).collect(Collectors.toSet());
    return names.isEmpty() ? List.of()
        : all(managers.control().listNodes(ListNodesRequest.newBuilder().setFilters(ListNodesRequest.Filters.newBuilder()
            .addAllNames(names)).build()).getNodesList());
  }

  /** Returns the shared machines among these nodes. */
  public static List<SharedMachine> all(List<Node> nodes) {
    return all(nodes, nodes.stream().filter(node -> !node.getSwarmdBeside().isEmpty()).toList());
  }

  private static List<SharedMachine> all(List<Node> nodes, List<Node> engines) {
    return engines.stream().flatMap(engine -> nodes.stream().filter(node -> isSameMachine(engine, node)).limit(1)
        .map(manager -> new SharedMachine(engine, manager))).toList();
  }

  /** Returns the two as one node, whose version changes when either node changes. */
  public Node shown() {
    Node.Builder shown = engine.toBuilder().setRole(manager.getRole());
    shown.getSpecBuilder().setDesiredRole(manager.getSpec().getDesiredRole());
    if (manager.hasManagerStatus()) {
      shown.setManagerStatus(manager.getManagerStatus());
    }
    if (Long.compareUnsigned(manager.getMeta().getVersion().getIndex(), engine.getMeta().getVersion().getIndex()) > 0) {
      shown.getMetaBuilder().setVersion(manager.getMeta().getVersion());
    }
    return shown.build();
  }
}

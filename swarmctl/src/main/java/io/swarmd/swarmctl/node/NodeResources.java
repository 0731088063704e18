package io.swarmd.swarmctl.node;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.v1.ListNodeCapacitiesRequest;
import io.swarmd.api.v1.NodeCapacity;
import io.swarmd.api.v1.NodeRefusal;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.SwarmdCall;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.text.Columns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reserved resources of nodes, and tasks that nodes refuse. Managers of SwarmKit do not have this service. */
final class NodeResources {

  static final Flag RESOURCES =
      Flag.toggle("--resources", "show reserved resources and rejected tasks");

  private static final long SECONDS = 10;

  /** A node with its capacity, if the manager returned it. */
  private record Row(Node node, Optional<NodeCapacity> reported) {

    NodeCapacity capacity() {
      return reported.orElse(NodeCapacity.getDefaultInstance());
    }
  }

  private static final Listing<Row> ROWS =
      Listing.of(2, (Row row) -> row.node.getId(), row -> json(row.node, row.reported))
          .column("ID", row -> row.node.getId())
          .column("Name", row -> Names.of(row.node))
          .column("Tasks", row -> Integer.toString(row.capacity().getTasks()))
          .column("CPUs reserved", row -> cpus(row.capacity()))
          .column("Memory reserved", row -> memory(row.capacity()))
          .column("Refused", row -> row.capacity().getRefusalsList().stream()
              .map(refusal -> tasks(refusal) + ": " + refusal.getReason()).collect(Collectors.joining("; ")));

  private NodeResources() {}

  /** Returns a node's capacity; empty if it is unknown. */
  static Optional<NodeCapacity> of(Invocation in, Node node) {
    try {
      return SwarmdCall.unlessDocker(() -> ask(in, List.of(node))).orElse(List.of()).stream().findFirst();
    } catch (StatusRuntimeException unanswered) {
      in.err().println("the node's free resources are unknown: " + FailureReason.of(unanswered.getStatus()));
      return Optional.empty();
    }
  }

  /** Returns the capacity of nodes by id. */
  private static Map<String, NodeCapacity> of(Invocation in, List<Node> nodes) {
    return ask(in, nodes).stream().collect(Collectors.toMap(NodeCapacity::getNodeId, capacity -> capacity));
  }

  private static List<NodeCapacity> ask(Invocation in, List<Node> nodes) {
    return in.capacity().withDeadlineAfter(SECONDS, TimeUnit.SECONDS).listNodeCapacities(
        ListNodeCapacitiesRequest.newBuilder().addAllNodeIds(nodes.stream().map(Node::getId).toList()).build())
        .getNodesList();
  }

  static void list(Invocation in, Supplier<List<Node>> nodes) {
    ROWS.show(in, () -> {
      List<Node> found = nodes.get();
      Map<String, NodeCapacity> capacities = of(in, found);
      return found.stream().map(node -> new Row(node, Optional.ofNullable(capacities.get(node.getId())))).toList();
    });
  }

  /** Returns the node as JSON, with its capacity if that is known. */
  static String json(Node node, Optional<NodeCapacity> capacity) {
    return capacity.map(its -> Output.json(node, "capacity", its)).orElseGet(() -> Output.json(node));
  }

  /** Prints the capacity below a node's details; nothing if nothing is reserved or refused. */
  static void print(Invocation in, NodeCapacity capacity) {
    if (!capacity.getTotal().equals(capacity.getLeft())) {
      Columns.properties().section("Reserved:").property("  CPUs", cpus(capacity))
          .property("  Memory", memory(capacity)).print(in.out());
    }
    if (capacity.getRefusalsCount() > 0) {
      Columns refused = Columns.properties().section("Refused:");
      capacity.getRefusalsList().forEach(refusal -> refused.property("  " + tasks(refusal), refusal.getReason()));
      refused.print(in.out());
    }
  }

  private static String tasks(NodeRefusal refusal) {
    return refusal.getTasks() == 1 ? "1 task" : refusal.getTasks() + " tasks";
  }

  private static String cpus(NodeCapacity capacity) {
    long total = capacity.getTotal().getNanoCpus();
    return Amounts.cpus(total - capacity.getLeft().getNanoCpus()) + " of " + Amounts.cpus(total);
  }

  private static String memory(NodeCapacity capacity) {
    long total = capacity.getTotal().getMemoryBytes();
    return Amounts.bytes(total - capacity.getLeft().getMemoryBytes()) + " of " + Amounts.bytes(total);
  }
}

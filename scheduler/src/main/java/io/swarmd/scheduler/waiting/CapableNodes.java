package io.swarmd.scheduler.waiting;

import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.engine.EngineNeed;
import io.swarmd.model.placement.NodeRule;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.resource.Available;
import io.swarmd.model.resource.GenericResources;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that could run a task if nothing else ran there. Pure.
 *
 * @param obstacle what to change, if there is no such node
 */
record CapableNodes(List<Node> nodes, Optional<String> obstacle, boolean isRuledOutByConstraints) {

  /** @param ignored rules that the caller does not count */
  static CapableNodes of(Task task, List<Node> candidates, Set<NodeRules> ignored) {
    List<Constraint> constraints = Constraint.parseOrNone(task.getSpec().getPlacement().getConstraintsList());
    List<Node> allowed = candidates.stream().filter(node -> Constraint.allMatch(constraints, node)).toList();
    if (allowed.isEmpty()) {
      return new CapableNodes(List.of(), Optional.of(ofConstraints(constraints, candidates)), true);
    }
    List<Node> capable = allowed;
    // A node without an Engine fails other rules too, but this one is more informative. The team's rule has its own advice.
    for (NodeRules kind : Stream.concat(Stream.of(NodeRules.CONTAINER), Stream.of(NodeRules.values())).distinct().toList()) {
      Optional<NodeRule> rule = ignored.contains(kind) ? Optional.empty() : kind.of(task, Optional.empty());
      List<Node> passing = rule.isEmpty() ? capable : capable.stream().filter(rule.get().passes()).toList();
      if (passing.isEmpty()) {
        return none(kind != NodeRules.CONTAINER ? ofRule(rule.get(), capable) : "add a node with Docker Engine"
            + (allowed.size() < candidates.size() ? " that its constraints allow" : "") + ": no node has one for "
            + EngineNeed.of(task.getSpec()).orElseThrow());
      }
      capable = passing;
    }
    Optional<String> shortage = ofResources(Available.reservedBy(task.getSpec()), capable);
    return shortage.isPresent() ? none(shortage.get()) : new CapableNodes(capable, Optional.empty(), false);
  }

  private static CapableNodes none(String obstacle) {
    return new CapableNodes(List.of(), Optional.of(obstacle), false);
  }

  private static String ofRule(NodeRule rule, List<Node> failing) {
    return "add a node for " + (rule.requirement().isEmpty() ? "this service" : rule.requirement()) + ": no node fits ("
        + failing.stream().map(rule.cause()).map(cause -> cause.isEmpty() ? rule.failure() : cause).distinct().sorted()
            .collect(Collectors.joining(", ")) + ")";
  }

  private static String ofConstraints(List<Constraint> constraints, List<Node> up) {
    List<Constraint> unmet = constraints.stream().filter(one -> up.stream().noneMatch(one::matches)).toList();
    List<Constraint> named = unmet.isEmpty() ? constraints : unmet;
    return "change a node or the constraint: no node meets "
        + named.stream().map(Constraint::toString).collect(Collectors.joining(" and "));
  }

  private static Optional<String> ofResources(Resources requested, List<Node> nodes) {
    long memory = maxAmount(nodes, Resources::getMemoryBytes);
    long cpus = maxAmount(nodes, Resources::getNanoCpus);
    if (requested.getMemoryBytes() > memory) {
      return Optional.of(excessiveReservation(Amounts.bytes(memory) + " of memory", Amounts.bytes(requested.getMemoryBytes())));
    }
    if (requested.getNanoCpus() > cpus) {
      return Optional.of(excessiveReservation(Amounts.cpus(cpus) + " CPUs", Amounts.cpus(requested.getNanoCpus())));
    }
    return requested.getGenericList().stream().filter(one -> nodes.stream().noneMatch(
        node -> GenericResources.enough(node.getDescription().getResources().getGenericList(), List.of(one)))).findFirst()
        .map(one -> "reserve less " + GenericResources.kind(one) + ", or add a node with more: no node has enough of it");
  }

  private static long maxAmount(List<Node> nodes, ToLongFunction<Resources> amount) {
    return nodes.stream().map(node -> node.getDescription().getResources()).mapToLong(amount).max().orElse(0);
  }

  private static String excessiveReservation(String maximum, String requested) {
    return "reserve no more than " + maximum + ": no node has more, and the service asks for " + requested;
  }
}

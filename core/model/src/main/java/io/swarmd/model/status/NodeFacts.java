package io.swarmd.model.status;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** All that the status of a service reads of the nodes. Other changes of nodes leave it equal. */
public record NodeFacts(Map<String, String> names, Set<String> down, Set<String> inactive) {

  public static NodeFacts of(Collection<Node> nodes) {
    return new NodeFacts(nodes.stream().collect(Collectors.toMap(Node::getId, node -> NodeName.of(node))),
        ids(nodes, NodeFitness::down), ids(nodes, node -> NodeFitness.drained(node) || NodeFitness.paused(node)));
  }

  private static Set<String> ids(Collection<Node> nodes, Predicate<Node> condition) {
    return nodes.stream().filter(condition).map(Node::getId).collect(Collectors.toCollection(TreeSet::new));
  }

  String name(String id) {
    return names.getOrDefault(id, id);
  }

  boolean isUp(String id) {
    return names.containsKey(id) && !down.contains(id);
  }

  /** One of these nodes that the task waits for or names in its unmet constraints. */
  Optional<String> blocking(Set<String> ids, Task task, TaskReason reason) {
    List<String> named = new ArrayList<>();
    if (reason.blocker().hasNode()) {
      named.add(reason.blocker().getNode());
    } else if (reason.is(ReasonCode.CONSTRAINTS_UNMET)) {
      task.getSpec().getPlacement().getConstraintsList().forEach(one -> named.addAll(List.of(one.split("[^\\w.-]+"))));
    }
    return ids.stream().filter(id -> named.contains(id) || named.contains(name(id))).findFirst();
  }
}

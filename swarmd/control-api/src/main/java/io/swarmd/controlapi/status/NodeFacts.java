package io.swarmd.controlapi.status;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * All that the status of a service reads of the nodes. Other changes of healthy nodes leave it equal.
 *
 * @param troubled those with a full disk or a condition, by id
 */
public record NodeFacts(Map<String, String> names, Set<String> down, Set<String> inactive, Map<String, Node> troubled) {

  public static NodeFacts of(Collection<Node> nodes) {
    return new NodeFacts(nodes.stream().collect(Collectors.toMap(Node::getId, node -> NodeName.of(node))),
        ids(nodes, NodeFitness::down), ids(nodes, node -> NodeFitness.drained(node) || NodeFitness.paused(node)),
        nodes.stream().filter(node -> !NodeFitness.down(node) && (isFull(node) || node.getDescription().getConditionsCount() > 0))
            .collect(Collectors.toMap(Node::getId, node -> node, (first, _) -> first, TreeMap::new)));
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

  /** The first node that is up, if none is active. */
  Optional<String> firstIfAllAreInactive() {
    return inactive.stream().filter(this::isUp).min(Comparator.comparing(this::name))
        .filter(_ -> names.keySet().stream().filter(this::isUp).allMatch(inactive::contains));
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

  private static boolean isFull(Node node) {
    return DiskLabels.full(node.getDescription()).isPresent();
  }

  /** The node whose full disk keeps a replica pending. If it has data, no other node counts. */
  Optional<String> fullNodeBlocking(Task task, TaskReason reason, Optional<String> nodeWithData) {
    Set<String> full = ids(troubled.values(),
        node -> isFull(node) && NodeFitness.takesTasks(node) && ServiceConstraints.of(task.getSpec()).met(node));
    if (!reason.is(ReasonCode.DISK_FULL)) {
      // A lack of resources on any other node decides the code.
      return nodeWithData.filter(id -> reason.is(ReasonCode.NO_RESOURCES) && full.contains(id));
    }
    return reason.blocker().hasNode() ? blocking(full, task, reason) : Optional.of(task.getNodeId()).filter(id -> !id.isEmpty())
        .or(() -> nodeWithData).or(() -> full.stream().findFirst()).filter(full::contains);
  }

  /** Whether the kernel keeps killing processes of the task's service on its node. */
  boolean killsProcessesOf(Task task) {
    Node node = troubled.get(task.getNodeId());
    return node != null && NodeConditions.find(node, NodeCondition.Code.PROCESSES_KILLED).stream()
        .flatMap(condition -> condition.getConsumersList().stream())
        .anyMatch(usage -> usage.getRepeatedKills() && usage.getServiceId().equals(task.getServiceId()));
  }
}

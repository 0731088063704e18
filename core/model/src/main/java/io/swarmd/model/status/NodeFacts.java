package io.swarmd.model.status;

import io.swarmd.api.Node;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** All that the status of a service reads of the nodes. Other changes of nodes leave it equal. */
public record NodeFacts(Map<String, String> names, Set<String> down) {

  public static NodeFacts of(Collection<Node> nodes) {
    return new NodeFacts(nodes.stream().collect(Collectors.toMap(Node::getId, node -> NodeName.of(node))),
        nodes.stream().filter(NodeFitness::down).map(Node::getId).collect(Collectors.toCollection(TreeSet::new)));
  }

  String name(String id) {
    return names.getOrDefault(id, id);
  }

  boolean isUp(String id) {
    return names.containsKey(id) && !down.contains(id);
  }

  /** A node that is down, and that a task's error mentions. */
  Optional<String> downNodeIn(String error) {
    List<String> words = List.of(error.split("[^\\w.-]+"));
    return down.stream().filter(id -> words.contains(id) || words.contains(name(id))).findFirst();
  }
}

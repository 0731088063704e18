package io.swarmd.swarmctl.network.check;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ProbeTarget;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tasks that represent their nodes in a network check.
 *
 * @param byNode the running tasks of each node; the first sends, and others send to it
 */
record TestedTasks(Network network, Map<String, List<Task>> byNode) {

  /** Containers that users attached themselves come last, as nodes send nothing from them. */
  private static final Comparator<Task> ORDER =
      Comparator.comparing((Task task) -> task.getSpec().hasAttachment()).thenComparing(TaskTime.FIRST_MADE_FIRST);

  /** @param nodes the ids of nodes that still exist */
  static TestedTasks of(Network network, Collection<Task> tasks, Set<String> nodes) {
    return new TestedTasks(network, tasks.stream().filter(task -> nodes.contains(task.getNodeId()))
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING && TaskStates.wanted(task))
        .filter(task -> address(network, task).isPresent()).sorted(ORDER)
        .collect(Collectors.groupingBy(Task::getNodeId, TreeMap::new, Collectors.toList())));
  }

  /** IPv4 if there is such an address. */
  private static Optional<IpAddress> address(Network network, Task task) {
    return task.getNetworksList().stream().filter(place -> place.getNetwork().getId().equals(network.getId()))
        .map(NetworkAttachment::getAddressesList).flatMap(List::stream)
        .flatMap(address -> Subnet.parseAddress(address).stream())
        .min(Comparator.comparing((IpAddress address) -> !address.isIpv4()));
  }

  Set<String> nodes() {
    return byNode.keySet();
  }

  Task sender(String nodeId) {
    return byNode.get(nodeId).getFirst();
  }

  /** Returns one task on each other node, and another one on this node if there is one. */
  List<ProbeTarget> targets(String nodeId) {
    return byNode.entrySet().stream().flatMap(node -> node.getKey().equals(nodeId)
        ? node.getValue().stream().skip(1).limit(1) : Stream.of(node.getValue().getFirst()))
        .map(task -> ProbeTarget.newBuilder().setTaskId(task.getId()).setNodeId(task.getNodeId())
            .setAddress(address(network, task).orElseThrow().toString()).build())
        .toList();
  }
}

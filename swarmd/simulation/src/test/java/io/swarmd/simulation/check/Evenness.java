package io.swarmd.simulation.check;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that services with the rebalance label are spread as evenly as possible (docs/reference/labels.md). Only services
 * whose tasks fit on every node are checked.
 */
final class Evenness {

  private final StoreView view;
  private final Service service;
  private final List<Task> tasks;

  Evenness(StoreView view, Service service) {
    this.view = view;
    this.service = service;
    this.tasks = view.find(Index.TASK_BY_SERVICE, service.getId()).stream().filter(TaskStates::wanted).toList();
  }

  /** Describes what could be more even; empty if nothing could, or if nothing may move. */
  Optional<String> lacking() {
    if (!judged()) {
      return Optional.empty();
    }
    List<Node> open = view.all(Table.NODE).stream().filter(this::open).toList();
    List<Node> preferred = open.stream().filter(node -> !avoided(node)).toList();
    if (preferred.isEmpty()) {
      return Optional.empty();
    }
    Optional<Task> misplaced = tasks.stream().filter(task -> open.stream()
        .anyMatch(node -> node.getId().equals(task.getNodeId()) && avoided(node))).findFirst();
    if (misplaced.isPresent()) {
      return misplaced.map(task -> TaskRules.describe(task) + " could leave a node that is to be avoided");
    }
    Map<String, Integer> nodes = new TreeMap<>();
    preferred.forEach(node -> nodes.put(node.getId(), 0));
    tasks.forEach(task -> nodes.computeIfPresent(task.getNodeId(), (id, count) -> count + 1));
    return (spreadsOverZones() ? uneven(zones(nodes)) : uneven(nodes.values())).map(counts ->
        service.getSpec().getAnnotations().getName() + " could be spread more evenly than " + counts + ": " + nodes);
  }

  private boolean judged() {
    TaskSpec spec = service.getSpec().getTask();
    boolean fitsAnywhere = !spec.hasResources() || spec.getResources().getReservations().getSerializedSize() == 0;
    boolean needsNothing = spec.getNetworksCount() == 0 && spec.getPlacement().getMaxReplicas() == 0
        && service.getSpec().getEndpoint().getPortsCount() == 0 && spec.getContainer().getMountsCount() == 0;
    boolean complete = tasks.size() == service.getSpec().getReplicated().getReplicas()
        && tasks.stream().allMatch(task -> TaskStates.observed(task) == TaskState.RUNNING_VALUE);
    return ServiceMode.of(service) == ServiceMode.REPLICATED && ServiceOption.REBALANCE.isOn(service.getSpec())
        && !Sticky.isOn(service.getSpec()) && fitsAnywhere && needsNothing && complete && atRest();
  }

  private boolean atRest() {
    return switch (service.getUpdateStatus().getState()) {
      case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED -> true;
      default -> false;
    };
  }

  private boolean open(Node node) {
    return NodeFitness.takesTasks(node) && Placement.meets(service, node)
        && !Placement.leavesOut(service.getSpec().getAnnotations(), node);
  }

  /** Whether the node is in the zone that the service's label avoids. */
  private boolean avoided(Node node) {
    String zone = node.getSpec().getAnnotations().getLabelsOrDefault("zone", "");
    return ServiceOption.AVOID.value(service.getSpec().getAnnotations()).filter(("zone=" + zone)::equals).isPresent();
  }

  private boolean spreadsOverZones() {
    return service.getSpec().getTask().getPlacement().getPreferencesCount() > 0;
  }

  private Collection<Integer> zones(Map<String, Integer> nodes) {
    return view.all(Table.NODE).stream().filter(node -> nodes.containsKey(node.getId())).collect(Collectors.groupingBy(
        node -> node.getSpec().getAnnotations().getLabelsOrDefault("zone", ""), TreeMap::new,
        Collectors.summingInt(node -> nodes.get(node.getId())))).values();
  }

  private static Optional<Collection<Integer>> uneven(Collection<Integer> counts) {
    int most = counts.stream().mapToInt(count -> count).max().orElse(0);
    int least = counts.stream().mapToInt(count -> count).min().orElse(0);
    return most - least > 1 ? Optional.of(counts) : Optional.empty();
  }
}

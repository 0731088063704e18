package io.swarmd.scheduler.waiting;

import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.network.HostNetwork;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.resource.Available;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds why a service cannot get all its tasks, however long they wait (docs/reference/orchestration/stack-revisions.md,
 * "Failures"). Nodes that are down, drained or full count as usable, since that passes. Pure.
 */
public final class LastingObstacle {

  private final Service service;
  private final StoreView view;
  private final Predicate<Task> stays;
  private final Task task;

  private LastingObstacle(Service service, StoreView view, Predicate<Task> stays) {
    this.service = service;
    this.view = view;
    this.stays = stays;
    this.task = ServiceAdvice.connected(NodeRules.taskOf(service), service.getSpec(), view).toBuilder()
        .setServiceId(service.getId()).setSlot(1).build();
  }

  /**
   * Says what to change.
   *
   * @param stays selects the tasks of other services that keep their reservations and ports
   */
  public static Optional<String> of(Service service, StoreView view, Predicate<Task> stays) {
    return ServiceAdvice.onVolumes(service, view).findFirst().or(new LastingObstacle(service, view, stays)::find);
  }

  private Optional<String> find() {
    Optional<Node> home = home();
    if (home.isPresent()) {
      return on(List.of(home.get())).map(obstacle -> obstacle + " (only " + NodeName.of(home.get()) + " has its data)");
    }
    List<Node> known = view.all(Table.NODE).stream().filter(Node::hasDescription).toList();
    return known.isEmpty() ? Optional.empty() : HostNetwork.conflict(task).or(() -> on(known));
  }

  /** The node that all its tasks are pinned to. */
  private Optional<Node> home() {
    if (Sticky.hasSeveralSlots(service.getSpec()) || Sticky.isOn(service.getSpec())) {
      return Optional.empty();
    }
    return Homes.of(task, view).stream().filter(home -> home.movesTo().isEmpty())
        .flatMap(home -> view.get(Table.NODE, home.nodeId()).stream()).findFirst();
  }

  private Optional<String> on(List<Node> nodes) {
    CapableNodes capable = CapableNodes.of(task, nodes, Set.of(NodeRules.DISK));
    if (capable.obstacle().isPresent()) {
      return capable.obstacle();
    }
    List<Node> accepting = capable.nodes().stream().filter(this::acceptsCpuLimit).toList();
    if (accepting.isEmpty()) {
      long most = capable.nodes().stream().mapToLong(node -> Available.of(node).nanoCpus()).max().orElseThrow();
      return Optional.of("limit it to no more than " + Amounts.cpus(most) + " CPUs: no node has more, and Docker rejects a limit "
          + "of " + Amounts.cpus(cpuLimit()));
    }
    long needed = neededPlaces();
    long places = accepting.stream().mapToLong(node -> Math.min(needed, places(node))).sum();
    if (places >= needed) {
      return Optional.empty();
    }
    return Optional.of("add a node, or change its " + String.join(" or ", demands()) + ": the nodes have room for " + places
        + " of its " + needed + (needed == 1 ? " task" : " tasks"));
  }

  private long cpuLimit() {
    return task.getSpec().getResources().getLimits().getNanoCpus();
  }

  private boolean acceptsCpuLimit(Node node) {
    long cpus = Available.of(node).nanoCpus();
    return cpus == 0 || cpuLimit() <= cpus || NetworkCarrier.runsProcesses(node.getDescription());
  }

  /** The other modes, and autoscaling, use as many places as there are. */
  private long neededPlaces() {
    ServiceSpec spec = service.getSpec();
    boolean hasFixedCount = spec.hasReplicated() && !Scaling.isSet(spec.getAnnotations()) && !Schedule.isJobOrScheduled(spec);
    return hasFixedCount ? spec.getReplicated().getReplicas() : 1;
  }

  /** How many of its tasks fit on the node. */
  private long places(Node node) {
    Resources asked = Available.reservedBy(task.getSpec());
    Set<PortNumber> ports = Set.copyOf(PortNumber.onHost(task.getEndpoint()));
    long perNode = task.getSpec().getPlacement().getMaxReplicas();
    long places = !ports.isEmpty() ? 1 : perNode > 0 ? perNode : Long.MAX_VALUE;
    if (ports.isEmpty() && !Available.asksForAny(asked)) {
      return places;
    }
    Available free = Available.of(node);
    for (Task other : view.find(Index.TASK_BY_NODE, node.getId())) {
      if (TaskStates.wanted(other) && !TaskStates.terminal(other) && !other.hasJobIteration() && stays.test(other)) {
        if (PortNumber.onHost(other.getEndpoint()).stream().anyMatch(ports::contains)) {
          return 0;
        }
        free = free.minus(Available.reservedBy(other.getSpec()), List.of());
      }
    }
    return Math.min(places,
        Math.min(times(asked.getMemoryBytes(), free.memoryBytes()), times(asked.getNanoCpus(), free.nanoCpus())));
  }

  private static long times(long asked, long free) {
    return asked <= 0 ? Long.MAX_VALUE : Math.max(0, free) / asked;
  }

  private List<String> demands() {
    List<String> demands = new ArrayList<>();
    if (neededPlaces() > 1) {
      demands.add("replicas");
    }
    if (Available.asksForAny(Available.reservedBy(task.getSpec()))) {
      demands.add("reservations");
    }
    if (task.getSpec().getPlacement().getMaxReplicas() > 0) {
      demands.add("maximum of replicas per node");
    }
    if (!PortNumber.onHost(task.getEndpoint()).isEmpty()) {
      demands.add("ports in host mode");
    }
    return demands;
  }
}

package io.swarmd.stacks.plan;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.data.GroupNodes;
import io.swarmd.store.rules.OverlapObstacles;
import io.swarmd.store.rules.ServiceTraits;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether the old tasks of a service can serve while its new ones start. For one plan. */
final class Overlap {

  private final StoreView view;
  private final Collection<ServiceSpec> revision;
  private final Room room;

  Overlap(StoreView view, Collection<ServiceSpec> revision) {
    this.view = view;
    this.revision = revision;
    this.room = new Room(view);
  }

  /** Why the service is updated by its own settings, and is not verified. */
  static Optional<String> ownRules(ServiceTraits traits, Collection<Service> stack) {
    // Probes cannot tell whose ports they see, and two versions would compete for them.
    return traits.ownUpdateRules()
        .or(() -> when(sharesNamespace(traits.spec(), stack), "it shares a namespace with another service"));
  }

  private static boolean sharesNamespace(ServiceSpec spec, Collection<Service> stack) {
    return PlacementGroup.key(spec.getAnnotations()).isPresent() && (!SharedNamespace.owners(spec.getAnnotations()).isEmpty()
        || stack.stream().anyMatch(other -> SharedNamespace.owners(other.getSpec().getAnnotations()).contains(Specs.name(spec))));
  }

  /** Empty if the versions can overlap. Their room is then claimed. */
  Optional<String> obstacle(Service old, ServiceTraits wanted, Optional<Baseline> baseline) {
    Service next = wanted.service();
    List<Task> serving = new ServiceTasks(old, view).serving();
    Optional<String> groupNode =
        PlacementGroup.key(next.getSpec().getAnnotations()).flatMap(key -> new GroupNodes(key, view).current());
    List<Node> nodes = view.all(Table.NODE).stream().filter(NodeFitness::takesTasks)
        .filter(node -> groupNode.map(node.getId()::equals).orElse(true))
        .filter(NodeRules.canRun(next, Teams.of(next, view))).toList();
    List<Node> involved = Stream.concat(nodes.stream(),
        serving.stream().flatMap(task -> view.get(Table.NODE, task.getNodeId()).stream())).toList();
    return OverlapObstacles.exceptMounts(old.getSpec(), view).or(() -> OverlapObstacles.exceptMounts(next.getSpec(), view))
        .or(() -> when(serving.isEmpty(), "it has no running task"))
        .or(() -> involved.stream().flatMap(node -> OverlapObstacles.ofNode(node).stream()).findFirst())
        .or(() -> when(givesUpPort(old.getSpec()), "another service takes over its published port"))
        .or(() -> byOrder(old, wanted, baseline)).or(() -> shortage(room.claim(next, nodes, serving)));
  }

  private static Optional<String> shortage(Room.Fit fit) {
    return switch (fit) {
      case Room.Fit.BesideOld() -> Optional.empty();
      case Room.Fit.AfterOldStops(String shortage) -> Optional.of(shortage);
      // Stopping the old tasks would not help, so they keep serving until the deploy fails.
      case Room.Fit.Nowhere() -> Optional.empty();
    };
  }

  /** Without an order, versions overlap only where that is known to help and to be safe. */
  private Optional<String> byOrder(Service old, ServiceTraits next, Optional<Baseline> baseline) {
    if (next.chosenOrder().isPresent()) {
      return when(next.chosenOrder().get() == UpdateOrder.STOP_FIRST, "its update order is stop-first");
    }
    boolean hasPort =
        baseline.map(known -> known.getPortsCount() > 0).orElse(!new ServiceTraits(old, view).declaredPorts().isEmpty());
    return OverlapObstacles.ofMounts(next.spec()).or(() -> OverlapObstacles.ofMounts(old.getSpec()))
        .map(mount -> mount + "; if two versions may share it, set update_config.order to start-first")
        .or(() -> when(!hasPort, baseline.isPresent() ? "it listens on no TCP port" : "no port of it is known"));
  }

  private boolean givesUpPort(ServiceSpec old) {
    return revision.stream().anyMatch(other -> !Specs.name(other).equals(Specs.name(old)) && Specs.sharePort(old, other));
  }

  private static Optional<String> when(boolean applies, String reason) {
    return applies ? Optional.of(reason) : Optional.empty();
  }
}

package io.swarmd.stacks.plan;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.sticky.PlacementGroup;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.home.GroupNodes;
import io.swarmd.store.stack.OverlapObstacles;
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
  static Optional<String> ownRules(ServiceSpec spec, Collection<Service> stack) {
    return when(DeployLabels.optsOut(spec), "it has the label " + DeployLabels.VERIFY + "=false")
        .or(() -> when(RolloutPolicy.of(spec).isPresent(), "it has its own canary or blue-green settings"))
        .or(() -> when(spec.hasUpdate(), "it has its own update_config"))
        // Probes cannot tell whose ports they see, and two versions would compete for them.
        .or(() -> when(sharesNamespace(spec, stack), "it shares a namespace with another service"));
  }

  private static boolean sharesNamespace(ServiceSpec spec, Collection<Service> stack) {
    return PlacementGroup.key(spec.getAnnotations()).isPresent() && (!SharedNamespace.owners(spec.getAnnotations()).isEmpty()
        || stack.stream().anyMatch(other -> SharedNamespace.owners(other.getSpec().getAnnotations()).contains(Specs.name(spec))));
  }

  /** Empty if the versions can overlap. Their room is then claimed. */
  Optional<String> obstacle(Service old, Service next, Optional<Baseline> baseline) {
    List<Task> serving = new ServiceTasks(old, view).serving();
    Optional<String> groupNode =
        PlacementGroup.key(next.getSpec().getAnnotations()).flatMap(key -> new GroupNodes(key, view).current());
    List<Node> nodes = view.all(Table.NODE).stream().filter(NodeFitness::takesTasks)
        .filter(node -> groupNode.map(node.getId()::equals).orElse(true))
        .filter(NodeRules.canRun(next, Teams.of(next, view))).toList();
    List<Node> involved = Stream.concat(nodes.stream(),
        serving.stream().flatMap(task -> view.get(Table.NODE, task.getNodeId()).stream())).toList();
    boolean hasPort = baseline.map(known -> known.getPortsCount() > 0).orElse(!Specs.declaredPorts(old.getSpec()).isEmpty());
    return OverlapObstacles.ofSpec(old.getSpec(), view).or(() -> OverlapObstacles.ofSpec(next.getSpec(), view))
        .or(() -> when(serving.isEmpty(), "it has no running task"))
        .or(() -> involved.stream().flatMap(node -> OverlapObstacles.ofNode(node).stream()).findFirst())
        .or(() -> when(!hasPort, baseline.isPresent() ? "it listens on no TCP port" : "no port of it is known"))
        .or(() -> when(givesUpPort(old.getSpec()), "another service takes over its published port"))
        .or(() -> when(!room.claim(next, nodes, serving), "there is no room for both versions"));
  }

  private boolean givesUpPort(ServiceSpec old) {
    return revision.stream().anyMatch(other -> !Specs.name(other).equals(Specs.name(old)) && Specs.sharePort(old, other));
  }

  private static Optional<String> when(boolean applies, String reason) {
    return applies ? Optional.of(reason) : Optional.empty();
  }
}

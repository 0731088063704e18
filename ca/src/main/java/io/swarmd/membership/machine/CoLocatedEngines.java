package io.swarmd.membership.machine;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records for each Docker Engine which swarmd node runs on the same machine. With this, constraints on managers also apply to the
 * Engine, and users see one machine. A manager leaves its tasks to an Engine that joins on its machine.
 *
 * <p>Its keys are node ids. When a node changes, all nodes of its machine are checked.
 */
public final class CoLocatedEngines extends Reconciler<String> {

  /** The machine of a node, as far as the managers know. */
  private record Machine(String address, String hostname) {

    /** Empty for a node that has not reported its address yet. */
    static Optional<Machine> of(Node node) {
      String address = node.getStatus().getAddr();
      String hostname = node.getDescription().getHostname();
      return address.isEmpty() || hostname.isEmpty() ? Optional.empty() : Optional.of(new Machine(address, hostname));
    }
  }

  private final Map<String, Machine> machines = new HashMap<>();
  private final Map<Machine, Set<String>> nodes = new HashMap<>();

  @Override
  public String name() {
    return "engines-beside"; // the name used by dashboards of early releases
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    machines.clear();
    nodes.clear();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.object() instanceof Node node) {
      leave(node.getId());
      if (!(change instanceof Change.Deleted<?>)) {
        Machine.of(node).ifPresent(machine -> enter(node.getId(), machine));
      }
    }
  }

  private void leave(String nodeId) {
    Machine machine = machines.remove(nodeId);
    if (machine != null) {
      Set<String> others = nodes.get(machine);
      others.remove(nodeId);
      others.forEach(this::enqueue);
      if (others.isEmpty()) {
        nodes.remove(machine);
      }
    }
  }

  private void enter(String nodeId, Machine machine) {
    machines.put(nodeId, machine);
    Set<String> machineNodes = nodes.computeIfAbsent(machine, same -> new LinkedHashSet<>());
    machineNodes.add(nodeId);
    machineNodes.forEach(this::enqueue);
  }

  @Override
  protected void reconcile(String nodeId, StoreView view, Instant now) {
    view.get(Table.NODE, nodeId).ifPresent(node -> recordCoLocation(node, coLocatedNode(node, onMachineOf(nodeId, view))));
  }

  private void recordCoLocation(Node node, Optional<Node> beside) {
    Node noted = node.toBuilder().setSwarmdBeside(beside.map(Node::getId).orElse(""))
        .setManagerBeside(beside.filter(one -> one.getRole() == NodeRole.MANAGER).isPresent()).build();
    if (noted.equals(node)) {
      return;
    }
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(new Unit.Update<>(Table.NODE, noted));
    if (!noted.getSwarmdBeside().equals(node.getSwarmdBeside())) {
      beside.filter(CoLocatedEngines::shouldDrain)
          .ifPresent(manager -> writes.add(new Unit.Update<>(Table.NODE, drained(manager))));
    }
    write(node.getId(), new Unit(node.getId(), writes));
  }

  private List<Node> onMachineOf(String nodeId, StoreView view) {
    return Optional.ofNullable(machines.get(nodeId)).map(nodes::get).orElse(Set.of()).stream()
        .flatMap(id -> view.get(Table.NODE, id).stream()).toList();
  }

  /**
   * The swarmd node on the machine of an Engine. Several machines may appear under one address, so the result is empty when there
   * are several candidates. An Engine that is down counts as gone, unless a node was recorded for it while it was up.
   *
   * @param machineNodes all nodes of its machine
   */
  private static Optional<Node> coLocatedNode(Node node, List<Node> machineNodes) {
    List<Node> engines = machineNodes.stream().filter(CoLocatedEngines::isEngine).toList();
    List<Node> others = machineNodes.stream().filter(one -> !isEngine(one)).toList();
    return only(engines, engines.stream().filter(one -> !one.getSwarmdBeside().isEmpty()).toList())
        .filter(engine -> engine.getId().equals(node.getId())).flatMap(engine -> only(others, others));
  }

  /** The single node that is up, or the single candidate while none is. */
  private static Optional<Node> only(List<Node> nodes, List<Node> fallback) {
    List<Node> up = nodes.stream().filter(node -> !NodeFitness.down(node)).toList();
    List<Node> choice = up.isEmpty() ? fallback : up;
    return choice.size() == 1 ? Optional.of(choice.getFirst()) : Optional.empty();
  }

  private static boolean isEngine(Node node) {
    return NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE;
  }

  /** Its tasks would run on the same Engine, or nowhere. A manager that runs tasks as processes keeps them. */
  private static boolean shouldDrain(Node manager) {
    return manager.getRole() == NodeRole.MANAGER && manager.getSpec().getAvailability() == Availability.ACTIVE
        && !NetworkCarrier.runsProcesses(manager.getDescription());
  }

  private static Node drained(Node manager) {
    return manager.toBuilder().setSpec(manager.getSpec().toBuilder().setAvailability(Availability.DRAIN)).build();
  }
}

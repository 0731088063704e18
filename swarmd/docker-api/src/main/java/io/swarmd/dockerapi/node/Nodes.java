package io.swarmd.dockerapi.node;

import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.Version;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.ObjectVersion;
import io.swarmd.dockerapi.cluster.References;
import io.swarmd.dockerapi.cluster.SharedMachine;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.object.NodeShapes;
import io.swarmd.dockerapi.shape.FieldLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Routes of nodes. */
public final class Nodes {

  private static final Set<String> FILTERS = Set.of("name", "id", "label", "node.label", "role", "membership");

  private final Managers managers;
  private final References references;

  public Nodes(Managers managers) {
    this.managers = managers;
    this.references = new References(managers);
  }

  public void routes(Routes routes) {
    routes.get("/nodes", this::list).get("/nodes/{id}", this::get).post("/nodes/{id}/update", this::update)
        .delete("/nodes/{id}", this::remove);
  }

  private Reply list(Call call) {
    Filters filters = Filters.of(call, FILTERS);
    ListNodesRequest.Filters.Builder wanted = ListNodesRequest.Filters.newBuilder()
        .addAllNamePrefixes(filters.get("name")).addAllIdPrefixes(filters.get("id"))
        .putAllLabels(filters.labels("label")).putAllNodeLabels(filters.labels("node.label"))
        .addAllRoles(filters.choices("role", NodeRole.class))
        .addAllMemberships(filters.choices("membership", NodeSpec.Membership.class));
    List<Node> found = managers.control().listNodes(ListNodesRequest.newBuilder().setFilters(wanted).build())
        .getNodesList();
    List<SharedMachine> shared =
        filters.values().isEmpty() ? SharedMachine.all(found) : SharedMachine.containing(found, managers);
    return Reply.list(asMachines(found, shared)
        .filter(node -> wanted.getRolesCount() == 0 || wanted.getRolesList().contains(node.getRole())).toList(),
        NodeShapes.NODE::toJson);
  }

  /** Replaces nodes that share a machine by one. It is found if either of its nodes matches. */
  private static Stream<Node> asMachines(List<Node> found, List<SharedMachine> shared) {
    Map<String, SharedMachine> byNode = new HashMap<>();
    shared.forEach(machine -> {
      byNode.put(machine.engine().getId(), machine);
      byNode.put(machine.manager().getId(), machine);
    });
    return found.stream().map(node -> Optional.ofNullable(byNode.get(node.getId())).map(SharedMachine::shown).orElse(node))
        .distinct();
  }

  private Reply get(Call call) {
    Node node = references.node(call.variable("id"));
    return Reply.ok(NodeShapes.NODE.toJson(SharedMachine.of(node, managers).map(SharedMachine::shown).orElse(node)));
  }

  private Reply update(Call call) {
    Version version = ObjectVersion.of(call, "node");
    NodeShapes.requireRoleAndAvailability(call.body());
    Node node = references.node(call.variable("id"));
    Optional<SharedMachine> machine = SharedMachine.of(node, managers);
    Node shown = machine.map(SharedMachine::shown).orElse(node);
    NodeSpec spec = (NodeSpec) NodeShapes.SPEC.onto(shown.getSpec(), call.body(), FieldLocation.body(call.version().minor()));
    if (machine.isEmpty()) {
      update(node, version, spec);
    } else if (version.equals(shown.getMeta().getVersion())) {
      update(machine.get(), spec);
    } else {
      throw new Failure(500, "rpc error: code = Unknown desc = update out of sequence");
    }
    return Reply.ok();
  }

  /** Updates the role on the manager's node, and everything else on the Engine's, which runs the tasks. */
  private void update(SharedMachine machine, NodeSpec spec) {
    Node manager = machine.manager();
    if (spec.getDesiredRole() != manager.getSpec().getDesiredRole()) {
      update(manager, manager.getMeta().getVersion(),
          manager.getSpec().toBuilder().setDesiredRole(spec.getDesiredRole()).build());
    }
    Node engine = machine.engine();
    NodeSpec own = spec.toBuilder().setDesiredRole(engine.getSpec().getDesiredRole()).build();
    if (!own.equals(engine.getSpec())) {
      update(engine, engine.getMeta().getVersion(), own);
    }
  }

  private void update(Node node, Version version, NodeSpec spec) {
    managers.control().updateNode(
        UpdateNodeRequest.newBuilder().setNodeId(node.getId()).setNodeVersion(version).setSpec(spec).build());
  }

  private Reply remove(Call call) {
    managers.control().removeNode(RemoveNodeRequest.newBuilder()
        .setNodeId(references.node(call.variable("id")).getId()).setForce(call.on("force")).build());
    return Reply.ok();
  }
}

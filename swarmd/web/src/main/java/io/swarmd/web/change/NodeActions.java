package io.swarmd.web.change;

import io.swarmd.api.Annotations;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.api.v1.PlanAvailabilityRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.model.node.NodeName;
import java.util.List;
import java.util.OptionalLong;

/** Drains and activates nodes. */
record NodeActions(Managers managers) {

  Action activate(Fields fields) {
    Node node = node(fields.text("node"));
    PlanAvailabilityRequest request = PlanAvailabilityRequest.newBuilder().setNodeId(node.getId()).build();
    return new Action("node", named(node), OptionalLong.empty(), List.of("node", "activate", NodeName.of(node)),
        () -> managers.plans().planAvailability(request),
        () -> setAvailability(node.getId(), NodeSpec.Availability.ACTIVE), "Activated " + NodeName.of(node) + ".");
  }

  Action drain(Fields fields) {
    Node node = node(fields.text("node"));
    String name = NodeName.of(node);
    boolean moveData = fields.flag("moveData");
    return new Action("node", named(node), OptionalLong.empty(),
        moveData ? List.of("node", "drain", name, "--move-data") : List.of("node", "drain", name),
        () -> planDrain(node.getId(), moveData), () -> applyDrain(node.getId(), moveData), "Draining " + name + ".");
  }

  private ChangePlan planDrain(String id, boolean moveData) {
    if (moveData) {
      // This also asks the destinations whether they would accept the copies.
      managers.volumeHomes().moveHomes(MoveHomesRequest.newBuilder().setNodeId(id).setDryRun(true).build());
    }
    return managers.plans()
        .planAvailability(PlanAvailabilityRequest.newBuilder().setNodeId(id).setDrain(true).setMoveData(moveData).build());
  }

  private List<String> applyDrain(String id, boolean moveData) {
    if (!moveData) {
      return setAvailability(id, NodeSpec.Availability.DRAIN);
    }
    MoveHomesRequest move = MoveHomesRequest.newBuilder().setNodeId(id).build();
    managers.volumeHomes().drainNodes(DrainNodesRequest.newBuilder().addNodeIds(id).addMoves(move).build());
    return List.of();
  }

  /** Returns the managers' warnings. */
  List<String> setAvailability(String id, NodeSpec.Availability wanted) {
    Node node = node(id);
    return managers.control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(id).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setAvailability(wanted)).build()).getWarningsList();
  }

  private Node node(String id) {
    return managers.control().getNode(GetNodeRequest.newBuilder().setNodeId(id).build()).getNode();
  }

  private static Annotations named(Node node) {
    return Annotations.newBuilder().setName(NodeName.of(node)).build();
  }
}

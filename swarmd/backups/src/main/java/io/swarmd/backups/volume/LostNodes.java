package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.api.v1.ReplaceLostNodesResponse;
import io.swarmd.backups.target.Targets;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.RestoredRecords;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Replaces the nodes that a restored swarm has lost (docs/operate/all-machines-lost.md). Pure. */
record LostNodes(LostNodesRequest request, StoreView view) {

  private List<Node> newNodes() {
    return request.getNodeIdsList().stream()
        .map(id -> view.get(Table.NODE, id).orElseThrow(() -> Refusal.notFound("node", VisibleText.value(id)))).toList();
  }

  private List<Node> lost() {
    return view.all(Table.NODE).stream().filter(node -> node.getStatus().getState() != NodeStatus.State.READY
        && !request.getNodeIdsList().contains(node.getId())).sorted(Comparator.comparing(NodeName::of)).toList();
  }

  /**
   * The new node for the id of each lost one: that of the same name, or else the next in turn. Managers come first on both
   * sides, as services may be constrained to them.
   */
  Map<String, Node> replacements() {
    List<Node> fresh = newNodes();
    List<Node> lost = fresh.isEmpty() ? List.of() : lost();
    Map<String, Node> replacements = new LinkedHashMap<>();
    lost.forEach(node -> fresh.stream().filter(other -> NodeName.of(other).equals(NodeName.of(node))).findFirst()
        .ifPresent(namesake -> replacements.put(node.getId(), namesake)));
    List<Node> unused = fresh.stream().filter(node -> !replacements.containsValue(node)).toList();
    List<Node> inTurn = Stream.concat(unused.stream(), fresh.stream()).distinct().toList();
    List<Node> others = lost.stream().filter(node -> !replacements.containsKey(node.getId()))
        .sorted(Comparator.comparing(node -> !node.hasManagerStatus() && node.getRole() != NodeRole.MANAGER)).toList();
    for (int at = 0; at < others.size(); at++) {
      replacements.put(others.get(at).getId(), inTurn.get(at % inTurn.size()));
    }
    return replacements;
  }

  static ReplaceLostNodesResponse replace(LostNodesRequest request, Transaction all) {
    ReplaceLostNodesResponse.Builder response = ReplaceLostNodesResponse.newBuilder();
    LostNodes nodes = new LostNodes(request, all);
    nodes.lost().stream().filter(node -> !NodeFitness.down(node))
        .forEach(node -> all.update(Table.NODE, RestoredRecords.lost(node)));
    Map<String, Node> replacements = nodes.replacements();
    replacements.forEach((id, replacement) -> {
      Node lost = all.get(Table.NODE, id).orElseThrow();
      inheritLabels(all.get(Table.NODE, replacement.getId()).orElseThrow(), lost, all);
      response.addReplacementsBuilder().setLostId(id).setLostName(NodeName.of(lost)).setNewName(NodeName.of(replacement));
    });
    Targets.named(request.getTarget(), all).filter(target -> replacements.containsKey(target.getNodeId()))
        .ifPresent(target -> moveTarget(target, nodes.newNodes().getFirst(), all));
    return response.build();
  }

  private static void inheritLabels(Node node, Node lost, Transaction all) {
    Node.Builder labeled = node.toBuilder();
    labeled.getSpecBuilder().getAnnotationsBuilder().putAllLabels(lost.getSpec().getAnnotations().getLabelsMap())
        .putAllLabels(node.getSpec().getAnnotations().getLabelsMap());
    if (!labeled.getSpec().getAnnotations().getLabelsMap().equals(node.getSpec().getAnnotations().getLabelsMap())) {
      all.update(Table.NODE, labeled.build());
    }
  }

  private static void moveTarget(BackupTarget target, Node node, Transaction all) {
    String repository = "node:" + NodeName.of(node) + ":" + TargetSecrets.directory(target).orElseThrow().path();
    Secret stored = all.get(Table.SECRET, TargetSecrets.id(target.getName())).orElseThrow();
    all.update(Table.SECRET,
        TargetSecrets.with(target.toBuilder().setNodeId(node.getId()).setRepository(repository).build(), stored));
  }
}

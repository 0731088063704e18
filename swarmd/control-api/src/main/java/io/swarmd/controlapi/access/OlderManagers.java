package io.swarmd.controlapi.access;

import io.swarmd.api.Node;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds managers that would drop the user of a call, and so lift every limit (docs/reference/teams/policy.md, 1.6). This is
 * stricter than the store's upgrade gate: a manager that has not reported yet counts, and so does one that was downgraded.
 */
final class OlderManagers {

  private OlderManagers() {}

  /** Names the managers, and the nodes that are about to be managers, that have not reported that they know teams. */
  static List<String> in(StoreView view, ManagerGroup group) {
    Stream<String> promoted = view.find(Index.NODE_BY_ROLE, Index.MANAGERS).stream().map(Node::getId);
    return Stream.concat(group.members().stream().map(ManagerGroup.Member::nodeId), promoted).distinct()
        .filter(id -> !knowsTeams(view.get(Table.NODE, id))).map(id -> NodeName.of(view.get(Table.NODE, id), id))
        .sorted().toList();
  }

  private static boolean knowsTeams(Optional<Node> node) {
    return node.isPresent() && node.get().getDescription().getKnowsTeams();
  }
}

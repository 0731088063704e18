package io.swarmd.simulation.check;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks the keys and addresses of the nodes' tunnels. {@link OwnedResources} checks that no two nodes have the same. */
public final class TunnelRules {

  private static final int KEY_BYTES = 32;

  private final Violations violations;

  TunnelRules(Violations violations) {
    this.violations = violations;
  }

  /** A node keeps its address. */
  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Updated<?> updated && updated.object() instanceof Node node) {
        String before = ((Node) updated.old()).getTunnel().getAddress();
        if (!before.isEmpty() && !before.equals(node.getTunnel().getAddress())) {
          violations.add("the tunnel address of " + node.getId() + " changed from " + before + " to "
              + node.getTunnel().getAddress());
        }
      }
    }
  }

  /** Describes a node that is not admitted with its key, or with another one. Each valid key belongs to one of its nodes. */
  public static Optional<String> missing(StoreView view) {
    Map<ByteString, List<Node>> byKey = view.all(Table.NODE).stream()
        .collect(Collectors.groupingBy(node -> node.getDescription().getTunnel().getPublicKey()));
    return byKey.entrySet().stream().filter(entry -> {
      long admitted = entry.getValue().stream().filter(node -> node.getTunnel().getPublicKey().equals(entry.getKey())).count();
      long refused = entry.getValue().stream().filter(node -> !node.getTunnel().getRefusal().isEmpty()).count();
      int nodes = entry.getValue().size();
      return entry.getKey().isEmpty() ? admitted != nodes || refused != 0
          : entry.getKey().size() != KEY_BYTES ? refused != nodes : admitted != 1 || refused != nodes - 1;
    }).map(entry -> "wrongly admitted: " + entry.getValue().stream().map(node -> node.getId() + " " + node.getTunnel()).toList())
        .findFirst();
  }
}

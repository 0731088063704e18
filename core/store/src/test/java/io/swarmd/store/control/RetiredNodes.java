package io.swarmd.store.control;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Instant;

/** Drains nodes that have the label {@code retire}. Its keys are the ids of nodes. */
final class RetiredNodes extends Reconciler<String> {

  @Override
  public String name() {
    return "retired-nodes";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    enqueue(change.id());
  }

  @Override
  protected void reconcile(String nodeId, StoreView view, Instant now) {
    view.get(Table.NODE, nodeId).filter(RetiredNodes::isToBeDrained).ifPresent(node -> {
      NodeSpec drained = node.getSpec().toBuilder().setAvailability(Availability.DRAIN).build();
      write(nodeId, Unit.of(nodeId, new Unit.Update<>(Table.NODE, node.toBuilder().setSpec(drained).build())));
    });
  }

  private static boolean isToBeDrained(Node node) {
    NodeSpec spec = node.getSpec();
    return spec.getAnnotations().containsLabels("retire") && spec.getAvailability() != Availability.DRAIN;
  }
}

package io.swarmd.leader;

import io.swarmd.api.Cluster;
import io.swarmd.model.release.UpgradeHeartbeat;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Ends an {@link UpgradeHeartbeat} that an interrupted upgrade has left. The key is the cluster's id. */
final class HeartbeatReset extends Reconciler<String> {

  static final String NAME = "heartbeat-reset";

  /** Since the last change of the cluster, which an upgrade writes before each node. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private final Map<String, Instant> deadlines = new HashMap<>();

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.CLUSTER);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    view.all(Table.CLUSTER).forEach(cluster -> enqueue(cluster.getId()));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.object() instanceof Cluster) {
      deadlines.remove(change.id());
      enqueue(change.id());
    }
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    Optional<Cluster> restored = view.get(Table.CLUSTER, id).flatMap(cluster ->
        UpgradeHeartbeat.restored(cluster.getSpec()).map(spec -> cluster.toBuilder().setSpec(spec).build()));
    if (restored.isEmpty()) {
      deadlines.remove(id);
      return;
    }
    Instant deadline = deadlines.computeIfAbsent(id, _ -> now.plus(LIMIT));
    if (now.isBefore(deadline)) {
      enqueueAt(id, deadline);
    } else {
      write(id, Unit.of(id, new Unit.Update<>(Table.CLUSTER, restored.get())));
    }
  }
}

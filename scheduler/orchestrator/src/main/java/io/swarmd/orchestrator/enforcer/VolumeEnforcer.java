package io.swarmd.orchestrator.enforcer;

import io.swarmd.api.Volume;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;

/**
 * Rejects the tasks that use a drained cluster volume (docs/reference/orchestration/nodes-order-and-schedules.md, 14). The keys
 * are volume ids.
 */
public final class VolumeEnforcer extends Reconciler<String> {

  private static final String ERROR = "attached to volume which is being drained";

  @Override
  public String name() {
    return "volume-enforcer";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.VOLUME).lookingUp(Table.TASK, Table.SERVICE, Table.RESOURCE);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.object() instanceof Volume volume && volume.getSpec().getAvailability() == VolumeAvailability.DRAIN) {
      enqueue(volume.getId());
    }
  }

  @Override
  protected void reconcile(String volumeId, StoreView view, Instant now) {
    view.get(Table.VOLUME, volumeId).filter(volume -> volume.getSpec().getAvailability() == VolumeAvailability.DRAIN)
        .ifPresent(drained -> view.find(Index.TASK_BY_VOLUME, volumeId).stream().filter(Rejection::isPossible)
            .forEach(task -> write(volumeId, Unit.of(task.getId(),
                new Unit.Update<>(Table.TASK, Rejection.of(task, "volume enforcer", ERROR, view, now))))));
  }
}

package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Finds the target of a rollback after a Docker client has deployed the same stack twice, which overwrites each previous spec
 * (docs/reference/orchestration/services.md, 11.4). A write cannot decide this, as the rest of its deploy is still unknown.
 */
final class RepeatedDeploy {

  /** Docker's clients do not mark their deploys, so changes within this time count as one. */
  private static final Duration SAME_DEPLOY = Duration.ofMinutes(1);

  private RepeatedDeploy() {}

  /** The number of the last different version; empty if the previous spec counts. */
  static Optional<Long> rollbackTarget(Service service, StoreView view) {
    String stack = Stack.of(service.getSpec().getAnnotations());
    // Where managers have made a spec its own target on purpose, both have the same version.
    boolean isRepeated = isOwnTarget(service)
        && service.getSpecVersion().getIndex() > service.getPreviousSpecVersion().getIndex();
    if (stack.isEmpty() || !isRepeated || ServiceMode.of(service).job()) {
      return Optional.empty();
    }
    List<ServiceVersion> versions = versions(service, view);
    if (versions.size() < 2 || UpdateOutcome.of(versions.getLast().getUpdate()).isRollback()) {
      return Optional.empty();
    }
    Instant since = WireTime.instant(versions.getLast().getSince());
    ServiceVersion target = versions.get(versions.size() - 2);
    UpdateOutcome outcome = UpdateOutcome.of(target.getUpdate());
    boolean hasWorked = !target.getCrashing() && (outcome == UpdateOutcome.NONE || outcome.isComplete());
    return hasWorked && StoredStacks.services(view, stack).stream().noneMatch(other -> hasLaterDeploy(other, since, view))
        ? Optional.of(target.getNumber()) : Optional.empty();
  }

  /** A script that rolls back all services must leave those alone that the bad deploy has not changed. */
  private static boolean hasLaterDeploy(Service other, Instant since, StoreView view) {
    Instant end = isOwnTarget(other) ? since.plus(SAME_DEPLOY) : since;
    return versions(other, view).stream().anyMatch(version -> WireTime.instant(version.getSince()).isAfter(end));
  }

  private static boolean isOwnTarget(Service service) {
    return service.getSpec().equals(service.getPreviousSpec());
  }

  private static List<ServiceVersion> versions(Service service, StoreView view) {
    return UnreadableRecordException.skipping(() -> ServiceHistory.of(service, view.get(Table.RESOURCE, service.getId())))
        .orElse(List.of());
  }
}

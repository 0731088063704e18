package io.swarmd.model.history;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.update.UpdateOutcome;
import java.util.List;
import java.util.Optional;

/**
 * The version that advice to roll back leads to (docs/reference/control/api.md, 7.6.5). Lists of versions are oldest first, and
 * end with the current one. Pure.
 */
public final class LastGoodVersion {

  private LastGoodVersion() {}

  /** The version that managers stored. */
  public static Optional<ServiceVersion> of(List<ServiceVersion> versions) {
    return versions.stream().filter(version -> version.getNumber() == versions.getLast().getLastGood()).findFirst();
  }

  /** Its number; empty if a plain rollback restores it, or if none is known. */
  public static Optional<Long> unlessPrevious(Service service, Optional<Resource> history) {
    if (SlotVersions.differ(service)) {
      // The previous spec is the promoted one, and its tasks still run.
      return Optional.empty();
    }
    ServiceSpec previous = ServiceHistory.versionedPart(service.getPreviousSpec());
    return UnreadableRecordException.skipping(() -> ServiceHistory.of(service, history)).flatMap(LastGoodVersion::of)
        .filter(good -> !good.getSpec().equals(previous)).map(ServiceVersion::getNumber);
  }

  /** Whether the update to the current version failed. The history knows that after a repeated deploy has cleared the status. */
  public static boolean isCurrentStuck(List<ServiceVersion> versions) {
    return !versions.isEmpty() && UpdateOutcome.of(versions.getLast().getUpdate()).isStuck();
  }

  /** The version to store when the current one begins. */
  public static Optional<ServiceVersion> choose(List<ServiceVersion> versions) {
    return versions.reversed().stream()
        .filter(version -> !haveSameTasks(version, versions.getLast()) && hasWorked(version, versions)).findFirst();
  }

  /** Versions with the same tasks share their latest result: a change of a label has none of its own. */
  private static boolean hasWorked(ServiceVersion version, List<ServiceVersion> versions) {
    for (ServiceVersion other : versions.reversed()) {
      UpdateOutcome outcome = UpdateOutcome.of(other.getUpdate());
      if (haveSameTasks(version, other) && (other.getCrashing() || outcome != UpdateOutcome.NONE)) {
        return !other.getCrashing() && outcome.isComplete();
      }
    }
    return true;
  }

  private static boolean haveSameTasks(ServiceVersion one, ServiceVersion other) {
    return one.getSpec().getTask().equals(other.getSpec().getTask());
  }
}

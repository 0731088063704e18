package io.swarmd.swarmctl.service.progress;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.Resources;
import java.util.List;
import java.util.Optional;

/**
 * What a service's history says about failed updates. It knows them also after a repeated deploy has cleared the status.
 *
 * @param versions oldest first; empty if they cannot be read
 */
record FailedVersions(List<ServiceVersion> versions) {

  static FailedVersions read(Invocation in, Service service) {
    try {
      return new FailedVersions(Resources.versions(in, service));
    } catch (StatusRuntimeException unavailable) {
      return new FailedVersions(List.of()); // this must not hide the error that it would explain
    }
  }

  boolean includesCurrent() {
    return !versions.isEmpty() && isPaused(versions.getLast());
  }

  /** The newest version without a failed update. One that changed no task has no result, so its tasks decide. */
  Optional<Long> rollbackTarget() {
    if (!includesCurrent()) {
      return Optional.empty();
    }
    List<ServiceVersion> failed = versions.stream().filter(FailedVersions::hasFailed).toList();
    return versions.reversed().stream()
        .filter(version -> isCompleted(version) || failed.stream().noneMatch(other -> haveSameTasks(version, other)))
        .filter(version -> !haveSameTasks(version, versions.getLast())).map(ServiceVersion::getNumber).findFirst();
  }

  private static boolean haveSameTasks(ServiceVersion one, ServiceVersion other) {
    return one.getSpec().getTask().equals(other.getSpec().getTask());
  }

  private static boolean isPaused(ServiceVersion version) {
    UpdateState state = version.getUpdate().getState();
    return state == UpdateState.PAUSED || state == UpdateState.ROLLBACK_PAUSED;
  }

  private static boolean isCompleted(ServiceVersion version) {
    UpdateState state = version.getUpdate().getState();
    return state == UpdateState.COMPLETED || state == UpdateState.ROLLBACK_COMPLETED;
  }

  /** Also an update that was rolled back or replaced before it finished. */
  private static boolean hasFailed(ServiceVersion version) {
    return version.getUpdate().getState() != UpdateState.UNKNOWN && !isCompleted(version);
  }
}

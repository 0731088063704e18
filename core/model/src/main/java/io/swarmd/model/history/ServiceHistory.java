package io.swarmd.model.history;

import io.swarmd.api.ConfigReference;
import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.label.UnversionedLabels;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.model.visibility.VisibleFields;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The versions of a service. Previous ones are stored in a resource that has the service's id; the current one is the service
 * itself, with its update status. So the history is written only when a spec changes. Pure.
 */
public final class ServiceHistory {

  public static final Extension EXTENSION =
      InternalResources.extension("swarmd.service-history", "Former versions of services, kept by managers");

  /** How many former versions are kept at most. */
  public static final int MAX_VERSIONS = 10;

  /** How many bytes all former versions of a service may have. */
  public static final int MAX_BYTES = 64 << 10;

  private ServiceHistory() {}

  /**
   * Returns all known versions with their specs, oldest first. The last is the current one.
   *
   * @param stored the resource with the service's id, if there is one
   */
  public static List<ServiceVersion> of(Service service, Optional<Resource> stored) {
    ServiceVersions known = known(service, stored);
    ServiceVersion.Builder current = known.getPresent().toBuilder().setSpec(versionedPart(ResolvedImages.storedSpec(service)));
    if (service.hasUpdateStatus()) {
      current.setUpdate(service.getUpdateStatus());
    }
    return Stream.concat(known.getFormerList().stream(), Stream.of(current.build())).toList();
  }

  /** The current version without its spec, and with the outcome that it had before the last restart or scaling. */
  public static ServiceVersion beforeLastChange(Service service, Optional<Resource> stored) {
    return known(service, stored).getPresent();
  }

  /**
   * Returns the resource to store together with a change of the service; empty when it stays as it is.
   *
   * @param stored the resource with the service's id, if there is one
   */
  public static Optional<Resource> changed(Service before, Service after, Optional<Resource> stored, Instant now) {
    return changed(before, after, stored, () -> false, now);
  }

  /** @param isCrashing whether the tasks of the old spec keep crashing; asked only if the change ends a version */
  public static Optional<Resource> changed(Service before, Service after, Optional<Resource> stored, BooleanSupplier isCrashing,
      Instant now) {
    Optional<ServiceVersions> readable = UnreadableRecordException.skipping(() -> known(before, stored));
    if (readable.isEmpty()) {
      return Optional.empty(); // An unreadable history must not block updates and rollbacks.
    }
    ServiceVersions known = readable.get();
    ServiceVersions next = versionedPart(before.getSpec()).equals(versionedPart(after.getSpec()))
        ? known.toBuilder().setPresent(withOutcome(known.getPresent(), before)).build()
        : next(known, before, after, isCrashing.getAsBoolean(), now);
    if (next.getPresent().getNumber() == 1 || stored.isPresent() && next.equals(known)) {
      return Optional.empty();
    }
    String kind = EXTENSION.getId();
    return Optional.of(InternalResources.with(kind, before.getId(), kind + "." + before.getId(), next, stored));
  }

  /**
   * Returns the spec that rolls a service back to a version. Its replica count, control labels and registry credentials are
   * unchanged.
   */
  public static ServiceSpec rollbackSpec(ServiceSpec current, ServiceSpec version) {
    ServiceSpec.Builder back = version.toBuilder();
    if (current.hasReplicated()) {
      back.setReplicated(current.getReplicated());
    }
    back.getTaskBuilder().setForceUpdate(current.getTask().getForceUpdate());
    if (current.getTask().getContainer().hasPullOptions() && !version.getTask().hasGeneric()) {
      back.getTaskBuilder().getContainerBuilder().setPullOptions(current.getTask().getContainer().getPullOptions());
    }
    return UnversionedLabels.copyFrom(current, back.build());
  }

  /** The ids of the configs and secrets that former versions refer to; none for another kind of resource. */
  public static List<String> dependencies(Resource resource) {
    return !resource.getKind().equals(EXTENSION.getAnnotations().getName()) ? List.of()
        : read(resource).stream().flatMap(versions -> versions.getFormerList().stream())
            .map(version -> version.getSpec().getTask().getContainer())
            .flatMap(container -> Stream.concat(container.getConfigsList().stream().map(ConfigReference::getConfigId),
                container.getSecretsList().stream().map(SecretReference::getSecretId)))
            .distinct().toList();
  }

  /**
   * Whether a rollback restores a secret's old data, as it does for every config. A replaced password must not return, but a
   * mounted file is part of the version.
   */
  public static boolean isRestoredByRollback(Secret secret) {
    return UploadedFileName.isUploadedFile(secret.getSpec().getAnnotations());
  }

  /** The part of a spec that defines a version. */
  public static ServiceSpec versionedPart(ServiceSpec spec) {
    ServiceSpec.Builder kept = VisibleFields.of(spec).toBuilder();
    if (kept.hasReplicated()) {
      kept.getReplicatedBuilder().clearReplicas();
    }
    if (kept.hasTask()) {
      kept.getTaskBuilder().clearForceUpdate();
    }
    return UnversionedLabels.without(kept.build());
  }

  private static ServiceVersions next(ServiceVersions known, Service before, Service after, boolean isCrashing, Instant now) {
    ServiceVersion.Builder left = withOutcome(known.getPresent(), before).toBuilder().setSpec(versionedPart(before.getSpec()));
    // An interrupted rollback says nothing about the version that it was restoring.
    if (before.hasUpdateStatus() && UpdateOutcome.of(before) != UpdateOutcome.ROLLING_BACK) {
      left.setUpdate(before.getUpdateStatus());
    }
    // Only an automatic rollback leaves no previous spec, and then the new status has the reason.
    if (after.hasUpdateStatus() && !after.hasPreviousSpec()) {
      left.setUpdate(after.getUpdateStatus());
    }
    ServiceVersions.Builder next = known.toBuilder().addFormer(left.setCrashing(isCrashing))
        .setPresent(ServiceVersion.newBuilder().setNumber(left.getNumber() + 1).setSince(WireTime.timestamp(now)));
    List<ServiceVersion> all = new ArrayList<>(next.getFormerList());
    all.add(next.getPresent().toBuilder().setSpec(versionedPart(after.getSpec())).build());
    LastGoodVersion.choose(all).ifPresent(good -> next.getPresentBuilder().setLastGood(good.getNumber()));
    return trimmed(next);
  }

  /** Removes the last good version last, so that a series of bad deploys does not push it out. */
  private static ServiceVersions trimmed(ServiceVersions.Builder next) {
    while (next.getFormerCount() > MAX_VERSIONS || next.getFormerCount() > 0 && next.build().getSerializedSize() > MAX_BYTES) {
      boolean keepsOldest = next.getFormerCount() > 1 && next.getFormer(0).getNumber() == next.getPresent().getLastGood();
      next.removeFormer(keepsOldest ? 1 : 0);
    }
    return next.build();
  }

  /** The status of an update is lost with the next change of the service, even if that is no new version. */
  private static ServiceVersion withOutcome(ServiceVersion current, Service service) {
    if (UpdateOutcome.of(current.getUpdate()).isStuck() && UpdateOutcome.of(service).isStuck()) {
      return current; // The first failure shows whether the version has ever worked.
    }
    UpdateState state = service.getUpdateStatus().getState();
    return state == UpdateState.UNKNOWN || state == UpdateState.UPDATING || state == UpdateState.ROLLBACK_STARTED
        ? current : current.toBuilder().setUpdate(service.getUpdateStatus()).build();
  }

  private static ServiceVersions known(Service service, Optional<Resource> stored) {
    return stored.isEmpty() ? initial(service) : InternalResources.read(stored, ServiceVersions.getDefaultInstance());
  }

  private static Optional<ServiceVersions> read(Resource stored) {
    return UnreadableRecordException.skipping(
        () -> InternalResources.read(Optional.of(stored), ServiceVersions.getDefaultInstance()));
  }

  /** Of a service without a stored history. If it has a previous spec, as from Docker's managers, that is the first version. */
  private static ServiceVersions initial(Service service) {
    ServiceVersion.Builder current = ServiceVersion.newBuilder().setNumber(1);
    ServiceSpec previous = versionedPart(service.getPreviousSpec());
    if (!service.hasPreviousSpec() || previous.equals(versionedPart(service.getSpec()))) {
      return ServiceVersions.newBuilder().setPresent(current.setSince(service.getMeta().getCreatedAt())).build();
    }
    UpdateStatus update = service.getUpdateStatus();
    if (update.hasStartedAt()) {
      current.setSince(update.getStartedAt());
    }
    if (!previous.getTask().equals(versionedPart(service.getSpec()).getTask())) {
      current.setLastGood(1);
    }
    return ServiceVersions.newBuilder().addFormer(ServiceVersion.newBuilder().setNumber(1).setSpec(previous))
        .setPresent(current.setNumber(2)).build();
  }
}

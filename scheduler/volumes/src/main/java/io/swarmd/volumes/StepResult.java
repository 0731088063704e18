package io.swarmd.volumes;

import io.swarmd.api.Volume;
import io.swarmd.api.VolumeInfo;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The result or failure of a CSI call. It is written to the volume only as far as it still applies. */
sealed interface StepResult {

  record Created(VolumeInfo info) implements StepResult {}

  record Attached(String nodeId, Map<String, String> context) implements StepResult {}

  record Detached(String nodeId) implements StepResult {}

  record Deleted() implements StepResult {}

  /**
   * @param message for users
   * @param isPermanent whether the plugin rejected the step, and so has done nothing
   */
  record Failed(VolumeStep step, String message, boolean isPermanent) implements StepResult {}

  /** @param volume as the loop knows it */
  default Unit unit(Volume volume) {
    String id = volume.getId();
    return switch (this) {
      case Created(VolumeInfo info) -> edit(id, now -> now.toBuilder().setVolumeInfo(info).clearMessage().build());
      case Attached(String nodeId, Map<String, String> context) -> edit(id, now -> VolumeStates.on(nodeId, now)
          .filter(status -> status.getState() == State.PENDING_PUBLISH).map(status -> VolumeStates.with(now, status.toBuilder()
              .setState(State.PUBLISHED).putAllPublishContext(context).clearMessage().build())).orElse(now));
      case Detached(String nodeId) -> edit(id, now -> VolumeStates.without(now, nodeId));
      case Deleted deleted -> delete(volume);
      // A volume that is pending deletion and that its plugin refuses to create must leave nothing behind.
      case Failed(VolumeStep.Create step, String message, boolean isPermanent) when isPermanent -> volume.getPendingDelete()
          ? delete(volume) : edit(id, now -> now.toBuilder().clearVolumeInfo().setMessage(message).build());
      case Failed(VolumeStep step, String message, boolean isPermanent) -> edit(id, now -> withError(now, step, message));
    };
  }

  private static Unit edit(String volumeId, UnaryOperator<Volume> change) {
    return Unit.of(volumeId, new Unit.Edit<>(Table.VOLUME, volumeId, now -> {
      Volume changed = change.apply(now);
      return Optional.of(changed.equals(now) ? now : changed);
    }));
  }

  static Unit delete(Volume volume) {
    return Unit.of(volume.getId(), new Unit.Delete<>(Table.VOLUME, volume.getId(), Table.VOLUME.version(volume)));
  }

  private static Volume withError(Volume volume, VolumeStep step, String message) {
    if (step.node().isEmpty()) {
      return volume.toBuilder().setMessage(message).build();
    }
    Optional<VolumePublishStatus> status = VolumeStates.on(step.node().get(), volume);
    return status.map(known -> VolumeStates.with(volume, known.toBuilder().setMessage(message).build())).orElse(volume);
  }
}

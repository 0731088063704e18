package io.swarmd.volumes;

import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One operation that a CSI plugin must perform on a volume. */
sealed interface VolumeStep {

  record Create() implements VolumeStep {}

  record Attach(String nodeId) implements VolumeStep {}

  record Detach(String nodeId) implements VolumeStep {}

  record Delete() implements VolumeStep {}

  /** Empty for steps that concern no node. */
  default Optional<String> node() {
    return switch (this) {
      case Attach(String nodeId) -> Optional.of(nodeId);
      case Detach(String nodeId) -> Optional.of(nodeId);
      case Create create -> Optional.empty();
      case Delete delete -> Optional.empty();
    };
  }

  /** The step that undoes this one. */
  default VolumeStep opposite() {
    return switch (this) {
      case Create create -> new Delete();
      case Delete delete -> new Create();
      case Attach(String nodeId) -> new Detach(nodeId);
      case Detach(String nodeId) -> new Attach(nodeId);
    };
  }

  /** The steps that are needed now, in the order in which they must run. */
  static List<VolumeStep> of(Volume volume, StoreView view) {
    if (!VolumeStates.isCreated(volume)) {
      return List.of(new Create());
    }
    List<VolumePublishStatus> statuses = volume.getPublishStatusList();
    if (statuses.isEmpty()) {
      return volume.getPendingDelete() ? List.of(new Delete()) : List.of();
    }
    boolean isElsewhere = statuses.size() > 1 && volume.getSpec().getAccessMode().getScope() == Scope.SINGLE_NODE;
    Stream<VolumeStep> attachments = isElsewhere ? Stream.empty() : statuses.stream()
        .filter(status -> status.getState() == State.PENDING_PUBLISH && nodeExists(status, view))
        .map(status -> new Attach(status.getNodeId()));
    return Stream.concat(statuses.stream().filter(status -> shouldDetach(status, view))
        .map(status -> new Detach(status.getNodeId())), attachments).toList();
  }

  /** A node that was removed from the swarm does not unmount its volumes. */
  static boolean shouldDetach(VolumePublishStatus status, StoreView view) {
    return status.getState() == State.PENDING_UNPUBLISH || !nodeExists(status, view);
  }

  private static boolean nodeExists(VolumePublishStatus status, StoreView view) {
    return view.get(Table.NODE, status.getNodeId()).isPresent();
  }
}

package io.swarmd.dispatcher.assignment;

import io.swarmd.api.Driver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.model.volume.DriverName;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;

/** A cluster volume as one of its nodes sees it (docs/reference/dispatch/sessions-and-assignments.md, 2.4). */
public record NodeVolume(VolumeAssignment assignment, State state) {

  /** All volumes that are published on the node, or being published or unpublished. */
  public static List<NodeVolume> of(String nodeId, StoreView view) {
    Optional<Node> node = view.get(Table.NODE, nodeId);
    return view.find(Index.VOLUME_BY_NODE, nodeId).stream()
        .flatMap(volume -> VolumeStates.on(nodeId, volume).map(status -> of(volume, status, node)).stream()).toList();
  }

  private static NodeVolume of(Volume volume, VolumePublishStatus status, Optional<Node> node) {
    return new NodeVolume(VolumeAssignment.newBuilder().setId(volume.getId())
        .setVolumeId(volume.getVolumeInfo().getVolumeId()).setDriver(driver(volume.getSpec().getDriver(), node))
        .putAllVolumeContext(volume.getVolumeInfo().getVolumeContextMap()).putAllPublishContext(status.getPublishContextMap())
        .setAccessMode(volume.getSpec().getAccessMode()).addAllSecrets(volume.getSpec().getSecretsList()).build(),
        status.getState());
  }

  /** Docker Engines look for the driver by the name that they themselves report, which may end with {@code :latest}. */
  private static Driver driver(Driver requested, Optional<Node> node) {
    return node.stream().flatMap(there -> there.getDescription().getCsiInfoList().stream()).map(NodeCSIInfo::getPluginName)
        .filter(name -> DriverName.isSame(name, requested.getName())).findFirst()
        .map(name -> requested.toBuilder().setName(name).build()).orElse(requested);
  }
}

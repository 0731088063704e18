package io.swarmd.swarmctl.data;

import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.SwarmdCall;
import java.util.List;
import java.util.Optional;

/** Queries the manager for local volumes. */
public final class LocalVolumes {

  private LocalVolumes() {}

  /** A Docker manager lists none. */
  public static ListLocalVolumesResponse list(Invocation in, ListLocalVolumesRequest.Builder request) {
    return SwarmdCall.unlessDocker(() -> in.localVolumes().listLocalVolumes(request.build()))
        .orElse(ListLocalVolumesResponse.getDefaultInstance());
  }

  /** All volumes that have a home or a service. Queries no node. */
  public static List<LocalVolume> stored(Invocation in) {
    return list(in, ListLocalVolumesRequest.newBuilder().setStoredOnly(true)).getVolumesList();
  }

  /** One volume with the sizes of its copies. Empty if nothing is known of that name. */
  public static Optional<LocalVolume> measured(Invocation in, String name) {
    return !VolumeNames.isValid(name) ? Optional.empty()
        : list(in, ListLocalVolumesRequest.newBuilder().addNames(name).setMeasure(true)).getVolumesList().stream().findFirst()
            .filter(volume -> volume.getHasHome() || volume.getCopiesCount() > 0 || volume.getUsersCount() > 0);
  }
}

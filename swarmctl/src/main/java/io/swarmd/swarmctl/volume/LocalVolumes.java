package io.swarmd.swarmctl.volume;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Queries the manager for local volumes. */
public final class LocalVolumes {

  private LocalVolumes() {}

  /** Empty if the manager is of a release that does not know them. */
  public static Optional<ListLocalVolumesResponse> list(Invocation in, ListLocalVolumesRequest.Builder request) {
    try {
      return Optional.of(in.localVolumes().listLocalVolumes(request.build()));
    } catch (StatusRuntimeException refused) {
      // An older manager treats every unknown method as admin-only.
      if (refused.getStatus().getCode() == Status.Code.UNIMPLEMENTED
          || ReasonCode.LOCAL_VOLUMES_UNKNOWN.isIn(refused.getMessage())) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  /** All volumes that have a home or a service. Queries no node. */
  public static List<LocalVolume> stored(Invocation in) {
    return list(in, ListLocalVolumesRequest.newBuilder().setStoredOnly(true)).map(ListLocalVolumesResponse::getVolumesList)
        .orElse(List.of());
  }

  /** One volume with the sizes of its copies. Empty if nothing is known of that name. */
  public static Optional<LocalVolume> measured(Invocation in, String name) {
    return !VolumeNames.isValid(name) ? Optional.empty()
        : list(in, ListLocalVolumesRequest.newBuilder().addNames(name).setMeasure(true))
            .flatMap(answer -> answer.getVolumesList().stream().findFirst())
            .filter(volume -> volume.getHasHome() || volume.getCopiesCount() > 0 || volume.getUsersCount() > 0);
  }

  /** Returns the manager's plan. A manager before 0.5 has none, so the same rules then run here. */
  public static <P> P plan(Supplier<P> call, Supplier<P> withOlderManager) {
    try {
      return call.get();
    } catch (StatusRuntimeException refused) {
      // An older manager denies unknown methods to all but admins. A real denial recurs in the calls that follow.
      if (Set.of(Status.Code.UNIMPLEMENTED, Status.Code.PERMISSION_DENIED).contains(refused.getStatus().getCode())) {
        return withOlderManager.get();
      }
      throw refused;
    }
  }
}

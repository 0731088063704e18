package io.swarmd.swarmctl.volume;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeUser;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Queries the manager for local volumes, and describes them. */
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

  /** Such as "m1 (108 MiB, changed 2026-11-21T03:12:00Z) and w1 (0 B, changed ...)". */
  public static String copies(LocalVolume volume) {
    return volume.getCopiesList().stream().map(copy -> copy.getNodeName() + (!copy.getMeasured() ? ""
        : " (" + size(copy) + ", changed " + Instant.ofEpochSecond(copy.getChangedSeconds()) + ")"))
        .collect(Collectors.joining(" and "));
  }

  static String size(VolumeCopy copy) {
    return copy.getMeasured() ? Amounts.bytes(copy.getSize()) : "";
  }

  public static String users(LocalVolume volume) {
    return volume.getUsersList().stream().map(VolumeUser::getServiceName).collect(Collectors.joining(", "));
  }
}

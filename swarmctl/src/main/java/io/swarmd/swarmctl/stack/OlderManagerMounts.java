package io.swarmd.swarmctl.stack;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.model.mount.DeclaredVolumes;
import io.swarmd.model.mount.MountPlan;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.volume.LocalVolumes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the managers' rules in place of a manager before 0.5, which would drop the generated mounts that a deploy omits.
 *
 * @param stored the stack's services by name
 */
record OlderManagerMounts(Invocation in, Map<String, Service> stored) {

  PlanMountsResponse plan(PlanMountsRequest request) {
    Optional<ListLocalVolumesResponse> volumes = LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().setStoredOnly(true));
    boolean supportsHomes = volumes.filter(response -> response.getNoHomes().isEmpty()).isPresent();
    List<String> homes = volumes.stream().flatMap(response -> response.getVolumesList().stream())
        .filter(LocalVolume::getHasHome).map(LocalVolume::getName).toList();
    return MountPlan.response(request.getServicesList().stream().map(spec -> new MountPlan(spec,
        Optional.ofNullable(stored.get(spec.getAnnotations().getName())).map(Service::getSpec), homes,
        request.getSkipImages() ? DeclaredVolumes.NOT_QUERIED : declared(spec))).toList(), supportsHomes);
  }

  /** Such a manager does not say which nodes it queried, and lets only admins ask. */
  private DeclaredVolumes declared(ServiceSpec spec) {
    try {
      List<ImageDescription> copies = in.images().describe(DescribeImageRequest.newBuilder()
          .setReference(spec.getTask().getContainer().getImage()).setBrief(true).build()).getImagesList();
      return copies.isEmpty() ? DeclaredVolumes.NOT_QUERIED : DeclaredVolumes.of(copies, List.of());
    } catch (StatusRuntimeException refused) {
      return DeclaredVolumes.NOT_QUERIED;
    }
  }
}

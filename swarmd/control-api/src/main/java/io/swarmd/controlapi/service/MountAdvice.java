package io.swarmd.controlapi.service;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.identity.Caller;
import io.swarmd.model.data.plan.DeclaredVolumes;
import io.swarmd.model.data.plan.MountWarnings;
import io.swarmd.model.data.plan.ServiceMounts;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Adds the {@link MountWarnings} to the response of one create or update. */
public final class MountAdvice {

  private record Query(String image, List<String> nodeIds) {}

  private final Map<Query, CompletableFuture<DeclaredVolumes>> queried = new ConcurrentHashMap<>();
  private final ImageLookup images;
  private final StoreView before;
  private final String managerId = Caller.current().forwardedBy().orElse(Caller.current().nodeId());

  /** Call this in the context of the client's call, before the write. */
  public MountAdvice(ImageLookup images, StoreView before) {
    this.images = images;
    this.before = before;
  }

  public CompletableFuture<CreateServiceResponse> addTo(CreateServiceResponse response, CreateServiceRequest request) {
    ServiceSpec written = ResolvedImages.storedSpec(response.getService());
    return declared(written, Optional.empty(), request.getCheckCluster()).thenApply(image -> {
      CreateServiceResponse.Builder advised = response.toBuilder();
      advised.getAdviceBuilder().addAllWarnings(new MountWarnings(request.getSpec(), written).ofDeploy(image, true));
      return advised.build();
    });
  }

  public CompletableFuture<UpdateServiceResponse> addTo(UpdateServiceResponse response, UpdateServiceRequest request) {
    if (PreservedMounts.isRollback(request)) {
      return CompletableFuture.completedFuture(response);
    }
    ServiceSpec written = ResolvedImages.storedSpec(response.getService());
    MountWarnings warnings = new MountWarnings(request.getSpec(), written);
    boolean isDeploy = request.getKeepGeneratedMounts().getValue();
    Optional<Service> stored = before.get(Table.SERVICE, request.getServiceId());
    return declared(written, stored, isDeploy && request.getCheckCluster()).thenApply(image -> {
      UpdateServiceResponse.Builder advised = response.toBuilder();
      advised.getAdviceBuilder().addAllWarnings(isDeploy ? warnings.ofDeploy(image, false) : warnings.ofUpdate());
      return advised.build();
    });
  }

  /** Queries at most two nodes. If they lack the new image, the one that the tasks run now probably has the same volumes. */
  CompletableFuture<DeclaredVolumes> declared(ServiceSpec spec, Optional<Service> stored, boolean queries) {
    if (!queries || !TagResolution.hasImage(spec) || !new ServiceMounts(spec).isLongRunning()) {
      return CompletableFuture.completedFuture(DeclaredVolumes.NOT_QUERIED);
    }
    List<String> nodeIds = Stream.concat(Stream.of(managerId), stored.flatMap(this::nodeWithTask).stream()).toList();
    return query(spec, nodeIds).thenCompose(image ->
        image.isMissing() && image.silentNodes().isEmpty() && stored.isPresent()
            ? query(stored.get().getSpec(), nodeIds) : CompletableFuture.completedFuture(image));
  }

  /** The services of a stack often share an image. */
  private CompletableFuture<DeclaredVolumes> query(ServiceSpec spec, List<String> nodeIds) {
    return queried.computeIfAbsent(new Query(ResolvedImages.exactReference(spec.getTask().getContainer()), nodeIds),
        _ -> images.findVolumesOn(spec, nodeIds));
  }

  private Optional<String> nodeWithTask(Service service) {
    return before.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING).map(Task::getNodeId).findFirst();
  }
}

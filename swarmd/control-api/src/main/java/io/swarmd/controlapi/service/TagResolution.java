package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.ResolvedImage;
import io.swarmd.identity.Caller;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.image.ImageLookup.Resolution;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides when a create or an update resolves its tag, and when it checks that the image exists
 * (docs/reference/dispatch/images.md, 13.8).
 */
public final class TagResolution {

  private static final ImageName HOST = ImageName.of("host");

  private final ImageLookup lookup;
  /** The manager that the client called. That forwards a call from its own socket under its own name. */
  private final String managerId = Caller.current().forwardedBy().orElse(Caller.current().nodeId());

  /** The resolved image that an update stores, and why the update must not start, if so. */
  record Decision(Resolution resolution, Optional<ImageLookup.Missing> missing) {

    /** After a failed lookup, docker sends the tag without its digest and platforms. That alone must replace no task. */
    ServiceSpec applyTo(ServiceSpec requested, ServiceSpec stored) {
      String image = stored.getTask().getContainer().getImage();
      if (resolution.registryFailure().isEmpty() || !ImageName.of(image).hasDigest()) {
        return ResolvedImages.with(requested, resolution.image());
      }
      ServiceSpec.Builder kept = ResolvedImages.without(requested).toBuilder();
      kept.getTaskBuilder().getContainerBuilder().setImage(image);
      if (requested.getTask().getPlacement().getPlatformsCount() == 0 && stored.getTask().hasPlacement()) {
        kept.getTaskBuilder().getPlacementBuilder().addAllPlatforms(stored.getTask().getPlacement().getPlatformsList());
      }
      return kept.build();
    }

    List<String> warnings(ServiceSpec stored) {
      return resolution.registryFailure().map(reason -> "service " + stored.getAnnotations().getName() + " keeps the image "
          + ResolvedImages.pullReference(stored.getTask().getContainer()) + ", as its tag cannot be resolved: " + reason)
          .or(resolution::warning).stream().toList();
    }
  }

  /** Call this in the context of the client's call. */
  TagResolution(ImageLookup lookup) {
    this.lookup = lookup;
  }

  CompletableFuture<Resolution> ofNew(ServiceSpec spec, StoreView view) {
    Optional<ResolvedImage> inherited = ofOneOff(spec, view);
    return inherited.isEmpty() && isResolvable(spec) ? lookup.resolve(ResolvedImages.without(spec), managerId, true)
        : CompletableFuture.completedFuture(Resolution.of(inherited));
  }

  /** A one-off command runs the image of its service. */
  private static Optional<ResolvedImage> ofOneOff(ServiceSpec spec, StoreView view) {
    return Services.parentOfOneOff(spec, view).flatMap(ResolvedImages::of);
  }

  /** @param requested the spec that the request leads to */
  CompletableFuture<Decision> ofUpdate(UpdateServiceRequest request, Service stored, ServiceSpec requested, StoreView view) {
    if (request.getRollback() == UpdateServiceRequest.Rollback.PREVIOUS || request.getRollbackTo() != 0) {
      return checked(stored, requested, view);
    }
    ServiceSpec kept = ResolvedImages.with(requested, ResolvedImages.of(stored.getSpec()));
    if (!isResolvable(kept)) {
      return checked(stored, kept, view);
    }
    boolean replacesTasks = replacesAllTasks(stored, kept);
    if (!replacesTasks && !(request.hasResolveImage() ? request.getResolveImage().getValue() : isRedeploy(stored, kept))) {
      return checked(stored, kept, view);
    }
    return resolve(stored, kept).thenCompose(resolution -> {
      Optional<ResolvedImage> resolved = resolution.image();
      if (resolution.registryFailure().isPresent()) {
        return checked(stored, ResolvedImages.with(kept, resolved), view)
            .thenApply(decision -> new Decision(resolution, decision.missing()));
      }
      if (resolved.isPresent() && !resolved.equals(ResolvedImages.of(kept))) {
        return CompletableFuture.completedFuture(new Decision(resolution, Optional.empty()));
      }
      // If the tag is unresolved, new tasks query the registry themselves. That alone is no reason to replace any.
      return checked(stored, replacesTasks ? ResolvedImages.with(kept, resolved) : kept, view).thenApply(decision ->
          new Decision(new Resolution(decision.resolution().image(), Optional.empty(), resolution.warning()),
              decision.missing()));
    });
  }

  private CompletableFuture<Resolution> resolve(Service stored, ServiceSpec spec) {
    String running = ResolvedImages.pullReference(stored.getSpec().getTask().getContainer());
    return ImageName.of(running).isPinnedVersionOf(ImageName.of(spec.getTask().getContainer().getImage()))
        ? lookup.resolveAgain(spec, managerId, running)
        : lookup.resolve(spec, managerId, false);
  }

  private CompletableFuture<Decision> checked(Service stored, ServiceSpec spec, StoreView view) {
    CompletableFuture<Optional<ImageLookup.Missing>> missing = hasImage(spec) && stopsTasksForImage(stored, spec, view)
        ? lookup.findMissing(spec, managerId) : CompletableFuture.completedFuture(Optional.empty());
    return missing.thenApply(found -> new Decision(Resolution.of(ResolvedImages.of(spec)), found));
  }

  /** Jobs and schedules have no update that could be paused. */
  private static boolean stopsTasksForImage(Service stored, ServiceSpec spec, StoreView view) {
    if (ServiceMode.of(spec).job() || Schedule.isSet(spec.getAnnotations())) {
      return false;
    }
    String image = ResolvedImages.exactReference(spec.getTask().getContainer());
    String before = ResolvedImages.exactReference(stored.getSpec().getTask().getContainer());
    if (!SpecChange.isUpdating(stored) && image.equals(before)) {
      return false;
    }
    List<String> running = view.find(Index.TASK_BY_SERVICE, stored.getId()).stream()
        .filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING)
        .map(task -> ResolvedImages.exactReference(task.getSpec().getContainer())).toList();
    return !running.isEmpty() && !running.contains(image);
  }

  public static boolean hasImage(ServiceSpec spec) {
    String image = spec.getTask().getContainer().getImage();
    return !image.isEmpty() && !ImageName.of(image).isOfRepository(HOST);
  }

  private static boolean isResolvable(ServiceSpec spec) {
    String image = spec.getTask().getContainer().getImage();
    return hasImage(spec) && !image.startsWith("sha256:") && !ImageName.of(image).hasDigest();
  }

  /** A new placement keeps the tasks that still fit. */
  private static boolean replacesAllTasks(Service stored, ServiceSpec spec) {
    Service.Builder changed = stored.toBuilder().setSpec(spec);
    changed.getSpecBuilder().getTaskBuilder().setPlacement(stored.getSpec().getTask().getPlacement());
    return SpecChange.replacesTasks(stored, changed.build());
  }

  /**
   * Whether the same spec is sent again, as by {@code docker service update --image} with the same tag. If the tag was never
   * resolved, nobody knows whether the tasks run another image, so they stay.
   */
  private static boolean isRedeploy(Service stored, ServiceSpec spec) {
    boolean isPaused = stored.getUpdateStatus().getState() == UpdateStatus.UpdateState.PAUSED;
    return (ResolvedImages.of(spec).isPresent() || isPaused) && outsideTasks(spec).equals(outsideTasks(stored.getSpec()))
        && !SpecChange.replacesTasks(stored, stored.toBuilder().setSpec(spec).build());
  }

  private static ServiceSpec outsideTasks(ServiceSpec spec) {
    return spec.toBuilder().clearTask().clearEndpoint().setUpdate(spec.getUpdate()).setRollback(spec.getRollback()).build();
  }
}

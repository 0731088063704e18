package io.swarmd.store.image;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.api.v1.ResolvedImage;
import io.swarmd.model.data.plan.DeclaredVolumes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Queries nodes and registries for a service's image (docs/reference/dispatch/images.md, 13.8). Calls complete within seconds,
 * and never fail.
 */
public interface ImageLookup {

  /** For managers that cannot call nodes. */
  ImageLookup NONE = new ImageLookup() {
    @Override
    public CompletableFuture<Resolution> resolve(ServiceSpec spec, String managerId, boolean isNew) {
      return CompletableFuture.completedFuture(Resolution.of(Optional.empty()));
    }

    @Override
    public CompletableFuture<Optional<Missing>> findMissing(ServiceSpec spec, String managerId) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
  };

  /**
   * No node has an image or can pull it.
   *
   * @param isFinal false if the registry failed, and so may have the image
   */
  record Missing(String reason, boolean isFinal) {}

  /**
   * Resolves the spec's tag. The result has no image if that is unknown.
   *
   * @param spec with the previously resolved image, if any
   * @param managerId the node that the client called
   * @param isNew whether the service is being created
   */
  CompletableFuture<Resolution> resolve(ServiceSpec spec, String managerId, boolean isNew);

  /**
   * What a create or an update does with its tag.
   *
   * @param registryFailure present if the service keeps its digest because the registry failed
   * @param warning present if it may get another image than the user expects
   */
  record Resolution(Optional<ResolvedImage> image, Optional<String> registryFailure, Optional<String> warning) {

    public static Resolution of(Optional<ResolvedImage> image) {
      return new Resolution(image, Optional.empty(), Optional.empty());
    }

    public Resolution withWarning(String text) {
      return new Resolution(image, registryFailure, Optional.of(text));
    }
  }

  /**
   * Like {@link #resolve}, for a service that runs a digest of this tag. A registry's digest stays while the registry fails.
   *
   * @param running the image's name with that digest
   */
  default CompletableFuture<Resolution> resolveAgain(ServiceSpec spec, String managerId, String running) {
    return resolve(spec, managerId, false);
  }

  /** Returns empty if the spec's image is available, or if that is unknown. */
  CompletableFuture<Optional<Missing>> findMissing(ServiceSpec spec, String managerId);

  /** Reads the {@code VOLUME} paths of the spec's image on the manager, or else on all other nodes. */
  default CompletableFuture<DeclaredVolumes> findVolumes(ServiceSpec spec, String managerId) {
    return CompletableFuture.completedFuture(DeclaredVolumes.NOT_QUERIED);
  }

  /** Like {@link #findVolumes}, for warnings: queries only these nodes, with a short timeout. */
  default CompletableFuture<DeclaredVolumes> findVolumesOn(ServiceSpec spec, List<String> nodeIds) {
    return CompletableFuture.completedFuture(DeclaredVolumes.NOT_QUERIED);
  }

  /** Has the node start or continue to pull the spec's image. */
  default CompletableFuture<PullProgress> pull(ServiceSpec spec, String nodeId) {
    return CompletableFuture.completedFuture(PullProgress.newBuilder().setDone(true).setError("nodes cannot be called").build());
  }
}

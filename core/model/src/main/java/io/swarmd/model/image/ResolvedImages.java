package io.swarmd.model.image;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ResolvedImage;
import java.util.Optional;

/**
 * Reads and writes the image that a spec's tag resolved to (docs/reference/dispatch/images.md, 13.8). It is stored inside the
 * spec, so that it follows the spec into tasks, rollbacks and the history. Pure.
 */
public final class ResolvedImages {

  private ResolvedImages() {}

  /** An older manager may have changed the image and kept the field, which then does not count. */
  public static Optional<ResolvedImage> of(ContainerSpec container) {
    return Optional.of(container.getResolvedImage())
        .filter(resolved -> container.hasResolvedImage() && resolved.getReference().equals(container.getImage()));
  }

  public static Optional<ResolvedImage> of(ServiceSpec spec) {
    return of(spec.getTask().getContainer());
  }

  /** The image's id, if the tag was resolved to an image of a node. */
  public static Optional<String> id(ContainerSpec container) {
    return of(container).map(ResolvedImage::getId).filter(id -> !id.isEmpty());
  }

  /** The name by which to pull the image: with the digest, if the tag was resolved at a registry. */
  public static String pullReference(ContainerSpec container) {
    String image = container.getImage();
    boolean hasTag = image.lastIndexOf(':') > image.lastIndexOf('/');
    return of(container).map(ResolvedImage::getDigest).filter(digest -> !digest.isEmpty())
        .map(digest -> (hasTag ? image : image + ":latest") + "@" + digest).orElse(image);
  }

  /** The most exact name that is known for the image. */
  public static String exactReference(ContainerSpec container) {
    return id(container).orElseGet(() -> pullReference(container));
  }

  /** Replaces the spec's resolved image. One for another reference is dropped. */
  public static ServiceSpec with(ServiceSpec spec, Optional<ResolvedImage> resolved) {
    return resolved.filter(image -> image.getReference().equals(spec.getTask().getContainer().getImage())).map(image -> {
      ServiceSpec.Builder changed = spec.toBuilder();
      changed.getTaskBuilder().getContainerBuilder().setResolvedImage(image);
      return changed.build();
    }).orElseGet(() -> without(spec));
  }

  public static ServiceSpec without(ServiceSpec spec) {
    if (!isIn(spec)) {
      return spec;
    }
    ServiceSpec.Builder changed = spec.toBuilder();
    changed.getTaskBuilder().getContainerBuilder().clearResolvedImage();
    return changed.build();
  }

  private static boolean isIn(ServiceSpec spec) {
    return spec.getTask().getContainer().hasResolvedImage();
  }

  /** Clients read back the specs that they sent, and find the resolved image beside them. */
  public static Service forClients(Service stored) {
    if (!isIn(stored.getSpec()) && !isIn(stored.getPreviousSpec()) && !isIn(stored.getScheduledRuns().getRun())) {
      return stored;
    }
    Service.Builder shown = stored.toBuilder().setSpec(without(stored.getSpec()));
    of(stored.getSpec()).ifPresent(shown::setResolvedImage);
    if (stored.hasPreviousSpec()) {
      shown.setPreviousSpec(without(stored.getPreviousSpec()));
    }
    if (stored.getScheduledRuns().hasRun()) {
      shown.getScheduledRunsBuilder().setRun(without(stored.getScheduledRuns().getRun()));
    }
    return shown.build();
  }

  /** The spec as managers store it, also of a service that a client has read. */
  public static ServiceSpec storedSpec(Service service) {
    return service.hasResolvedImage() ? with(service.getSpec(), Optional.of(service.getResolvedImage())) : service.getSpec();
  }

  /** Nodes of any release, and stock Engines, pull the right image if its name has the digest. */
  public static Task forNodes(Task task) {
    if (!task.getSpec().getContainer().hasResolvedImage()) {
      return task;
    }
    Task.Builder sent = task.toBuilder();
    sent.getSpecBuilder().getContainerBuilder().setImage(pullReference(task.getSpec().getContainer()));
    return sent.build();
  }
}

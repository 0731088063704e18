package io.swarmd.store.image;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.files.Upload;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.ServiceOption;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An image that a spec needs, and that may be in no registry. Pure.
 *
 * @param isCurrent false if only a rollback needs it
 */
public record NeededImage(ServiceSpec spec, boolean isCurrent) {

  /** Nodes never fetch an image that the spec names by its id. */
  private static final Pattern ID = Pattern.compile("(sha256:)?[0-9a-f]{64}");

  /** The service's own image, and those of its uploaded directories. */
  public static Stream<NeededImage> all(ServiceSpec spec, boolean isCurrent) {
    Stream<NeededImage> uploads = Upload.in(spec.getTask().getContainer()).stream()
        .map(upload -> new NeededImage(spec.toBuilder().setTask(upload.asImageOf(spec.getTask())).build(), isCurrent));
    return Stream.concat(of(spec, isCurrent).stream(), uploads);
  }

  private static Optional<NeededImage> of(ServiceSpec spec, boolean isCurrent) {
    String name = spec.getTask().getContainer().getImage();
    boolean isPulled = ServiceOption.REGISTRY_ONLY.isOn(spec)
        || ResolvedImages.of(spec).filter(resolved -> !resolved.getDigest().isEmpty()).isPresent();
    return name.isEmpty() || isPulled || RouteProxy.is(spec.getAnnotations()) || ID.matcher(name).matches() ? Optional.empty()
        : Optional.of(new NeededImage(spec, isCurrent));
  }

  public String reference() {
    return ResolvedImages.exactReference(spec.getTask().getContainer());
  }

  public String name() {
    return spec.getTask().getContainer().getImage();
  }

  /** Whether the spec alone shows that it cannot be pulled. Of other images, only their nodes know that. */
  public boolean isBuilt() {
    return ResolvedImages.id(spec.getTask().getContainer()).isPresent() || Upload.isImage(name())
        || ServiceOption.BUILT_IMAGE.value(spec.getAnnotations()).filter(name()::equals).isPresent();
  }
}

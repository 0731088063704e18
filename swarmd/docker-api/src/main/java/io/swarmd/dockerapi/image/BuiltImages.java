package io.swarmd.dockerapi.image;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.service.ServiceOption;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Remembers recently resolved images that exist only on nodes. Services that use one get a label that keeps them off Docker
 * Engines, which would pull from a registry. Thread-safe.
 */
public final class BuiltImages {

  private static final int MAX_ENTRIES = 1000;
  private static final String LABEL = ServiceOption.BUILT_IMAGE.label();

  /** Keyed by digest; the oldest is evicted first. */
  private final SequencedSet<String> digests = new LinkedHashSet<>();

  synchronized void add(String digest) {
    digests.add(digest);
    if (digests.size() > MAX_ENTRIES) {
      digests.removeFirst();
    }
  }

  private synchronized boolean has(String digest) {
    return digests.contains(digest);
  }

  /** @param before the previous spec; empty for a new service */
  public ServiceSpec withBuiltLabel(ServiceSpec spec, ServiceSpec before) {
    String image = spec.getTask().getContainer().getImage();
    // Clients may replace all labels, and need not resolve an unchanged image again.
    boolean isBuilt = has(ImageName.of(image).digest())
        || ServiceOption.BUILT_IMAGE.value(before.getAnnotations()).filter(image::equals).isPresent();
    if (!isBuilt && !spec.getAnnotations().containsLabels(LABEL)) {
      return spec;
    }
    ServiceSpec.Builder marked = spec.toBuilder();
    if (isBuilt) {
      marked.getAnnotationsBuilder().putLabels(LABEL, image);
    } else if (!spec.getAnnotations().getLabelsOrThrow(LABEL).equals(image)) {
      marked.getAnnotationsBuilder().removeLabels(LABEL);
    }
    return marked.build();
  }
}

package io.swarmd.dockerapi.image;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.image.ImageFallback;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.service.ServiceOption;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Remembers recently resolved images that exist only on nodes. Services that use one get a label that keeps them off Docker
 * Engines, which would pull from a registry. Thread-safe.
 */
public final class BuiltImages {

  private static final int MAX_ENTRIES = 1000;
  private static final String LABEL = ServiceOption.BUILT_IMAGE.label();

  /** The error of the registry that each replaces, keyed by digest; the oldest is evicted first. */
  private final SequencedMap<String, Optional<String>> digests = new LinkedHashMap<>();

  synchronized void add(String digest, Optional<String> registryError) {
    digests.put(digest, registryError);
    if (digests.size() > MAX_ENTRIES) {
      digests.pollFirstEntry();
    }
  }

  private synchronized boolean has(String digest) {
    return digests.containsKey(digest);
  }

  /** docker prints no warning of a digest lookup, so the create or update that follows it has one. */
  public synchronized Optional<String> fallbackWarning(ServiceSpec spec) {
    return digests.getOrDefault(ImageName.of(spec.getTask().getContainer().getImage()).digest(), Optional.empty())
        .map(error -> ImageFallback.toBuild(spec, error));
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

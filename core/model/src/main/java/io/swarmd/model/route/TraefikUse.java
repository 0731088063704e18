package io.swarmd.model.route;

import io.swarmd.api.ServiceSpec;
import java.util.Map;

/** Finds services that were written for Traefik. Pure. */
public final class TraefikUse {

  private static final String PREFIX = "traefik.";

  private TraefikUse() {}

  /** Whether the service or its containers have a label for Traefik. */
  public static boolean hasLabels(ServiceSpec spec) {
    return hasLabels(spec.getAnnotations().getLabelsMap()) || hasLabels(spec.getTask().getContainer().getLabelsMap());
  }

  private static boolean hasLabels(Map<String, String> labels) {
    return !labels.isEmpty() && labels.keySet().stream().anyMatch(name -> name.startsWith(PREFIX));
  }
}

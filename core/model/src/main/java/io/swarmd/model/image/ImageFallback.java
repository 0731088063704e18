package io.swarmd.model.image;

import io.swarmd.api.ServiceSpec;

/** Warnings that a service gets another image than its tag suggests (docs/reference/dispatch/images.md, 13.8). Pure. */
public final class ImageFallback {

  private ImageFallback() {}

  public static String toBuild(ServiceSpec spec, String registryError) {
    return service(spec) + " uses a node's own image " + tag(spec) + ", as the registry lookup failed: "
        + registryError.replaceAll("[\\s\\p{Cc}]+", " ").strip();
  }

  public static String toPulledCopy(ServiceSpec spec, String registryError) {
    return service(spec) + " may use a node's outdated copy of " + tag(spec) + ", as the registry lookup failed: "
        + registryError;
  }

  private static String service(ServiceSpec spec) {
    return "service " + spec.getAnnotations().getName();
  }

  private static String tag(ServiceSpec spec) {
    return spec.getTask().getContainer().getImage().replaceFirst("@.*", "");
  }
}

package io.swarmd.model.label;

import io.swarmd.api.ServiceSpec;
import java.util.Map;
import java.util.TreeMap;

/**
 * Control labels, which set how managers run a service, not what it is. Changing only these creates no version and keeps the
 * previous spec, and a rollback leaves them unchanged. Otherwise a rollback after a promotion would only revert the label. Pure.
 */
public final class UnversionedLabels {

  private UnversionedLabels() {}

  public static boolean isUnversioned(String label) {
    return label.startsWith(Label.PREFIX) && KnownLabels.ofServices(label).filter(known -> !known.isVersioned()).isPresent();
  }

  /** Returns the spec with the unversioned labels of another one in place of its own. */
  public static ServiceSpec copyFrom(ServiceSpec other, ServiceSpec spec) {
    Map<String, String> wanted = of(other);
    Map<String, String> own = of(spec);
    if (wanted.equals(own)) {
      return spec;
    }
    ServiceSpec.Builder changed = spec.toBuilder();
    own.keySet().forEach(changed.getAnnotationsBuilder()::removeLabels);
    changed.getAnnotationsBuilder().putAllLabels(wanted);
    return changed.build();
  }

  public static ServiceSpec without(ServiceSpec spec) {
    return copyFrom(ServiceSpec.getDefaultInstance(), spec);
  }

  private static Map<String, String> of(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>();
    spec.getAnnotations().getLabelsMap().forEach((name, value) -> {
      if (isUnversioned(name)) {
        labels.put(name, value);
      }
    });
    return labels;
  }
}

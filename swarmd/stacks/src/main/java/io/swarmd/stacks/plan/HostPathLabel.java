package io.swarmd.stacks.plan;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.ContainerSetting.MountChoice;
import java.util.HashMap;
import java.util.Map;

/** A client asks for a directory to be created only while it is missing, so the same file gives another label later. Pure. */
final class HostPathLabel {

  private HostPathLabel() {}

  /** Whether the specs are equal, apart from directories that the newer one no longer asks to create. */
  static boolean onlyLosesDirectories(ServiceSpec old, ServiceSpec next) {
    Map<String, String> before = choices(old);
    Map<String, String> dropped = new HashMap<>(before);
    dropped.keySet().removeAll(choices(next).keySet());
    boolean dropsOnlyDirectories = before.entrySet().containsAll(choices(next).entrySet())
        && dropped.entrySet().stream().allMatch(choice -> choice.getKey().startsWith("/") && choice.getValue().equals("true"));
    return dropsOnlyDirectories && withoutLabel(old).equals(withoutLabel(next));
  }

  private static Map<String, String> choices(ServiceSpec spec) {
    return ContainerSetting.CREATE_HOST_PATH.in(spec.getAnnotations()).map(MountChoice::byTarget).orElse(Map.of());
  }

  private static ServiceSpec withoutLabel(ServiceSpec spec) {
    ServiceSpec.Builder without = spec.toBuilder();
    without.getAnnotationsBuilder().removeLabels(ContainerSetting.CREATE_HOST_PATH.label());
    return without.build();
  }
}

package io.swarmd.model.data.plan;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Says for a deploy's plan why writable mounts get no home. Pure. */
final class UnpinnedMounts {

  private UnpinnedMounts() {}

  /**
   * Returns a line for each such source.
   *
   * @param reasons by name, where the spec does not show the reason
   */
  static List<String> of(List<ServiceSpec> services, Set<String> pinned, Map<String, String> reasons) {
    return services.stream().flatMap(spec -> VolumeWriter.of(spec).stream())
        .flatMap(writer -> VolumeNames.mounted(writer.mount(), writer.spec()).stream()
            .filter(name -> !pinned.contains(name) || !VolumeNames.followsHome(writer.mount(), writer.spec()))
            .map(name -> (writer.isVolume() ? "volume " : "") + VolumeNames.source(name) + ": "
                + inSpec(writer).orElse(reasons.getOrDefault(name, "each node has its own"))))
        .distinct().toList();
  }

  private static Optional<String> inSpec(VolumeWriter writer) {
    if (!writer.isVolume() && HostPaths.isSystem(writer.mount().getSource())) {
      return Optional.of("it is a system path");
    }
    if (!writer.isLocal()) {
      return Optional.of("a file server or volume driver stores it");
    }
    if (VolumeNames.hasOptedOut(writer.mount(), writer.spec())) {
      return Optional.of("a label of " + writer.serviceName() + " opts out");
    }
    return Optional.of(writer.serviceName() + " has one on each node")
        .filter(_ -> !VolumeNames.followsHome(writer.mount(), writer.spec()));
  }
}

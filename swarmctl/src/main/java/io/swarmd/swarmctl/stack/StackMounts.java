package io.swarmd.swarmctl.stack;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PlannedMounts;
import io.swarmd.model.mount.ServiceMounts;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.volume.LocalVolumes;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Asks a manager for the generated mounts of a stack, and prints its warnings. */
final class StackMounts {

  private final Invocation in;
  private final Map<String, ServiceSpec> wanted;
  private final Map<String, ServiceSpec> inFiles;
  private final OlderManagerMounts fallback;
  private final Set<String> warned = new HashSet<>();
  private boolean hasUnknownImages;

  /** @param wanted the specs by name. They are changed here, so this must be the map that is deployed. */
  StackMounts(Invocation in, Map<String, ServiceSpec> wanted, OlderManagerMounts fallback) {
    this.in = in;
    this.wanted = wanted;
    this.inFiles = Map.copyOf(wanted);
    this.fallback = fallback;
  }

  /** Plans the mounts that do not depend on images, which may not be built yet. */
  PlanMountsResponse planKnown() {
    return plan(true);
  }

  /** Also adds the volumes of the images. Returns whether any mount changed. */
  boolean addAll() {
    Map<String, ServiceSpec> before = Map.copyOf(wanted);
    PlanMountsResponse plan = plan(false);
    apply(plan);
    warn(plan.getWarningsList());
    hasUnknownImages = plan.getHasUnknownImages();
    return !before.equals(wanted);
  }

  /** Warns of the volumes of images that tasks have pulled meanwhile. */
  void checkPulledImages() {
    if (hasUnknownImages) {
      warn(plan(false).getWarningsList());
    }
  }

  Set<String> printedWarnings() {
    return Set.copyOf(warned);
  }

  private void warn(List<String> warnings) {
    in.warn(warnings.stream().filter(warned::add).toList());
  }

  void apply(PlanMountsResponse plan) {
    Iterator<PlannedMounts> planned = plan.getServicesList().iterator();
    wanted.replaceAll((_, spec) -> new ServiceMounts(spec).with(planned.next().getMountsList()));
  }

  private PlanMountsResponse plan(boolean skipImages) {
    PlanMountsRequest.Builder request = PlanMountsRequest.newBuilder().setSkipImages(skipImages);
    wanted.forEach((name, spec) -> request.addServices(new ServiceMounts(spec).with(new ServiceMounts(inFiles.get(name)).all())));
    return LocalVolumes.plan(() -> in.stackMounts().planMounts(request.build()), () -> fallback.plan(request.build()));
  }
}

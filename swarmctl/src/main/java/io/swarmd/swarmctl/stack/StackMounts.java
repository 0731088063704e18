package io.swarmd.swarmctl.stack;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PlannedMounts;
import io.swarmd.model.mount.ServiceMounts;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Pending;
import io.swarmd.swarmctl.volume.LocalVolumes;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Asks a manager for the generated mounts of a stack, and prints its warnings. */
final class StackMounts {

  private final Invocation in;
  private final Map<String, ServiceSpec> wanted;
  private final Map<String, ServiceSpec> inFiles;
  private final OlderManagerMounts fallback;
  private final Set<String> warned = new HashSet<>();
  private final Map<String, ServiceSpec> toPull = new TreeMap<>();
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
    return plan(request().setSkipImages(true));
  }

  /**
   * Also adds the volumes of the images, and has missing ones pulled for that. Returns whether any mount changed.
   *
   * @param withLogin adds the user's registry credentials to a spec
   */
  boolean addAll(UnaryOperator<ServiceSpec> withLogin) {
    Map<String, ServiceSpec> before = Map.copyOf(wanted);
    PlanMountsResponse plan = plan(request().setWillPull(!fallback.stored().keySet().containsAll(wanted.keySet())));
    Iterator<PlannedMounts> planned = plan.getServicesList().iterator();
    for (ServiceSpec spec : wanted.values()) {
      if (planned.next().getPullable()) {
        toPull.putIfAbsent(DeploySpecs.imageName(spec), spec);
      }
    }
    if (!toPull.isEmpty() && !in.on(StackCommands.DRY_RUN.name())) {
      toPull.keySet().forEach(image -> in.out().println("Pulling " + image));
      in.out().flush();
      warn(Pending.map(toPull.values().stream().map(withLogin).toList(), this::pull).stream().flatMap(Optional::stream).toList());
      plan = plan(request());
    }
    apply(plan);
    warn(plan.getWarningsList());
    hasUnknownImages = plan.getHasUnknownImages();
    return !before.equals(wanted);
  }

  /** Returns a warning if the pull fails. Each call waits for some seconds on the node. */
  private Optional<String> pull(ServiceSpec spec) {
    PlanMountsRequest request = PlanMountsRequest.newBuilder().setPull(true).addServices(spec).build();
    PlannedMounts progress;
    do {
      progress = in.stackMounts().planMounts(request).getServices(0);
    } while (progress.getPullable());
    return Optional.of(progress.getPullError()).filter(error -> !error.isEmpty())
        .map(error -> "cannot pull " + DeploySpecs.imageName(spec) + ": " + error);
  }

  /** The lines of a dry run. */
  List<String> plannedPulls() {
    return toPull.keySet().stream().map(image -> "Would pull " + image + ", and keep each VOLUME that it declares").toList();
  }

  /** Warns of the volumes of images that tasks have pulled meanwhile. */
  void checkPulledImages() {
    if (hasUnknownImages) {
      warn(plan(request()).getWarningsList());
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

  private PlanMountsRequest.Builder request() {
    PlanMountsRequest.Builder request = PlanMountsRequest.newBuilder();
    wanted.forEach((name, spec) -> request.addServices(new ServiceMounts(spec).with(new ServiceMounts(inFiles.get(name)).all())));
    return request;
  }

  private PlanMountsResponse plan(PlanMountsRequest.Builder request) {
    return LocalVolumes.plan(() -> in.stackMounts().planMounts(request.build()), () -> fallback.plan(request.build()));
  }
}

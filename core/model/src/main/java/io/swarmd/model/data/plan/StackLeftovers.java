package io.swarmd.model.data.plan;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.model.data.Renames;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.service.ServiceOption;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the services and volumes that a stack's files no longer contain.
 *
 * @param plan gets the errors and warnings
 */
record StackLeftovers(PlanHomesRequest request, Map<String, Service> stored, PlanHomesResponse.Builder plan) {

  /** A single service write cannot tell a rename from a second worker. The files can. */
  void checkServices() {
    List<VolumeWriter> orphans = request.getOrphansList().stream().filter(stored::containsKey)
        .map(name -> stored.get(name).getSpec()).filter(VolumeWriter::isActive)
        .flatMap(spec -> VolumeWriter.of(spec).stream()).toList();
    request.getServicesList().stream().filter(spec -> storedSpec(spec).isEmpty() && VolumeWriter.isActive(spec))
        .flatMap(spec -> VolumeWriter.of(spec).stream()).filter(this::isPinned)
        .forEach(writer -> orphans.stream().filter(old -> isRenamed(old, writer)).forEach(old -> plan.addErrors(
            old.serviceName() + " is no longer in the file but still writes to " + old.describe() + ", and "
                + writer.serviceName() + " would too: deploy with --prune, or set the service label "
                + ServiceOption.SHARED_VOLUMES.label() + "=true")));
  }

  private boolean isPinned(VolumeWriter writer) {
    List<String> names = VolumeNames.mounted(writer.mount(), writer.spec());
    return VolumeNames.followsHome(writer.mount(), writer.spec()) && (!Collections.disjoint(request.getNamesList(), names)
        || plan.getGroupsList().stream().anyMatch(group -> !Collections.disjoint(group.getNamesList(), names)));
  }

  private static boolean isRenamed(VolumeWriter old, VolumeWriter writer) {
    return !old.allowsSharing() && !writer.allowsSharing() && old.sharesFilesWith(writer)
        && old.mount().getTarget().equals(writer.mount().getTarget()) && Renames.mayBeRenamed(old.spec(), writer.spec());
  }

  /** A volume may have been renamed. Its tasks would then start without data. */
  void checkVolume(LocalVolume old) {
    String name = old.getName();
    boolean isOfStack = name.startsWith(request.getStack() + "_") || name.startsWith(request.getStack() + ":");
    if (!isOfStack || old.getNodeId().isEmpty() || request.getNamesList().contains(name)) {
      return;
    }
    String what = VolumeNames.describe(name) + " on " + old.getNodeName();
    if (old.getUsersList().stream().allMatch(user -> stored.containsKey(user.getServiceName()))
        && request.getServicesList().stream().noneMatch(spec -> VolumeNames.of(spec).contains(name))) {
      plan.addWarnings("the stack no longer mounts " + what + ", whose data stays there: " + Renames.reuseHint(name)
          + "; \"swarmctl volume forget " + name + "\" dismisses this warning");
    }
  }

  private Optional<ServiceSpec> storedSpec(ServiceSpec spec) {
    return Optional.ofNullable(stored.get(spec.getAnnotations().getName())).map(Service::getSpec);
  }
}

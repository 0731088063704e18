package io.swarmd.model.data.plan;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PlanMountsResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The mounts that a deploy gives one service. Pure.
 *
 * @param stored empty for a new service
 * @param homes as for {@link GeneratedMounts}
 */
public record MountPlan(ServiceSpec requested, Optional<ServiceSpec> stored, List<String> homes, DeclaredVolumes image) {

  /** @param isPullable whether the caller will have the service's image pulled */
  public static PlanMountsResponse response(List<MountPlan> services, Predicate<MountPlan> isPullable) {
    PlanMountsResponse.Builder response = PlanMountsResponse.newBuilder();
    for (MountPlan plan : services) {
      GeneratedMounts mounts = new GeneratedMounts(plan.requested, plan.stored, plan.homes);
      ServiceSpec completed = mounts.generated(plan.image);
      response.addServicesBuilder().addAllMounts(new ServiceMounts(completed).all()).setPullable(isPullable.test(plan));
      response.addAllWarnings(new MountWarnings(plan.requested, completed).ofDeploy(plan.image, plan.stored.isEmpty()));
    }
    List<String> unknown = services.stream().filter(MountPlan::lacksImage).filter(isPullable.negate())
        .map(MountPlan::imageName).distinct().toList();
    if (!unknown.isEmpty()) {
      response.setHasUnknownImages(true).addWarnings(MountWarnings.ofUnknownImages(unknown));
    }
    return response.build();
  }

  /** Why the deploy must stop: a mount that is not generated now can only be added at the cost of the data. */
  public Optional<String> rejection() {
    if (!lacksImage() || image.silentNodes().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of("cannot read the VOLUME paths of " + imageName() + " for " + requested.getAnnotations().getName() + ": "
        + String.join(", ", image.silentNodes()) + " may have the image, but did not respond. Try again, pull the image on "
        + "another node, or pause that node");
  }

  public boolean lacksImage() {
    return stored.isEmpty() && new ServiceMounts(requested).hasLastingSlots() && image.isMissing();
  }

  private String imageName() {
    return requested.getTask().getContainer().getImage().replaceFirst("@.*", "");
  }
}

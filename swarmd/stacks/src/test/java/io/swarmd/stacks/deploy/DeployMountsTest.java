package io.swarmd.stacks.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PlannedMounts;
import io.swarmd.model.stack.DeploySpecs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeployMountsTest {

  private final List<ServiceSpec> services = List.of(service("denied"), service("slow"));
  private final List<String> polled = new ArrayList<>();
  private boolean hasSlowArrived;

  private static ServiceSpec service(String image) {
    return ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().putLabels(DeploySpecs.IMAGE_LABEL, image)).build();
  }

  private PlanMountsResponse plan(PlanMountsRequest request) {
    PlanMountsResponse.Builder response = PlanMountsResponse.newBuilder();
    for (ServiceSpec spec : request.getServicesList()) {
      String image = DeploySpecs.imageName(spec);
      PlannedMounts.Builder planned = response.addServicesBuilder().setPullable(request.getWillPull());
      if (request.getPull()) {
        polled.add(image);
        planned.setPullable(image.equals("slow") && !hasSlowArrived).setPullError(image.equals("denied") ? "no access" : "");
      }
    }
    return response.build();
  }

  @Test
  void failedPullIsNotRepeatedWhileAnotherContinues() {
    DeployMounts first = DeployMounts.plan(DeployStackRequest.getDefaultInstance(), services, this::plan);
    assertThat(first.isPulling()).isTrue();
    assertThat(first.warnings()).containsExactly("cannot pull denied: no access");

    hasSlowArrived = true;
    DeployStackRequest repeated = DeployStackRequest.newBuilder().addAllFailedPulls(first.failedPulls()).build();

    assertThat(DeployMounts.plan(repeated, services, this::plan).isPulling()).isFalse();
    assertThat(polled).containsExactly("denied", "slow", "slow");
  }

  @Test
  void dryRunPullsNothing() {
    DeployStackRequest.Builder request = DeployStackRequest.newBuilder();
    request.getApplyBuilder().getOptionsBuilder().setDryRun(true);

    assertThat(DeployMounts.plan(request.build(), services, this::plan).pulledImages()).containsExactly("denied", "slow");
    assertThat(polled).isEmpty();
  }
}

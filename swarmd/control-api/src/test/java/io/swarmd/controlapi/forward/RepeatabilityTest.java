package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.VolumeHomesGrpc;
import org.junit.jupiter.api.Test;

class RepeatabilityTest {

  private static Repeatability of(MethodDescriptor<?, ?> method) {
    return Repeatability.of(method, "");
  }

  @Test
  void followsTheDeclarationOfTheMethod() {
    assertThat(of(ControlGrpc.getGetNodeMethod())).isEqualTo(Repeatability.IDEMPOTENT);
    assertThat(of(VolumeHomesGrpc.getDrainNodesMethod())).isEqualTo(Repeatability.IDEMPOTENT);
    assertThat(of(ControlGrpc.getUpdateServiceMethod())).isEqualTo(Repeatability.CONDITIONAL);
    assertThat(of(VolumeHomesGrpc.getRemoveLocalVolumeMethod())).isEqualTo(Repeatability.EXTERNAL);
    assertThat(of(ControlGrpc.getRemoveNetworkMethod())).as("a later network may have its name").isEqualTo(Repeatability.ONCE);
  }

  @Test
  void writeWithTheNameOfAReadIsSentOnce() {
    assertThat(of(ControlGrpc.getCreateServiceMethod().toBuilder().setFullMethodName("swarmd.v1.Shop/CheckOut").build()))
        .isEqualTo(Repeatability.ONCE);
  }

  @Test
  void rollbackIsSentOnce() {
    UpdateServiceRequest rollback = UpdateServiceRequest.newBuilder().setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build();

    assertThat(Repeatability.of(ControlGrpc.getUpdateServiceMethod(), rollback)).isEqualTo(Repeatability.ONCE);
  }
}

package io.swarmd.faults.fault;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.faults.cluster.ManagerProcess;
import java.util.concurrent.TimeUnit;

/** Writes and removes large objects, to use up the space that the log has reserved. */
final class LargeObjects {

  private static final String CONTENT = "x".repeat(300_000);
  private static final int CALL_SECONDS = 5;

  private LargeObjects() {}

  /** Writes one large object, if the cluster accepts it. */
  static void write(ManagerProcess through) {
    ControlGrpc.ControlBlockingStub control =
        ControlGrpc.newBlockingStub(through.channel()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    try {
      String id = control.createService(CreateServiceRequest.newBuilder().setSpec(ServiceSpec.newBuilder()
          .setAnnotations(Annotations.newBuilder().setName("bulk-" + System.nanoTime()).putLabels("content", CONTENT))
          .setTask(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().setImage("hollow:1")))
          .setReplicated(ReplicatedService.newBuilder().setReplicas(0))).build()).getService().getId();
      control.removeService(RemoveServiceRequest.newBuilder().setServiceId(id).build());
    } catch (StatusRuntimeException betweenLeaders) {
      // The remaining objects are small compared with the free space.
      return;
    }
  }
}

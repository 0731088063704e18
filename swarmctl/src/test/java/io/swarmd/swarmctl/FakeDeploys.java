package io.swarmd.swarmctl;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Service;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployPreparationGrpc;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PrepareDeployRequest;
import io.swarmd.api.v1.PrepareDeployResponse;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackMountsGrpc;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.model.stack.DeployRequests;
import java.util.List;

/** The services that a deploy calls besides Control. The first deploy of a service succeeds, and later ones change nothing. */
final class FakeDeploys {

  private final FakeControl control;
  private volatile StackRevision newest = StackRevision.getDefaultInstance();

  private FakeDeploys(FakeControl control) {
    this.control = control;
  }

  static List<BindableService> services(FakeControl control) {
    FakeDeploys deploys = new FakeDeploys(control);
    return List.of(deploys.new Preparation(), deploys.new Access(), deploys.new Mounts(), deploys.new Stacks());
  }

  private final class Preparation extends DeployPreparationGrpc.DeployPreparationImplBase {

    @Override
    public void prepareDeploy(PrepareDeployRequest request, StreamObserver<PrepareDeployResponse> client) {
      String identify = ManagerNodeGrpc.getIdentifyMethod().getFullMethodName();
      control.answer(client, PrepareDeployResponse.newBuilder().putResponses(
          DeployRequests.key(identify, IdentifyRequest.getDefaultInstance()), ByteString.EMPTY).build());
    }
  }

  private final class Access extends AccessGrpc.AccessImplBase {

    @Override
    public void getRights(GetRightsRequest request, StreamObserver<GetRightsResponse> client) {
      control.answer(client, GetRightsResponse.newBuilder().setAdmin(true).build());
    }

    @Override
    public void testDeployment(TestDeploymentRequest request, StreamObserver<TestDeploymentResponse> client) {
      control.answer(client, TestDeploymentResponse.newBuilder().addObjects(TestedObject.getDefaultInstance()).build());
    }
  }

  private final class Mounts extends StackMountsGrpc.StackMountsImplBase {

    @Override
    public void planMounts(PlanMountsRequest request, StreamObserver<PlanMountsResponse> client) {
      PlanMountsResponse.Builder plan = PlanMountsResponse.newBuilder();
      request.getServicesList().forEach(spec ->
          plan.addServicesBuilder().addAllMounts(spec.getTask().getContainer().getMountsList()));
      control.answer(client, plan.build());
    }
  }

  private final class Stacks extends StacksGrpc.StacksImplBase {

    @Override
    public void applyStack(ApplyStackRequest request, StreamObserver<ApplyStackResponse> client) {
      Service.Builder service = Service.newBuilder().setId("created-id").setSpec(request.getServices(0).getSpec());
      service.getEndpointBuilder().addVirtualIpsBuilder().setAddr("10.0.0.3/24");
      String name = service.getSpec().getAnnotations().getName();
      StackRevision.Builder revision = StackRevision.newBuilder().setState(StackRevision.State.SUCCEEDED);
      DeployStep.Builder step = revision.addStepsBuilder().setName(name).setServiceId(service.getId());
      if (control.services.stream().noneMatch(stored -> stored.getSpec().getAnnotations().getName().equals(name))) {
        control.services.add(service.build());
        step.setAction(DeployStep.Action.CREATE).setProgress(DeployStep.Progress.DONE).getBaselineBuilder().addPorts(80);
        revision.setNumber(1);
      }
      newest = revision.build();
      control.answer(client, ApplyStackResponse.newBuilder().setRevision(newest).setAt(Timestamps.now()).build());
    }

    @Override
    public void getStackHistory(GetStackHistoryRequest request, StreamObserver<StackHistory> client) {
      control.answer(client, StackHistory.newBuilder().addRevisions(newest).build());
    }
  }
}

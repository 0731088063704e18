package io.swarmd.swarmctl;

import com.google.protobuf.util.Timestamps;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Service;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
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
    return List.of(deploys.new Access(), deploys.new Stacks());
  }

  private final class Access extends AccessGrpc.AccessImplBase {

    @Override
    public void getRights(GetRightsRequest request, StreamObserver<GetRightsResponse> client) {
      control.answer(client, GetRightsResponse.newBuilder().setAdmin(true).build());
    }
  }

  private final class Stacks extends StacksGrpc.StacksImplBase {

    @Override
    public void deployStack(DeployStackRequest request, StreamObserver<DeployStackResponse> client) {
      Service.Builder service = Service.newBuilder().setId("created-id").setSpec(request.getApply().getServices(0).getSpec());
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
      DeployStackResponse.Builder response = DeployStackResponse.newBuilder();
      response.addObjectsBuilder().setKind("network").setName(request.getNetworks(0).getAnnotations().getName());
      response.getAppliedBuilder().setRevision(newest).setAt(Timestamps.now()).setUnchanged(newest.getNumber() == 0);
      control.answer(client, response.build());
    }

    @Override
    public void getStackHistory(GetStackHistoryRequest request, StreamObserver<StackHistory> client) {
      control.answer(client, StackHistory.newBuilder().addRevisions(newest).build());
    }
  }
}

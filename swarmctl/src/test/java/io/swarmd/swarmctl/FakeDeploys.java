package io.swarmd.swarmctl;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.UploadImageRequest;
import io.swarmd.api.v1.UploadImageResponse;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.DeploySpecs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The services that a deploy calls besides Control. A deploy stores its services and configs in the {@link FakeControl}. */
final class FakeDeploys {

  /** Contains the node's id, as a manager's certificate does. */
  private static final String CERTIFICATE = "src/test/resources/stack/manager.pem";
  private static final String NODE_ID = "fake-manager";

  final GetRightsResponse.Builder rights = GetRightsResponse.newBuilder().setAdmin(true);
  /** Stands for the managers' checks: it may reject the deploy in the response, and returns the specs to store. */
  BiFunction<DeployStackRequest, DeployStackResponse.Builder, List<ServiceSpec>> rules =
      (request, _) -> DeployRequests.specs(request);
  BooleanSupplier isOnThisMachine = () -> true;
  /** That of each new revision. */
  StackRevision.State state = StackRevision.State.SUCCEEDED;

  private final FakeControl control;
  private volatile StackRevision newest = StackRevision.getDefaultInstance();

  FakeDeploys(FakeControl control) {
    this.control = control;
  }

  List<BindableService> services() {
    return List.of(new Access(), new ManagerNode(), new Stacks());
  }

  /** The last deploy that was stored. */
  DeployStackRequest last() {
    return (DeployStackRequest) control.changes.getLast();
  }

  /** Its specs by name, as the client has sent them. */
  Map<String, ServiceSpec> specs() {
    return DeployRequests.specs(last()).stream().collect(Collectors.toMap(spec -> spec.getAnnotations().getName(), spec -> spec));
  }

  private DeployStackResponse deploy(DeployStackRequest request) {
    DeployStackResponse.Builder response = DeployStackResponse.newBuilder();
    List<ServiceSpec> specs = rules.apply(request, response);
    if (response.getOutcome() == Outcome.REJECTED || request.getSkipImages() || request.getApply().getOptions().getDryRun()) {
      return response.build();
    }
    control.changes.add(request);
    request.getNetworksList().forEach(spec -> addCreated(response, "network", spec.getAnnotations()));
    request.getSecretsList().forEach(spec -> addCreated(response, "secret", spec.getAnnotations()));
    request.getConfigsList().forEach(spec -> {
      Optional<ByteString> stored = control.configs.stream().map(Config::getSpec)
          .filter(old -> old.getAnnotations().equals(spec.getAnnotations())).map(old -> old.getData()).findFirst();
      TestedObject.Builder object = addCreated(response, "config", spec.getAnnotations());
      stored.ifPresentOrElse(data -> object.setAction(TestedObject.Action.KEEP).setSameData(data.equals(spec.getData())),
          () -> control.configs.add(Config.newBuilder().setSpec(spec).build()));
    });
    request.getVolumesList().forEach(spec -> addCreated(response, "volume", spec.getAnnotations()));

    List<DeployStep> steps = specs.stream().map(this::store).toList();
    boolean isUnchanged = steps.stream().allMatch(step -> step.getAction() == DeployStep.Action.KEEP);
    newest = StackRevision.newBuilder().setNumber(isUnchanged ? 0 : 1).setState(state).addAllSteps(steps).build();
    response.getAppliedBuilder().setRevision(newest).setAt(Timestamps.now()).setUnchanged(isUnchanged);
    return response.build();
  }

  private static TestedObject.Builder addCreated(DeployStackResponse.Builder response, String kind, Annotations object) {
    return response.addObjectsBuilder().setKind(kind).setName(object.getName()).setAction(TestedObject.Action.CREATE);
  }

  /** A new service has its name as its id. */
  private DeployStep store(ServiceSpec spec) {
    String name = spec.getAnnotations().getName();
    Optional<Service> old =
        control.services.stream().filter(stored -> stored.getSpec().getAnnotations().getName().equals(name)).findFirst();
    Service.Builder service = old.map(Service::toBuilder).orElseGet(() -> Service.newBuilder().setId(name));
    service.setSpec(DeploySpecs.kept(spec, service.getSpec()));
    DeployStep.Builder step = DeployStep.newBuilder().setName(name).setServiceId(service.getId())
        .setProgress(state == StackRevision.State.SUCCEEDED ? DeployStep.Progress.DONE : DeployStep.Progress.WRITTEN);
    if (old.isEmpty()) {
      service.getEndpointBuilder().addVirtualIpsBuilder().setAddr("10.0.0.3/24");
      control.services.add(service.build());
      step.getBaselineBuilder().addPorts(80);
      return step.setAction(DeployStep.Action.CREATE).build();
    }
    control.services.set(control.services.indexOf(old.get()), service.build());
    return step.setAction(old.get().equals(service.build()) ? DeployStep.Action.KEEP : DeployStep.Action.UPDATE).build();
  }

  private final class Access extends AccessGrpc.AccessImplBase {

    @Override
    public void getRights(GetRightsRequest request, StreamObserver<GetRightsResponse> client) {
      control.answer(client, rights.build());
    }
  }

  private final class ManagerNode extends ManagerNodeGrpc.ManagerNodeImplBase {

    @Override
    public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> client) {
      control.answer(client, IdentifyResponse.newBuilder().setNodeId(isOnThisMachine.getAsBoolean() ? NODE_ID : "another")
          .setCertificatePath(Path.of(CERTIFICATE).toAbsolutePath().toString()).build());
    }

    /** It has every image already. */
    @Override
    public StreamObserver<UploadImageRequest> uploadImage(StreamObserver<UploadImageResponse> client) {
      client.onCompleted();
      return new NoopStreamObserver<>();
    }
  }

  private static final class NoopStreamObserver<T> implements StreamObserver<T> {

    @Override
    public void onNext(T message) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  private final class Stacks extends StacksGrpc.StacksImplBase {

    @Override
    public void deployStack(DeployStackRequest request, StreamObserver<DeployStackResponse> client) {
      control.answer(client, deploy(request));
    }

    @Override
    public void getStackHistory(GetStackHistoryRequest request, StreamObserver<StackHistory> client) {
      StackHistory.Builder history = StackHistory.newBuilder();
      control.answer(client, (newest.getNumber() == 0 ? history : history.addRevisions(newest)).build());
    }
  }
}

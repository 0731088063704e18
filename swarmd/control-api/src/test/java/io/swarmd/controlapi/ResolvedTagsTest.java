package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.BoolValue;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.ResolvedImage;
import io.swarmd.identity.Caller;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ResolvedTagsTest {

  /** The id that every tag resolves to; empty if unknown. */
  private String tagged = "sha256:one";
  private Optional<ImageLookup.Missing> missing = Optional.empty();
  private CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);
  private String askedManager = "";
  private Optional<String> warning = Optional.empty();

  private final ControlFixture control = new ControlFixture(new ImageLookup() {
    @Override
    public CompletableFuture<Resolution> resolve(ServiceSpec spec, String managerId, boolean isNew) {
      askedManager = managerId;
      return answered.thenApply(_ -> Optional.of(tagged).filter(id -> !id.isEmpty())
          .map(id -> ResolvedImage.newBuilder().setReference(spec.getTask().getContainer().getImage()).setId(id).build()))
          .thenApply(image -> new Resolution(image, Optional.empty(), warning));
    }

    @Override
    public CompletableFuture<Optional<Missing>> findMissing(ServiceSpec spec, String managerId) {
      return CompletableFuture.completedFuture(missing);
    }
  });
  private String serviceId = control.create(ControlFixture.spec("web")).getId();

  @AfterEach
  void close() {
    control.close();
  }

  private Service read() {
    return control.call(stub -> stub.getService(GetServiceRequest.newBuilder().setServiceId(serviceId).build())).getService();
  }

  private UpdateServiceRequest.Builder request() {
    Service seen = read();
    return UpdateServiceRequest.newBuilder().setServiceId(serviceId).setServiceVersion(seen.getMeta().getVersion())
        .setSpec(seen.getSpec());
  }

  /** Returns the resolved image id afterwards. */
  private String send(UpdateServiceRequest.Builder request) {
    control.call(stub -> stub.updateService(request.build()));
    return read().getResolvedImage().getId();
  }

  private String update(Consumer<ServiceSpec.Builder> change) {
    UpdateServiceRequest.Builder request = request();
    change.accept(request.getSpecBuilder());
    return send(request);
  }

  @Test
  void clientsReadBackTheirSpecAndCannotSetResolvedImage() {
    ServiceSpec sent = ControlFixture.spec("web").build();
    assertThat(update(spec -> spec.getTaskBuilder().getContainerBuilder().getResolvedImageBuilder()
        .setReference("busybox:latest").setId("sha256:other"))).isEqualTo("sha256:one");
    assertThat(List.of(read().getSpec(), read().getPreviousSpec())).containsOnly(sent);
    assertThat(control.call(stub -> stub.listServices(ListServicesRequest.getDefaultInstance())).getServicesList())
        .containsExactly(read());
  }

  @Test
  void aFallbackIsReportedToTheClient() {
    warning = Optional.of("another image");
    CreateServiceRequest create = CreateServiceRequest.newBuilder().setSpec(ControlFixture.spec("new")).build();
    assertThat(control.call(stub -> stub.createService(create)).getAdvice().getWarningsList()).contains("another image");
    for (String id : List.of("sha256:one", "sha256:two", "")) {
      tagged = id;
      UpdateServiceRequest update = request().build();
      assertThat(control.call(stub -> stub.updateService(update)).getAdvice().getWarningsList()).contains("another image");
    }
  }

  @Test
  void changesThatKeepTasksKeepTheImage() {
    tagged = "sha256:two";
    assertThat(List.of(update(spec -> spec.getReplicatedBuilder().setReplicas(3)),
        update(spec -> spec.getAnnotationsBuilder().putLabels("a", "b")),
        update(spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.role==worker")),
        send(request().setResolveImage(BoolValue.of(false))))).containsOnly("sha256:one");
    tagged = "";
    assertThat(send(request())).as("the answer is unknown").isEqualTo("sha256:one");
  }

  @Test
  void deploysResolveAgainAndRollbacksDoNot() {
    tagged = "sha256:two";
    assertThat(send(request())).isEqualTo("sha256:two");
    tagged = "sha256:three";
    assertThat(update(spec -> spec.getTaskBuilder().setForceUpdate(1))).isEqualTo("sha256:three");
    assertThat(send(request().setRollback(UpdateServiceRequest.Rollback.PREVIOUS))).isEqualTo("sha256:two");
    assertThat(send(request().setRollbackTo(1))).isEqualTo("sha256:one");
  }

  @Test
  void queriesTheFollowerThatWasCalled() {
    control.caller = new Caller("m2", Set.of(Caller.MANAGER), "cluster", "192.0.2.2:1", Optional.empty());
    send(request());
    assertThat(askedManager).isEqualTo("m2");
    control.caller = new Caller("m2", Set.of(Caller.MANAGER), "cluster", "192.0.2.2:1", Optional.of("m3"));
    send(request());
    assertThat(askedManager).isEqualTo("m3");
  }

  @Test
  void aStatusWrittenDuringTheLookupIsNoConflictButAnotherUpdateIs() {
    answered = new CompletableFuture<>();
    UpdateServiceRequest request = request().build();
    var first = control.begin(stub -> stub.updateService(request));
    var second = control.begin(stub -> stub.updateService(request));
    control.store.commit(control.store.get(Table.SERVICE, serviceId).toBuilder()
        .setUpdateStatus(UpdateStatus.newBuilder().setState(UpdateState.COMPLETED)).build());
    answered.complete(null);
    control.environment.runFor(Duration.ofSeconds(1));
    assertThat(List.of(first.state().name(), second.state().name())).containsExactlyInAnyOrder("SUCCESS", "FAILED");
  }

  @Test
  void aPortTakenDuringTheLookupIsRejected() {
    answered = new CompletableFuture<>();
    UpdateServiceRequest.Builder request = request().setResolveImage(BoolValue.of(true));
    request.getSpecBuilder().getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(80)
        .setPublishMode(PublishMode.HOST);
    var update = control.begin(stub -> stub.updateService(request.build()));
    control.environment.runDue();
    ServiceSpec.Builder other = ControlFixture.spec("other");
    other.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(80);
    control.store.commit(Service.newBuilder().setId("other").setSpec(other).build());
    answered.complete(null);
    control.environment.runFor(Duration.ofSeconds(1));
    assertThat(update.exceptionNow()).hasMessageContaining("port '80' is already in use");
  }

  private UpdateState updateToMissing(boolean isFinal, Consumer<ServiceSpec.Builder> settings) {
    Task.Builder task = Task.newBuilder().setId("task").setServiceId(serviceId).setDesiredState(TaskState.RUNNING)
        .setSpec(ControlFixture.spec("web").getTask());
    task.getStatusBuilder().setState(TaskState.RUNNING);
    control.store.commit(task.build());
    tagged = "";
    missing = Optional.of(new ImageLookup.Missing("why", isFinal));
    update(settings.andThen(spec -> spec.getTaskBuilder().getContainerBuilder().setImage("typo:1")));
    return read().getUpdateStatus().getState();
  }

  @Test
  void anUpdateToAMissingImageIsPausedUntilItExists() {
    assertThat(updateToMissing(false, _ -> { })).isEqualTo(UpdateState.PAUSED);
    update(spec -> spec.getReplicatedBuilder().setReplicas(3));
    assertThat(read().getUpdateStatus().getMessage())
        .isEqualTo("update paused due to a missing image: No such image: typo:1 (why)");
    tagged = "sha256:two";
    assertThat(send(request())).isEqualTo("sha256:two");
    assertThat(read().hasUpdateStatus()).isFalse();
  }

  @Test
  void theFailureActionRollsItBack() {
    assertThat(updateToMissing(true, spec -> spec.getUpdateBuilder().setFailureAction(FailureAction.ROLLBACK)))
        .isEqualTo(UpdateState.ROLLBACK_STARTED);
    assertThat(read().getResolvedImage().getId()).isEqualTo("sha256:one");
  }

  @Test
  void anUpdateThatToleratesFailuresStartsWhileTheRegistryIsDown() {
    assertThat(updateToMissing(false, spec -> spec.getUpdateBuilder().setMaxFailureRatio(0.25f))).isEqualTo(UpdateState.UNKNOWN);
    control.store.commit(control.store.get(Table.SERVICE, serviceId).toBuilder()
        .setUpdateStatus(UpdateStatus.newBuilder().setState(UpdateState.UPDATING)).build());
    assertThat(updateToMissing(true, _ -> { })).isEqualTo(UpdateState.PAUSED);
  }
}

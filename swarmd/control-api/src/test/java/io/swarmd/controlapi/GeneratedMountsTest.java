package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.BoolValue;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.api.v1.StackMountsGrpc;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.plan.DeclaredVolumes;
import io.swarmd.model.data.plan.ServiceMounts;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of docs/reference/orchestration/generated-mounts.md, for the requests of both clients. */
class GeneratedMountsTest {

  private static final String NAME = "shop_app";

  private DeclaredVolumes image = declaring();
  private final List<String> pulledOn = new ArrayList<>();
  private List<String> warnings = List.of();
  private final ControlFixture control = new ControlFixture(new ImageLookup() {
    @Override
    public CompletableFuture<PullProgress> pull(ServiceSpec spec, String nodeId) {
      pulledOn.add(nodeId);
      return CompletableFuture.completedFuture(PullProgress.newBuilder().setDone(pulledOn.size() > 1).build());
    }

    @Override
    public CompletableFuture<Resolution> resolve(ServiceSpec spec, String managerId, boolean isNew) {
      return NONE.resolve(spec, managerId, isNew);
    }

    @Override
    public CompletableFuture<Optional<Missing>> findMissing(ServiceSpec spec, String managerId) {
      return NONE.findMissing(spec, managerId);
    }

    @Override
    public CompletableFuture<DeclaredVolumes> findVolumes(ServiceSpec spec, String managerId) {
      return CompletableFuture.completedFuture(image);
    }

    @Override
    public CompletableFuture<DeclaredVolumes> findVolumesOn(ServiceSpec spec, List<String> nodeIds) {
      return CompletableFuture.completedFuture(image);
    }
  });

  @AfterEach
  void close() {
    control.close();
  }

  @Test
  void alternatingClientsStoreTheSameSpec() {
    image = declaring("/data/", "/files", "/tmp", "/var/log/db");
    ServiceSpec file = file(volume("", "/files"));
    ServiceSpec first = swarmctl(file);
    assertThat(mounts()).extracting(Mount::getSource).containsExactly(generated("/files"), generated("/data"));
    assertThat(docker(file)).isEqualTo(first);
    assertThat(warnings).isEmpty();
    assertThat(swarmctl(file)).isEqualTo(first);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data", "/var/lib/postgresql/data", "/home/app_1/.local/my-db/v1.2", "/_data"})
  void removedStackGetsItsVolumesBackWithoutItsImage(String path) {
    image = declaring(path);
    ServiceSpec file = file(volume("", "/files"));
    ServiceSpec first = swarmctl(file);
    image = DeclaredVolumes.NOT_QUERIED;
    remove();
    assertThat(docker(file)).isEqualTo(first);
    assertThat(warnings).singleElement().asString().contains("keeps its volume at " + path);
    remove();
    assertThat(swarmctl(file)).isEqualTo(first);
  }

  @Test
  void missingImageIsPulledOnRequestByANodeThatMayRunIt() {
    for (String name : List.of("a", "b")) {
      Node.Builder node = Node.newBuilder().setId(name);
      node.getDescriptionBuilder().setHostname(name).setCanManage(true).setRelease(Release.CURRENT.number()).getEngineBuilder()
          .putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker").putLabels(Sticky.COPIES_LABEL, "true");
      node.getStatusBuilder().setState(NodeStatus.State.READY);
      control.store.commit(node.build());
    }
    image = DeclaredVolumes.of(List.of(), List.of());
    PlanMountsRequest.Builder request = PlanMountsRequest.newBuilder().addServices(file()).setWillPull(true);
    Supplier<PlanMountsResponse> plan =
        () -> control.call(_ -> StackMountsGrpc.newFutureStub(control.channel).planMounts(request.build()));
    assertThat(plan.get().getWarningsList()).as("no registry is known to have it").hasSize(1);

    request.getServicesBuilder(0).getTaskBuilder().getContainerBuilder().setImage("db@sha256:" + "a".repeat(64));
    request.getServicesBuilder(0).getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==b");
    assertThat(plan.get().getWarningsList()).isEmpty();
    assertThat(pulledOn).isEmpty();

    request.setPull(true);
    assertThat(plan.get().getServices(0).getPullable()).isTrue();
    assertThat(plan.get().getServices(0).getPullable()).isFalse();
    assertThat(pulledOn).containsExactly("b", "b");
  }

  @Test
  void mountStaysUntilItIsRemovedOnPurpose() {
    image = declaring("/data");
    ServiceSpec first = swarmctl(file());
    image = declaring();
    assertThat(swarmctl(file())).as("the next image has no VOLUME").isEqualTo(first);
    assertThat(warnings).singleElement().asString().contains("--mount-rm /data shop_app");
    assertThat(send(update(file()))).as("a client that does not say what it means").isEqualTo(first);
    assertThat(warnings).singleElement().asString().contains("keeps its volume at /data");
    assertThat(send(update(file()).setKeepGeneratedMounts(BoolValue.of(false)))).isEqualTo(file());
    assertThat(docker(file())).isEqualTo(file());
    docker(file(volume("", "/data")));
    assertThat(mounts()).extracting(Mount::getSource).containsExactly(generated("/data"));
  }

  @Test
  void onlyAMountAtTheSamePathReplacesAVolume() {
    image = declaring("/data", "/cache");
    swarmctl(file(volume("shop_plugins", "/data/plugins"), volume("", "/cache/").setType(Mount.Type.TMPFS)));
    assertThat(mounts()).extracting(Mount::getTarget).containsExactly("/data/plugins", "/cache/", "/data");
  }

  @Test
  void backupLabelsFollowTheEnclosingMount() {
    image = declaring("/srv/data", "/srv2");
    String inner = generated("/srv/data").replace(VolumeNames.SLOT_TEMPLATE, "1");
    assertThat(BackupLabels.of(swarmctl(file(backedUp("stop"))))).containsOnlyKeys("shop_srv", inner);
    assertThat(BackupLabels.of(docker(file(backedUp("live")))).get(inner).getHow()).isEqualTo("live");
    assertThat(BackupLabels.of(docker(file(backedUp("pg_dumpall"))))).containsOnlyKeys("shop_srv");
  }

  @Test
  void existingServiceInheritsAtItsNextDeployAndNotWhenScaled() {
    ServiceSpec old = file(backedUp("stop"), volume(generated("/srv/data"), "/srv/data"));
    control.store.commit(Service.newBuilder().setId("old").setSpec(old).build());
    ServiceSpec.Builder scaled = old.toBuilder();
    scaled.getReplicatedBuilder().setReplicas(0);
    assertThat(send(update(scaled.build())).getTask()).isEqualTo(old.getTask());
    assertThat(warnings).singleElement().asString().contains("/srv/data, which is not backed up");
    assertThat(BackupLabels.of(docker(file(backedUp("stop"))))).hasSize(2);
  }

  @Test
  void serviceThatDockerCreatedGetsWarningsAndKeepsItsTasks() {
    image = declaring("/srv/data");
    ServiceSpec file = file(backedUp("stop"), volume("", "/files"));
    assertThat(docker(file)).isEqualTo(file);
    List<String> first = warnings;
    assertThat(String.join("\n", first))
        .contains("empty volume at /files:", "/srv/data (a VOLUME of its image), which is not part of shop_srv or its backups");
    assertThat(swarmctl(file)).isEqualTo(file);
    assertThat(first).containsAll(warnings);
    assertThat(warnings).hasSize(2);
  }

  @Test
  void silentNodeStopsOnlyAFirstDeploy() {
    DeclaredVolumes unknown = DeclaredVolumes.of(List.of(), List.of("w1"));
    image = unknown;
    assertThatThrownBy(() -> plan(file())).hasMessageContainingAll("FAILED_PRECONDITION", "w1 may have the image");
    image = declaring("/data");
    ServiceSpec first = swarmctl(file());
    image = unknown;
    assertThat(swarmctl(file())).isEqualTo(first);
  }

  @Test
  void imageThatNoNodeHasIsReported() {
    image = DeclaredVolumes.of(List.of(), List.of());
    swarmctl(file());
    assertThat(warnings).singleElement().asString().contains("the VOLUME paths of busybox:latest are unknown");
  }

  @Test
  void jobsGetNeitherMountsNorWarnings() {
    image = declaring("/data");
    PlanMountsResponse plan = plan(file().toBuilder().setReplicatedJob(ReplicatedJob.getDefaultInstance()).build());
    assertThat(plan.getServices(0).getMountsList()).isEmpty();
    assertThat(plan.getWarningsList()).isEmpty();
  }

  @Test
  void membersGetTheVolumesOfImagesThatTheyMayRun() {
    control.store.commit(Policy.EXTENSION, new Policy(AccessPolicy.newBuilder()
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice"))
        .addTeams(Team.newBuilder().setName("pay").addStacks("pay").addMembers("bob")).build()).toResource(Optional.empty()));
    control.user = User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).build();
    image = declaring("/data");
    ServiceSpec.Builder foreign = file().toBuilder();
    foreign.getTaskBuilder().getContainerBuilder().setImage("pay-api:1");
    assertThat(plan(foreign.build()).getServices(0).getMountsList()).isEmpty();
    swarmctl(file());
    remove();
    docker(file());
    assertThat(mounts()).extracting(Mount::getSource).containsExactly(generated("/data"));
  }

  private static DeclaredVolumes declaring(String... paths) {
    return DeclaredVolumes.of(List.of(ImageDescription.newBuilder().addAllVolumes(List.of(paths)).build()), List.of());
  }

  private static String generated(String path) {
    return SlotVolumes.template(NAME, path);
  }

  private static Mount.Builder volume(String source, String target) {
    return Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(source).setTarget(target);
  }

  private static Mount.Builder backedUp(String how) {
    return volume("shop_srv", "/srv").setVolumeOptions(
        Mount.VolumeOptions.newBuilder().putLabels(BackupLabels.SCHEDULE, "@daily").putLabels(BackupLabels.HOW, how));
  }

  private static ServiceSpec file(Mount.Builder... mounts) {
    ServiceSpec.Builder spec = ControlFixture.spec(NAME);
    spec.getAnnotationsBuilder().putLabels(Stack.LABEL, "shop");
    List.of(mounts).forEach(spec.getTaskBuilder().getContainerBuilder()::addMounts);
    return spec.build();
  }

  private PlanMountsResponse plan(ServiceSpec file) {
    return control.call(_ -> StackMountsGrpc.newFutureStub(control.channel)
        .planMounts(PlanMountsRequest.newBuilder().addServices(file).build()));
  }

  private ServiceSpec swarmctl(ServiceSpec file) {
    PlanMountsResponse plan = plan(file);
    ServiceSpec spec = new ServiceMounts(file).with(plan.getServices(0).getMountsList());
    control.createHomes(HomeGroup.newBuilder().addAllNames(VolumeNames.of(spec)));
    ServiceSpec written = stored().isEmpty() ? create(spec) : send(update(spec));
    warnings = plan.getWarningsList();
    return written;
  }

  private ServiceSpec docker(ServiceSpec file) {
    return stored().isEmpty() ? create(file) : send(update(file).setKeepGeneratedMounts(BoolValue.of(true)));
  }

  private ServiceSpec create(ServiceSpec spec) {
    warnings = control.call(stub -> stub.createService(
        CreateServiceRequest.newBuilder().setSpec(spec).setCheckCluster(true).build())).getAdvice().getWarningsList();
    return stored().orElseThrow().getSpec();
  }

  private UpdateServiceRequest.Builder update(ServiceSpec spec) {
    Service seen = stored().orElseThrow();
    return UpdateServiceRequest.newBuilder().setServiceId(seen.getId()).setServiceVersion(seen.getMeta().getVersion())
        .setSpec(spec).setCheckCluster(true);
  }

  private ServiceSpec send(UpdateServiceRequest.Builder request) {
    warnings = control.call(stub -> stub.updateService(request.build())).getAdvice().getWarningsList();
    return stored().orElseThrow().getSpec();
  }

  private void remove() {
    String id = stored().orElseThrow().getId();
    control.call(stub -> stub.removeService(RemoveServiceRequest.newBuilder().setServiceId(id).build()));
  }

  private Optional<Service> stored() {
    return control.store.view().byName(Table.SERVICE, NAME).stream().findFirst();
  }

  private List<Mount> mounts() {
    return new ServiceMounts(stored().orElseThrow().getSpec()).all();
  }
}

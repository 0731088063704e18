package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.Topology;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumeSpec;
import io.swarmd.store.Table;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The calls for cluster volumes (docs/reference/control/api.md, section 13). */
class VolumeCallsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static VolumeSpec.Builder spec(String name) {
    VolumeSpec.Builder spec = VolumeSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getDriverBuilder().setName("folders");
    spec.getAccessModeBuilder().getMountBuilder();
    return spec;
  }

  private static CreateVolumeRequest creation(VolumeSpec.Builder spec) {
    return CreateVolumeRequest.newBuilder().setSpec(spec).build();
  }

  private Volume create(VolumeSpec.Builder spec) {
    return control.call(stub -> stub.createVolume(creation(spec))).getVolume();
  }

  private void secret(String id, String name) {
    Secret.Builder secret = Secret.newBuilder().setId(id);
    secret.getSpecBuilder().getAnnotationsBuilder().setName(name);
    control.store.commit(secret.build());
  }

  @Test
  void volumeIsCreatedAndShown() {
    VolumeSpec.Builder spec = spec("data").setGroup("fast").setAvailability(VolumeSpec.VolumeAvailability.PAUSE);
    spec.getCapacityRangeBuilder().setRequiredBytes(10).setLimitBytes(10);
    spec.getAccessibilityRequirementsBuilder().addRequisite(Topology.newBuilder().putSegments("zone", "a"));

    Volume created = create(spec);

    assertThat(created.getSpec()).isEqualTo(spec.build());
    assertThat(created.getId()).hasSize(25);
    assertThat(control.call(stub -> stub.getVolume(GetVolumeRequest.newBuilder().setVolumeId(created.getId()).build()))
        .getVolume()).isEqualTo(created).isEqualTo(control.store.get(Table.VOLUME, created.getId()));
    for (String missing : List.of("", "data")) {
      control.refused(Code.NOT_FOUND, "volume " + missing + " not found",
          stub -> stub.getVolume(GetVolumeRequest.newBuilder().setVolumeId(missing).build()));
    }
  }

  private static Arguments fault(String text, Consumer<VolumeSpec.Builder> mistake) {
    return Arguments.of(text, mistake);
  }

  /** In the order in which they are checked: each mistake goes with those after it. */
  static Stream<Arguments> faults() {
    return Stream.of(
        fault("driver must be specified", s -> s.clearDriver().clearAnnotations()),
        fault("meta: name must be provided", s -> s.clearAnnotations().clearAccessMode()),
        fault("name must not begin with group:, which is reserved for volume groups in mounts",
            s -> s.getAnnotationsBuilder().setName("group:fast")),
        fault("AccessMode must not be nil", VolumeSpec.Builder::clearAccessMode),
        fault("Volume AccessMode must specify either Mount or Block access type", s -> s.getAccessModeBuilder().clearMount()),
        fault("the size of a volume cannot be negative", s -> s.getCapacityRangeBuilder().setRequiredBytes(-1)),
        fault("limit bytes (1), the maximum size, are less than required bytes (2), the minimum",
            s -> s.getCapacityRangeBuilder().setRequiredBytes(2).setLimitBytes(1)),
        fault("availability: 9 is not one of 0 (ACTIVE), 1 (PAUSE), 2 (DRAIN)", s -> s.setAvailabilityValue(9)),
        fault("secret not found: a", s -> s.addSecretsBuilder().setKey("k").setSecret("a")),
        fault("secrets not found: a, b", s -> {
          s.addSecretsBuilder().setKey("k").setSecret("a");
          s.addSecretsBuilder().setKey("l").setSecret("b");
        }));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("faults")
  void rejectsInvalidSpec(String text, Consumer<VolumeSpec.Builder> mistake) {
    VolumeSpec.Builder spec = spec("data");
    mistake.accept(spec);

    control.refused(Code.INVALID_ARGUMENT, text, stub -> stub.createVolume(creation(spec)));

    assertThat(control.store.view().all(Table.VOLUME)).isEmpty();
    control.refused(Code.INVALID_ARGUMENT, "spec must not be nil",
        stub -> stub.createVolume(CreateVolumeRequest.getDefaultInstance()));
  }

  @Test
  @Tag("cluster-volumes-5")
  void severalNodesNeedSharing() {
    VolumeSpec.Builder spec = spec("data");
    spec.getAccessModeBuilder().setScope(VolumeAccessMode.Scope.MULTI_NODE);
    control.refused(Code.INVALID_ARGUMENT, "a volume of scope multi needs the sharing readonly, onewriter or all: with none only "
        + "one task may use it at a time, which is scope single", stub -> stub.createVolume(creation(spec)));

    spec.getAccessModeBuilder().setSharing(VolumeAccessMode.Sharing.ALL);
    assertThat(create(spec).getSpec()).isEqualTo(spec.build());
  }

  @Test
  @Tag("cluster-volumes-6")
  void secretIsGivenByNameOrId() {
    secret("id-of-password", "password");
    secret("id-of-user", "user");
    VolumeSpec.Builder spec = spec("data");
    spec.addSecretsBuilder().setKey("p").setSecret("password");
    spec.addSecretsBuilder().setKey("u").setSecret("id-of-user");

    Volume created = create(spec);

    assertThat(created.getSpec().getSecretsList()).extracting(secret -> secret.getKey() + "=" + secret.getSecret())
        .containsExactly("p=id-of-password", "u=id-of-user");
    assertThat(update(created, spec.setAvailability(VolumeSpec.VolumeAvailability.DRAIN)).getSpec().getSecretsList())
        .isEqualTo(created.getSpec().getSecretsList());
  }

  /** Deleting the storage needs it, too. */
  @Test
  void secretOfAVolumeCannotBeRemoved() {
    secret("id-of-password", "password");
    VolumeSpec.Builder spec = spec("data");
    spec.addSecretsBuilder().setKey("p").setSecret("password");
    Volume data = create(spec);
    RemoveSecretRequest removal = RemoveSecretRequest.newBuilder().setSecretId("id-of-password").build();

    control.refused(Code.INVALID_ARGUMENT, "secret 'password' is in use by the following volume: data",
        stub -> stub.removeSecret(removal));

    remove(data, true);
    control.call(stub -> stub.removeSecret(removal));
    assertThat(control.store.view().all(Table.SECRET)).isEmpty();
  }

  @Test
  @Tag("cluster-volumes-7")
  void rejectsTakenNameIgnoringCase() {
    Volume data = create(spec("data"));
    control.refused(Code.UNKNOWN, "name conflicts with an existing object: volume data already exists",
        stub -> stub.createVolume(creation(spec("Data"))));

    remove(data, false);
    control.refused(Code.UNKNOWN, "name conflicts with an existing object: volume data is still being removed",
        stub -> stub.createVolume(creation(spec("data"))));
  }

  private static UpdateVolumeRequest.Builder changing(Volume volume, VolumeSpec.Builder spec) {
    return UpdateVolumeRequest.newBuilder().setVolumeId(volume.getId()).setVolumeVersion(volume.getMeta().getVersion())
        .setSpec(spec);
  }

  private Volume update(Volume volume, VolumeSpec.Builder spec) {
    return control.call(stub -> stub.updateVolume(changing(volume, spec).build())).getVolume();
  }

  private void assertUpdateRejected(Code code, String text, UpdateVolumeRequest.Builder request) {
    control.refused(code, text, stub -> stub.updateVolume(request.build()));
  }

  @Test
  void labelsAndAvailabilityCanBeUpdated() {
    VolumeSpec.Builder spec = spec("data");
    spec.getAnnotationsBuilder().putLabels("old", "1");
    Volume created = create(spec);
    spec.setAvailability(VolumeSpec.VolumeAvailability.DRAIN).getAnnotationsBuilder().clearLabels().putLabels("new", "2");

    Volume updated = update(created, spec);

    assertThat(updated.getSpec()).isEqualTo(spec.build());
    assertThat(control.store.get(Table.VOLUME, created.getId())).isEqualTo(updated);
    assertUpdateRejected(Code.UNKNOWN, "update out of sequence", changing(created, spec));
  }

  @Test
  void nothingElseCanBeUpdated() {
    Volume created = create(spec("data"));
    assertUpdateRejected(Code.INVALID_ARGUMENT, "VolumeID must not be empty", changing(created, spec("data")).clearVolumeId());
    assertUpdateRejected(Code.INVALID_ARGUMENT, "Spec must not be empty", changing(created, spec("data")).clearSpec());
    assertUpdateRejected(Code.INVALID_ARGUMENT, "VolumeVersion must not be empty",
        changing(created, spec("data")).clearVolumeVersion());
    assertUpdateRejected(Code.NOT_FOUND, "volume x not found", changing(created, spec("data")).setVolumeId("x"));

    VolumeSpec.Builder changed = spec("data");
    changed.getCapacityRangeBuilder().setLimitBytes(1);
    assertUpdateRejected(Code.INVALID_ARGUMENT, "CapacityRange cannot be updated", changing(created, changed));
    changed.addSecretsBuilder().setKey("k").setSecret("s");
    assertUpdateRejected(Code.INVALID_ARGUMENT, "Secrets cannot be updated", changing(created, changed));
    changed.getAccessModeBuilder().getBlockBuilder();
    assertUpdateRejected(Code.INVALID_ARGUMENT, "AccessMode cannot be updated", changing(created, changed));
    changed.getDriverBuilder().putOptions("fast", "yes");
    assertUpdateRejected(Code.INVALID_ARGUMENT, "Driver cannot be updated", changing(created, changed));
    changed.getAccessibilityRequirementsBuilder().addPreferred(Topology.newBuilder().putSegments("zone", "a"));
    assertUpdateRejected(Code.INVALID_ARGUMENT, "AccessibilityRequirements cannot be updated", changing(created, changed));
    changed.setGroup("fast");
    assertUpdateRejected(Code.INVALID_ARGUMENT, "Group cannot be updated", changing(created, changed));
    changed.getAnnotationsBuilder().setName("other");
    assertUpdateRejected(Code.INVALID_ARGUMENT, "Name cannot be updated", changing(created, changed));
    assertThat(control.store.get(Table.VOLUME, created.getId())).isEqualTo(created);
  }

  private void remove(Volume volume, boolean force) {
    control.call(stub -> stub.removeVolume(removal(volume, force)));
  }

  private static RemoveVolumeRequest removal(Volume volume, boolean force) {
    return RemoveVolumeRequest.newBuilder().setVolumeId(volume.getId()).setForce(force).build();
  }

  private Volume inUse(String name, VolumePublishStatus.State state) {
    Volume.Builder volume = create(spec(name)).toBuilder();
    volume.getVolumeInfoBuilder().setVolumeId("storage-of-" + name);
    volume.addPublishStatusBuilder().setNodeId("n1").setState(state);
    control.store.commit(volume.build());
    return control.store.get(Table.VOLUME, volume.getId());
  }

  @Test
  @Tag("control-39")
  @Tag("cluster-volumes-26")
  void volumeInUseCannotBeRemoved() {
    for (VolumePublishStatus.State state : List.of(VolumePublishStatus.State.PENDING_PUBLISH,
        VolumePublishStatus.State.PUBLISHED, VolumePublishStatus.State.PENDING_NODE_UNPUBLISH,
        VolumePublishStatus.State.PENDING_UNPUBLISH)) {
      Volume used = inUse("data-" + state.getNumber(), state);
      control.refused(Code.FAILED_PRECONDITION, "volume is still in use", stub -> stub.removeVolume(removal(used, false)));
      assertThat(control.store.get(Table.VOLUME, used.getId())).isEqualTo(used);
    }
  }

  /** The storage has to be deleted first, and the object says so meanwhile. */
  @Test
  void unusedVolumeIsMarked() {
    Volume data = create(spec("data"));

    remove(data, false);
    remove(data, false);

    assertThat(control.store.get(Table.VOLUME, data.getId()).getPendingDelete()).isTrue();
    control.refused(Code.NOT_FOUND, "volume x not found",
        stub -> stub.removeVolume(RemoveVolumeRequest.newBuilder().setVolumeId("x").setForce(true).build()));
  }

  @Test
  @Tag("cluster-volumes-27")
  void forceRemovesOnlyTheObject() {
    remove(inUse("data", VolumePublishStatus.State.PUBLISHED), true);

    assertThat(control.store.view().all(Table.VOLUME)).isEmpty();
  }

  @Test
  void listIsFiltered() {
    create(spec("data").setGroup("fast"));
    create(spec("logs").setGroup("slow"));
    VolumeSpec.Builder other = spec("other").setGroup("fast");
    other.getDriverBuilder().setName("disks:latest");
    other.getAnnotationsBuilder().putLabels("team", "a");
    Volume last = create(other);

    assertThat(listed(filters())).containsExactly("data", "logs", "other");
    assertThat(listed(filters().addNames("data").addNames("logs").addGroups("fast"))).containsExactly("data");
    assertThat(listed(filters().addNames("DATA"))).isEmpty();
    assertThat(listed(filters().addGroups("fast"))).containsExactly("data", "other");
    assertThat(listed(filters().addDrivers("disks"))).containsExactly("other");
    assertThat(listed(filters().addNamePrefixes("l"))).containsExactly("logs");
    assertThat(listed(filters().addIdPrefixes(last.getId()))).containsExactly("other");
    assertThat(listed(filters().putLabels("team", ""))).containsExactly("other");
  }

  private static ListVolumesRequest.Filters.Builder filters() {
    return ListVolumesRequest.Filters.newBuilder();
  }

  private List<String> listed(ListVolumesRequest.Filters.Builder filters) {
    return control.call(stub -> stub.listVolumes(ListVolumesRequest.newBuilder().setFilters(filters).build()))
        .getVolumesList().stream().map(volume -> volume.getSpec().getAnnotations().getName()).sorted().toList();
  }
}

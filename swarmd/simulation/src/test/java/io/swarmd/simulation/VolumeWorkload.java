package io.swarmd.simulation;

import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.controlapi.ControlService;
import io.swarmd.simulation.storage.Disks;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Creates, changes and removes a few cluster volumes, which are shared in all possible ways. */
final class VolumeWorkload {

  private static final String GROUP = "spares";

  private record Kind(String name, String group, Scope scope, Sharing sharing) {}

  private static final List<Kind> KINDS = List.of(
      new Kind("alone", "", Scope.SINGLE_NODE, Sharing.NONE),
      new Kind("spare-1", GROUP, Scope.SINGLE_NODE, Sharing.NONE),
      new Kind("spare-2", GROUP, Scope.SINGLE_NODE, Sharing.ONE_WRITER),
      new Kind("together", "", Scope.SINGLE_NODE, Sharing.ALL),
      new Kind("one-writer", "", Scope.MULTI_NODE, Sharing.ONE_WRITER),
      new Kind("everywhere", "", Scope.MULTI_NODE, Sharing.ALL));

  private final Random random;
  private final Answers answers;

  VolumeWorkload(Random random, Answers answers) {
    this.random = random;
    this.answers = answers;
  }

  /** The valid sources for service mounts. */
  static List<String> sources() {
    return Stream.concat(KINDS.stream().map(Kind::name), Stream.of("group:" + GROUP)).toList();
  }

  void act(StoreView view, ControlService control) {
    Kind kind = KINDS.get(random.nextInt(KINDS.size()));
    view.byName(Table.VOLUME, kind.name()).stream().findFirst().ifPresentOrElse(volume -> {
      if (random.nextInt(3) == 0) {
        remove(volume, control);
      } else {
        set(volume, VolumeAvailability.forNumber(random.nextInt(3)), control);
      }
    }, () -> create(kind, control));
  }

  private void create(Kind kind, ControlService control) {
    VolumeSpec.Builder spec = VolumeSpec.newBuilder().setGroup(kind.group());
    spec.getAnnotationsBuilder().setName(kind.name());
    spec.getDriverBuilder().setName(Disks.DRIVER);
    spec.getAccessModeBuilder().setScope(kind.scope()).setSharing(kind.sharing())
        .setMount(VolumeAccessMode.MountVolume.getDefaultInstance());
    control.createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build(), answers.then(response -> { }));
  }

  private void set(Volume volume, VolumeAvailability availability, ControlService control) {
    control.updateVolume(UpdateVolumeRequest.newBuilder().setVolumeId(volume.getId())
        .setVolumeVersion(volume.getMeta().getVersion())
        .setSpec(volume.getSpec().toBuilder().setAvailability(availability)).build(), answers.then(response -> { }));
  }

  private void remove(Volume volume, ControlService control) {
    control.removeVolume(RemoveVolumeRequest.newBuilder().setVolumeId(volume.getId()).build(), answers.then(response -> { }));
  }

  /** Makes all volumes active again. */
  void settle(StoreView view, ControlService control) {
    view.all(Table.VOLUME).stream().filter(volume -> volume.getSpec().getAvailability() != VolumeAvailability.ACTIVE)
        .forEach(volume -> set(volume, VolumeAvailability.ACTIVE, control));
  }

  /** Removal is rejected for volumes in use. */
  void removeAll(StoreView view, ControlService control) {
    view.all(Table.VOLUME).forEach(volume -> remove(volume, control));
  }
}

package io.swarmd.swarmctl.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.RemoveLocalVolumeRequest;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.VolumeUser;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeText;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data that {@code stack rm --volumes} removes: the volumes that the stack has created, unless other services mount them.
 * The files of directories stay.
 */
public record StackData(Invocation in, List<String> volumes, List<String> directories) {

  public static final Flag VOLUMES = Flag.toggle("--volumes", "-v", "also delete the stack's volumes; directories are kept");
  public static final Flag YES = Flag.toggle("--yes", "-y", "delete volumes without confirmation");

  /** Names the data, and asks before it returns. */
  public static StackData confirmed(Invocation in, String stack, List<Service> services) {
    Set<String> ids = services.stream().map(Service::getId).collect(Collectors.toSet());
    ListLocalVolumesResponse listed = LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().setMeasure(true));
    // A volume keeps the stack's label after the file has declared it external.
    Set<String> external = services.stream().flatMap(service -> VolumeWriter.mounts(service.getSpec()).stream())
        .filter(mount -> mount.getType() == Mount.Type.VOLUME && !mount.getVolumeOptions().containsLabels(Stack.LABEL))
        .map(Mount::getSource).collect(Collectors.toSet());
    List<LocalVolume> own = listed.getVolumesList().stream()
        .filter(volume -> belongsTo(stack, volume) && !external.contains(VolumeNames.local(volume.getName())))
        .filter(volume -> volume.getUsersList().stream().map(VolumeUser::getServiceId).allMatch(ids::contains)).toList();
    List<LocalVolume> volumes = own.stream().filter(volume -> !VolumeNames.isDirectory(volume.getName()))
        .flatMap(volume -> Stream.concat(Stream.of(volume), keptByRestores(volume, listed))).distinct().toList();
    List<LocalVolume> directories = own.stream().filter(volume -> VolumeNames.isDirectory(volume.getName())).toList();
    listed.getUnaskedList().forEach(node -> in.err().println("Cannot list volumes on " + node.getNodeName() + ": "
        + node.getReason()));
    directories.forEach(directory -> in.out().println(VisibleText.message("The files of "
        + VolumeNames.describe(directory.getName()) + " stay on " + directory.getNodeName())));
    if (!volumes.isEmpty()) {
      in.confirm(YES, "This deletes all data of " + volumes.stream().map(StackData::located).collect(Collectors.joining(", "))
          + ".", "nothing was removed");
    }
    return new StackData(in, names(volumes), names(directories));
  }

  private static boolean belongsTo(String stack, LocalVolume volume) {
    String local = VolumeNames.local(volume.getName());
    if (VolumeNames.isDirectory(local)) {
      return volume.getHasHome() && Stack.of(VolumeNames.owner(local)).equals(stack);
    }
    if (!volume.getTarget().isEmpty()) {
      return volume.getStack().equals(stack);
    }
    // An external volume lacks the label, and the name alone may be that of another stack.
    return volume.getCopiesCount() > 0 && volume.getCopiesList().stream().allMatch(copy -> copy.getStack().equals(stack));
  }

  /** These never expire without their volume. One with a home is what the user has chosen to keep. */
  private static Stream<LocalVolume> keptByRestores(LocalVolume volume, ListLocalVolumesResponse all) {
    String prefix = VolumeBackup.spareName(volume.getName(), "");
    return all.getVolumesList().stream()
        .filter(other -> other.getName().startsWith(prefix) && !other.getHasHome() && other.getUsersCount() == 0);
  }

  private static String located(LocalVolume volume) {
    return VolumeNames.describe(volume.getName()) + " on "
        + (volume.getCopiesCount() == 0 ? volume.getNodeName() : VolumeText.copies(volume));
  }

  private static List<String> names(List<LocalVolume> volumes) {
    return volumes.stream().map(LocalVolume::getName).toList();
  }

  public void remove(String volume) {
    in.volumeHomes().removeLocalVolume(RemoveLocalVolumeRequest.newBuilder().setName(volume).build());
  }

  public void forget(String directory) {
    in.volumeHomes().setHome(SetHomeRequest.newBuilder().setName(directory).build());
  }
}

package io.swarmd.model.data.plan;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Looks up the mounts of a spec by path, and recognizes generated ones. Pure. */
public record ServiceMounts(ServiceSpec spec) {

  public String serviceName() {
    return spec.getAnnotations().getName();
  }

  public List<Mount> all() {
    return spec.getTask().getContainer().getMountsList();
  }

  /** Returns the spec with other mounts. */
  public ServiceSpec with(List<Mount> mounts) {
    if (mounts.equals(all())) {
      return spec;
    }
    ServiceSpec.Builder changed = spec.toBuilder();
    changed.getTaskBuilder().getContainerBuilder().clearMounts().addAllMounts(mounts);
    return changed.build();
  }

  /** Jobs often share the image of a database, and have no data in it. */
  public boolean isLongRunning() {
    return spec.getTask().hasContainer() && !ServiceMode.of(spec).job() && !Schedule.isSet(spec.getAnnotations());
  }

  /** Whether the service can get generated mounts, whose names need a slot. */
  public boolean hasLastingSlots() {
    return spec.hasReplicated() && isLongRunning();
  }

  static String path(Mount mount) {
    return SlotVolumes.plainPath(mount.getTarget());
  }

  /** Only a mount at the same path replaces a {@code VOLUME}; one above or below it does not. */
  Optional<Mount> at(String path) {
    return all().stream().filter(mount -> path(mount).equals(path)).findFirst();
  }

  /** The user's nearest mount above a path. */
  Optional<Mount> above(String path) {
    return all().stream().filter(mount -> !isGenerated(mount) && path.startsWith(path(mount) + "/"))
        .max(Comparator.comparingInt(mount -> path(mount).length()));
  }

  /** The backup labels that a volume at this path inherits. A dump needs none, because its command sees all volumes. */
  Map<String, String> backupLabelsAbove(String path) {
    return above(path).map(ServiceMounts::backupLabels).filter(ServiceMounts::backsUpFiles).orElse(Map.of());
  }

  private static boolean backsUpFiles(Map<String, String> labels) {
    return !BackupLabels.isCommand(labels.getOrDefault(BackupLabels.HOW, BackupLabels.STOP).strip());
  }

  static Map<String, String> backupLabels(Mount mount) {
    Map<String, String> labels = new TreeMap<>(mount.getVolumeOptions().getLabelsMap());
    labels.keySet().retainAll(BackupLabels.ALL);
    return labels;
  }

  List<Mount> generated() {
    return all().stream().filter(this::isGenerated).toList();
  }

  boolean isGenerated(Mount mount) {
    return mount.getType() == Mount.Type.VOLUME && mount.getSource().contains(VolumeNames.SLOT_TEMPLATE)
        && mount.getSource().equals(SlotVolumes.template(serviceName(), mount.getTarget()));
  }

  /** Returns a generated mount for a path that the file does not list. */
  Mount implicitMount(String path) {
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(SlotVolumes.template(serviceName(), path));
    mount.setTarget(path).getVolumeOptionsBuilder().putLabels(VolumeNames.LABEL, "true")
        .putLabels(Stack.LABEL, Stack.of(spec.getAnnotations()));
    return mount.build();
  }

  /** Files have no reason to set the label's default on an anonymous volume, so it marks an {@link #implicitMount}. */
  static boolean isImplicit(Mount generated) {
    return generated.getVolumeOptions().getLabelsOrDefault(VolumeNames.LABEL, "").equals("true");
  }
}

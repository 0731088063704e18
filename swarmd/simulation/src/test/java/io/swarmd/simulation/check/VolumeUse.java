package io.swarmd.simulation.check;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides from the store alone which cluster volumes a task may have, and whether volumes are where they should be. */
public final class VolumeUse {

  private VolumeUse() {}

  /** Why the task cannot have its volumes on the node, or should not have been given them; empty when it can. */
  static Optional<String> rejectionReason(StoreView view, Task task, Node node, Predicate<Task> counted) {
    List<RequestedVolume> requested = RequestedVolume.of(task.getSpec());
    boolean isFree = task.getVolumesCount() == 0
        ? canChoose(requested.stream().sorted(Comparator.comparing(mount -> mount.wanted().isGroup())).toList(), Set.of(),
            (mount, volume) -> isFree(view, volume, mount, task, node, counted), view)
        : IntStream.range(0, requested.size()).allMatch(i -> view.get(Table.VOLUME, task.getVolumes(i).getId())
            .filter(volume -> isFree(view, volume, requested.get(i), task, node, counted)).isPresent());
    return isFree ? Optional.empty() : Optional.of("not all of " + requested + " are free for node " + node.getId());
  }

  /** Whether there is a volume for each mount. No group gives a volume that the task has already. */
  private static boolean canChoose(List<RequestedVolume> mounts, Set<String> taken,
      BiPredicate<RequestedVolume, Volume> isFree, StoreView view) {
    return mounts.isEmpty() || view.all(Table.VOLUME).stream()
        .filter(volume -> mounts.getFirst().wanted().includes(volume.getSpec()) && isFree.test(mounts.getFirst(), volume))
        .filter(volume -> !mounts.getFirst().wanted().isGroup() || !taken.contains(volume.getId()))
        .anyMatch(volume -> canChoose(mounts.subList(1, mounts.size()),
            Stream.concat(taken.stream(), Stream.of(volume.getId())).collect(Collectors.toSet()), isFree, view));
  }

  private static boolean isFree(
      StoreView view, Volume volume, RequestedVolume mount, Task task, Node node, Predicate<Task> counted) {
    List<Task> others = view.all(Table.TASK).stream()
        .filter(other -> !other.getId().equals(task.getId()) && mayUse(other, volume)).filter(counted).toList();
    Sharing sharing = volume.getSpec().getAccessMode().getSharing();
    boolean isShared = switch (sharing) {
      case NONE -> others.isEmpty();
      case ONE_WRITER -> mount.readOnly() || others.stream().noneMatch(other -> RequestedVolume.writes(other, volume.getId()));
      default -> true;
    };
    boolean isHere = volume.getSpec().getAccessMode().getScope() == Scope.MULTI_NODE
        || volume.getPublishStatusList().stream().allMatch(status -> status.getNodeId().equals(node.getId()));
    return isShared && isHere && !volume.getPendingDelete() && !volume.getVolumeInfo().getVolumeId().isEmpty()
        && volume.getSpec().getAvailability() == VolumeAvailability.ACTIVE;
  }

  private static boolean mayUse(Task task, Volume volume) {
    boolean mayRun = TaskStates.onAgent(task)
        || (TaskStates.unconfirmed(task) || task.getStatus().getState() == TaskState.ORPHANED)
        && volume.getPublishStatusList().stream().anyMatch(status -> status.getNodeId().equals(task.getNodeId()));
    return mayRun && uses(task, volume);
  }

  private static boolean uses(Task task, Volume volume) {
    return task.getVolumesList().stream().anyMatch(given -> given.getId().equals(volume.getId()));
  }

  /** Describes a volume that is not exactly where tasks use it, in the store and at the driver. */
  public static Optional<String> misplaced(StoreView view, Map<String, Set<String>> attached) {
    Map<String, Set<String>> used = new TreeMap<>();
    for (Volume volume : view.all(Table.VOLUME)) {
      String name = Table.VOLUME.objectName(volume);
      Set<String> nodes = view.all(Table.TASK).stream().filter(task -> TaskStates.onAgent(task) && uses(task, volume))
          .map(Task::getNodeId).collect(Collectors.toCollection(TreeSet::new));
      Set<String> there = volume.getPublishStatusList().stream().filter(status -> status.getState() == State.PUBLISHED)
          .map(VolumePublishStatus::getNodeId).collect(Collectors.toCollection(TreeSet::new));
      if (volume.getVolumeInfo().getVolumeId().isEmpty() || volume.getPendingDelete()
          || there.size() < volume.getPublishStatusCount() || !there.equals(nodes)) {
        return Optional.of("volume " + name + " is used on " + nodes + ", but is " + volume);
      }
      if (!nodes.isEmpty()) {
        used.put(name, nodes);
      }
    }
    return used.equals(attached) ? Optional.empty() : Optional.of("disks are attached to " + attached + " and used on " + used);
  }
}

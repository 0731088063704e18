package io.swarmd.simulation.check;

import io.swarmd.api.Task;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The tasks that actually run with cluster volumes. A single-task volume never has two tasks, and a single-writer volume never
 * two writers. Machines removed from the swarm are ignored: their disks were detached.
 */
final class VolumeUsers {

  private record Running(Task task, String nodeId) {}

  private final Violations violations;
  private final Supplier<Optional<StoreView>> latest;
  private final Map<String, Running> running = new TreeMap<>();

  VolumeUsers(Violations violations, Supplier<Optional<StoreView>> latest) {
    this.violations = violations;
    this.latest = latest;
  }

  void started(Task task, String nodeId) {
    if (task.getVolumesCount() == 0) {
      return;
    }
    latest.get().ifPresent(view -> task.getVolumesList().forEach(volume -> check(task, volume, view)));
    running.put(task.getId(), new Running(task, nodeId));
  }

  private void check(Task task, VolumeAttachment given, StoreView view) {
    Sharing sharing = view.get(Table.VOLUME, given.getId())
        .map(volume -> volume.getSpec().getAccessMode().getSharing()).orElse(Sharing.ALL);
    boolean writes = RequestedVolume.writes(task, given.getId());
    running.values().stream().filter(other -> view.get(Table.NODE, other.nodeId()).isPresent())
        .filter(other -> other.task().getVolumesList().stream().anyMatch(used -> used.getId().equals(given.getId())))
        .filter(other -> sharing == Sharing.NONE
            || sharing == Sharing.ONE_WRITER && writes && RequestedVolume.writes(other.task(), given.getId()))
        .forEach(other -> violations.add("volume " + given.getSource() + " is used by " + TaskRules.describe(task) + " and by "
            + TaskRules.describe(other.task())));
  }

  void ended(Task task) {
    running.remove(task.getId());
  }
}

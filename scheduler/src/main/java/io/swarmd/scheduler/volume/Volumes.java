package io.swarmd.scheduler.volume;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.model.volume.VolumeSource;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.ordered.Multimaps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All cluster volumes with the tasks that use them. A task counts from its placement until its node reports that it terminated.
 * Not thread-safe.
 */
public final class Volumes {

  /**
   * A task that may use a volume.
   *
   * @param lost whether managers have given up on the task. It may keep running until the volume is detached from its node
   */
  record Use(String taskId, String taskName, String nodeId, boolean writes, boolean lost) {}

  /** A volume and its users, by task id. */
  record Used(Volume volume, Map<String, Use> uses) {

    String name() {
      return Table.VOLUME.objectName(volume);
    }

    /** Its users, except lost tasks on nodes from which the volume was detached. */
    Stream<Use> users() {
      return uses.values().stream().filter(use -> !use.lost() || nodes().anyMatch(use.nodeId()::equals));
    }

    private Stream<String> nodes() {
      return volume.getPublishStatusList().stream().map(VolumePublishStatus::getNodeId);
    }

    /** The nodes that have the volume, or are about to get it. */
    Set<String> nodeIds() {
      return Stream.concat(nodes(), uses.values().stream().filter(use -> !use.lost()).map(Use::nodeId))
          .collect(Collectors.toSet());
    }

    /** Whether an additional user never restricts later users on any node. */
    boolean isFreelyShared() {
      VolumeAccessMode mode = volume.getSpec().getAccessMode();
      return mode.getScope() == VolumeAccessMode.Scope.MULTI_NODE
          && (mode.getSharing() == VolumeAccessMode.Sharing.ALL || mode.getSharing() == VolumeAccessMode.Sharing.READ_ONLY);
    }
  }

  private final Hosts hosts;
  private final Map<String, Volume> byId = new HashMap<>();
  /** The ids of the volumes that match a source. Names and groups never change. */
  private final Map<VolumeSource, Set<String>> bySource = new HashMap<>();
  /** By volume and task. Tasks may have volumes that are gone. */
  private final Map<String, Map<String, Use>> uses = new HashMap<>();
  private final Map<String, List<String>> byTask = new HashMap<>();
  /** The ids of the volumes on each node. */
  private final Map<String, Set<String>> byNode = new HashMap<>();
  private long position;

  /** @param hosts for the state and the names of the nodes that volumes are on */
  public Volumes(Hosts hosts) {
    this.hosts = hosts;
  }

  /** The volumes in one state of the store. */
  public static Volumes of(StoreView view, Hosts hosts) {
    Volumes volumes = new Volumes(hosts);
    view.all(Table.VOLUME).forEach(volume -> {
      volumes.update(volume);
      view.find(Index.TASK_BY_VOLUME, volume.getId()).forEach(volumes::observe);
    });
    return volumes;
  }

  public void update(Volume volume) {
    change(volume.getId(), () -> byId.put(volume.getId(), volume));
    VolumeSource.of(volume.getSpec()).forEach(source -> put(bySource, source, volume.getId()));
    position++;
  }

  public void remove(Volume volume) {
    change(volume.getId(), () -> byId.remove(volume.getId()));
    VolumeSource.of(volume.getSpec()).forEach(source -> Multimaps.remove(bySource, source, volume.getId()));
    position++;
  }

  private static <K> void put(Map<K, Set<String>> index, K key, String volumeId) {
    index.computeIfAbsent(key, none -> new TreeSet<>()).add(volumeId);
  }

  /** Counts the task as a user of its volumes, if it may run. */
  public void observe(Task task) {
    boolean lost = TaskStates.observed(task) == TaskState.ORPHANED_VALUE || TaskStates.unconfirmed(task);
    if (task.getVolumesCount() == 0 || !lost && !TaskStates.onAgent(task)) {
      release(task.getId());
      return;
    }
    List<String> ids = task.getVolumesList().stream().map(VolumeAttachment::getId).distinct().toList();
    Map<String, Use> now = ids.stream().collect(Collectors.toMap(id -> id,
        id -> new Use(task.getId(), TaskName.of(task), task.getNodeId(), RequestedVolume.writes(task, id), lost)));
    if (ids.equals(byTask.get(task.getId())) && ids.stream().allMatch(id -> now.get(id).equals(uses.get(id).get(task.getId())))) {
      return;
    }
    release(task.getId());
    byTask.put(task.getId(), ids);
    ids.forEach(id -> change(id, () -> uses.computeIfAbsent(id, none -> new TreeMap<>()).put(task.getId(), now.get(id))));
  }

  /** The task uses no volumes any more. */
  public void release(String taskId) {
    List<String> ids = byTask.remove(taskId);
    if (ids != null) {
      ids.forEach(id -> change(id, () -> uses.computeIfPresent(id, (same, users) -> {
        users.remove(taskId);
        return users.isEmpty() ? null : users;
      })));
    }
  }

  private void change(String volumeId, Runnable change) {
    nodeIds(volumeId).forEach(node -> Multimaps.remove(byNode, node, volumeId));
    change.run();
    nodeIds(volumeId).forEach(node -> put(byNode, node, volumeId));
    Volume volume = byId.get(volumeId);
    if (volume != null && !used(volume).isFreelyShared()) {
      position++;
    }
  }

  private Set<String> nodeIds(String volumeId) {
    Volume volume = byId.get(volumeId);
    return volume == null ? Set.of() : used(volume).nodeIds();
  }

  private Used used(Volume volume) {
    return new Used(volume, uses.getOrDefault(volume.getId(), Map.of()));
  }

  /** Increases with each change after which a volume may suit tasks that it did not suit before, or the reverse. */
  public long position() {
    return position;
  }

  Hosts hosts() {
    return hosts;
  }

  /** The volumes that match a mount's source, by id. */
  List<Used> matching(VolumeSource source) {
    return bySource.getOrDefault(source, Set.of()).stream().map(byId::get).map(this::used).toList();
  }

  /** The volumes on a node, or about to be. */
  Stream<Volume> on(String nodeId) {
    return byNode.getOrDefault(nodeId, Set.of()).stream().map(byId::get);
  }
}

package io.swarmd.model.data;

import io.swarmd.api.Driver;
import io.swarmd.api.Mount;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.service.Stack;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A writable mount of a service or task (docs/reference/orchestration/data-safety.md). Pure.
 *
 * @param sources the name of its volume, one for each slot that has its own; or the path of its directory, in any stack
 */
public record VolumeWriter(ServiceSpec spec, Mount mount, List<String> sources) {

  /** The ways in which tasks of one service write to the same files. */
  public enum Overlap {
    REPLICAS, UPDATE
  }

  public static List<VolumeWriter> of(ServiceSpec spec) {
    return mounts(spec).stream().filter(mount -> !mount.getReadonly())
        .map(mount -> new VolumeWriter(spec, mount, sources(mount, spec))).filter(writer -> !writer.sources.isEmpty()).toList();
  }

  /** A task may outlive its service, or the spec that it was created from. */
  public static List<VolumeWriter> of(Task task) {
    ServiceSpec spec = ServiceSpec.newBuilder().setAnnotations(task.getServiceAnnotations()).setTask(task.getSpec()).build();
    return mounts(spec).stream().filter(mount -> !mount.getReadonly()).flatMap(mount -> path(mount)
        .or(() -> VolumeNames.mounted(mount, spec.getAnnotations(), task.getSlot()))
        .map(source -> new VolumeWriter(spec, mount, List.of(source))).stream()).toList();
  }

  public static List<Mount> mounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList();
  }

  /** The sources of any mount, also a read-only one. */
  public static List<String> sources(Mount mount, ServiceSpec spec) {
    return path(mount).map(List::of)
        .orElseGet(() -> VolumeNames.mounted(mount, spec).stream().map(VolumeNames::source).toList());
  }

  private static Optional<String> path(Mount mount) {
    return Optional.of(mount.getSource()).filter(path -> mount.getType() == Mount.Type.BIND && !path.contains("{{"));
  }

  /** Whether the service is a database server, or writes to the files of one. */
  public static boolean isDatabase(ServiceSpec spec) {
    return new Database(spec).isAnyServer() || of(spec).stream().anyMatch(VolumeWriter::hasDatabaseFiles);
  }

  /** Whether managers start tasks of the spec without another update. */
  public static boolean isActive(ServiceSpec spec) {
    return !ServiceOption.STOPPED.isOn(spec)
        && (!spec.hasReplicated() || spec.getReplicated().getReplicas() != 0 || Schedule.isSet(spec.getAnnotations()));
  }

  public String serviceName() {
    return spec.getAnnotations().getName();
  }

  public boolean isVolume() {
    return mount.getType() == Mount.Type.VOLUME;
  }

  /** Such as "volume shop_db". */
  public String describe() {
    return (isVolume() ? "volume " : "directory ") + sources.getFirst();
  }

  /** Whether each node has its own files under this source. */
  public boolean isLocal() {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return VolumeNames.isLocal(driver.getName(), driver.getOptionsMap());
  }

  public boolean allowsSharing() {
    return ServiceOption.SHARED_VOLUMES.isOn(spec);
  }

  public boolean hasDatabaseFiles() {
    return new Database(spec).hasFilesIn(mount);
  }

  /** Also true for a database whose directory is unknown. */
  public boolean mayHaveDatabaseFiles() {
    return new Database(spec).mayHaveFilesIn(mount);
  }

  public boolean isServer() {
    return new Database(spec).isServer();
  }

  /** Whether both write to the same files when they run on one node. */
  public boolean sharesFilesWith(VolumeWriter other) {
    return mount.getVolumeOptions().getSubpath().equals(other.mount.getVolumeOptions().getSubpath())
        && !Collections.disjoint(Set.copyOf(sources), other.sources);
  }

  /** Whether these are two servers of one database. */
  public boolean corrupts(VolumeWriter other) {
    if (!sharesFilesWith(other)) {
      return false;
    }
    Database own = new Database(spec);
    Database others = new Database(other.spec);
    if (own.hasFilesIn(mount) && others.hasFilesIn(other.mount)) {
      boolean apart = Stream.concat(own.directoryIn(mount).stream(), others.directoryIn(other.mount).stream())
          .distinct().count() > 1 || Collections.disjoint(own.redisFiles(), others.redisFiles());
      return !apart && ((own.isServer() && others.isServer()) || Renames.runsSameProgram(spec, other.spec));
    }
    // Of an unknown program, only the name tells. A deploy creates such a copy although nobody asked for a second service.
    return isVolume() && !Stack.of(spec.getAnnotations()).isEmpty() && (own.hasDatabaseName() || others.hasDatabaseName())
        && Renames.isCopy(spec, other.spec);
  }

  /** Whether two tasks on one node would be two servers of one database. */
  public static boolean corrupt(Task one, Task other) {
    return of(one).stream().anyMatch(writer -> of(other).stream().anyMatch(writer::corrupts));
  }

  /** Whether an overlap would run two servers of one database. */
  public boolean isServerWithFiles() {
    return hasDatabaseFiles() && isServer();
  }

  public boolean has(Overlap overlap) {
    return !Schedule.isJobOrScheduled(spec) && switch (overlap) {
      case REPLICAS -> Sticky.hasSeveralSlots(spec) && !VolumeNames.isPerSlot(mount) && !(isLocal() && hasOneTaskPerNode(spec));
      case UPDATE -> !Sticky.isOn(spec) && (spec.getUpdate().getOrder() == UpdateConfig.UpdateOrder.START_FIRST
          || spec.getRollback().getOrder() == UpdateConfig.UpdateOrder.START_FIRST
          || spec.getAnnotations().containsLabels(RolloutPolicy.UPDATE));
    };
  }

  public static boolean hasOneTaskPerNode(ServiceSpec spec) {
    return spec.getTask().getPlacement().getMaxReplicas() == 1 || spec.getEndpoint().getPortsList().stream()
        .anyMatch(port -> port.getPublishMode() == PortConfig.PublishMode.HOST && port.getPublishedPort() != 0);
  }
}

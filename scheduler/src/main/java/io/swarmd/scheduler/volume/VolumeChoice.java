package io.swarmd.scheduler.volume;

import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.model.volume.DriverName;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.volume.Volumes.Used;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses cluster volumes for all mounts of tasks that are alike (docs/reference/scheduling/nodes.md, 2.7).
 *
 * @param mounts in the order in which the tasks have them
 */
public record VolumeChoice(List<RequestedVolume> mounts, Volumes volumes) {

  /** Mounts with few candidate volumes come first, so that other mounts do not take them. */
  private static final Comparator<RequestedVolume> HARDEST_FIRST =
      Comparator.comparing((RequestedVolume mount) -> mount.wanted().isGroup()).thenComparing(RequestedVolume::readOnly);

  /** The result for a task on a host. */
  public sealed interface Result {

    /** A volume for each mount, in the order of the mounts. */
    record Chosen(List<VolumeAttachment> volumes) implements Result {}

    record Rejected(String why) implements Result {}
  }

  /** Empty for tasks without cluster volumes. */
  public static Optional<VolumeChoice> of(Task task, Volumes volumes) {
    List<RequestedVolume> mounts = RequestedVolume.of(task.getSpec());
    return mounts.isEmpty() ? Optional.empty() : Optional.of(new VolumeChoice(mounts, volumes));
  }

  public Result selectOn(Host host) {
    List<Volume> taken = new ArrayList<>();
    Map<RequestedVolume, VolumeAttachment> chosen = new HashMap<>();
    for (RequestedVolume mount : mounts.stream().distinct().sorted(HARDEST_FIRST).toList()) {
      List<Used> known = volumes.matching(mount.wanted());
      List<Used> fitting = known.stream().filter(volume -> isAvailable(volume, mount, taken))
          .filter(volume -> rejectionReason(volume, mount, host, taken).isEmpty()).toList();
      if (fitting.isEmpty()) {
        return new Result.Rejected(why(known, mount, host, taken));
      }
      Volume best = fitting.stream().min(leastUsed(host)).orElseThrow().volume();
      taken.add(best);
      chosen.put(mount, mount.servedBy(best.getId()));
    }
    return new Result.Chosen(mounts.stream().map(chosen::get).toList());
  }

  /** Mounting a group twice requests two volumes. */
  private static boolean isAvailable(Used volume, RequestedVolume mount, List<Volume> taken) {
    return !mount.wanted().isGroup() || !taken.contains(volume.volume());
  }

  private static Comparator<Used> leastUsed(Host host) {
    return Comparator.comparing((Used volume) -> volume.users().count())
        .thenComparing(volume -> !volume.nodeIds().contains(host.id())).thenComparing(Used::name);
  }

  private Optional<String> rejectionReason(Used volume, RequestedVolume mount, Host host, List<Volume> taken) {
    return new VolumeRules(volume, mount, volumes.hosts()).rejectionReason(host).or(() -> isFull(volume, host, taken));
  }

  /** The driver reports its volume limit per node. */
  private Optional<String> isFull(Used volume, Host host, List<Volume> taken) {
    String driver = volume.volume().getSpec().getDriver().getName();
    long maxVolumes = VolumeRules.driverOn(host, driver).map(NodeCSIInfo::getMaxVolumesPerNode).orElse(0L);
    if (maxVolumes <= 0) {
      return Optional.empty();
    }
    Set<String> there = Stream.concat(volumes.on(host.id()), taken.stream())
        .filter(other -> DriverName.isSame(other.getSpec().getDriver().getName(), driver)).map(Volume::getId)
        .collect(Collectors.toSet());
    return there.contains(volume.volume().getId()) || there.size() < maxVolumes ? Optional.empty()
        : Optional.of("CSI plugin " + driver + " has reached its per-node volume limit of " + maxVolumes);
  }

  private String why(List<Used> known, RequestedVolume mount, Host host, List<Volume> taken) {
    String name = mount.wanted().name();
    if (known.isEmpty()) {
      return mount.wanted().isGroup() ? "no volume is in group " + name : "there is no volume " + name;
    }
    Set<String> reasons = known.stream()
        .map(volume -> rejectionReason(volume, mount, host, taken).orElse("")).collect(Collectors.toSet());
    String common = reasons.size() == 1 ? reasons.iterator().next() : "";
    return common.isEmpty() ? "no volume of group " + name + " is free" : common;
  }
}

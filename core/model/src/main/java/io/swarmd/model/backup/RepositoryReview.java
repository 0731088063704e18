package io.swarmd.model.backup;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the step TIDY finds in a repository, and removes from it (docs/reference/volume-backups.md, "Expiry"). Pure. */
public final class RepositoryReview {

  private final VolumeStepCall call;
  private final List<BackupSnapshot> repository;
  private final Map<String, SnapshotHistory> histories;

  /** @param repository as {@link DataSnapshots#expand} returns it */
  public RepositoryReview(VolumeStepCall call, List<BackupSnapshot> repository, Instant now) {
    this.call = call;
    this.repository = repository;
    // What a wrong clock has dated in the future would otherwise displace each new backup.
    this.histories = SnapshotHistory.byName(call.getSwarmId(),
        repository.stream().filter(each -> !SnapshotTags.time(each).isAfter(now)).toList());
  }

  private Stream<VolumeStepCall> parts() {
    return call.getPartsList().stream().filter(part -> histories.containsKey(part.getVolume()));
  }

  /** The backups whose size it needs and lacks. */
  public List<BackupSnapshot> unmeasured() {
    return parts().flatMap(part -> histories.get(part.getVolume()).unmeasured(part).stream()).toList();
  }

  /** The part of a node's response that follows from the list. */
  public VolumeStepAnswer.Builder findings() {
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    parts().forEach(part -> answer.putParts(part.getVolume(), histories.get(part.getVolume()).review(part).build()));
    return answer;
  }

  /** The ids of the snapshots to remove. A restore point stays whole until none of its data needs it. */
  public List<String> expired() {
    Set<BackupSnapshot> unneeded =
        parts().flatMap(part -> histories.get(part.getVolume()).expired(part).stream()).collect(Collectors.toSet());
    Set<String> neededPoints = repository.stream().filter(each -> each.getTagsList().contains(VolumeBackup.TAG))
        .filter(backup -> !unneeded.contains(backup)).map(RepositoryReview::point).collect(Collectors.toSet());
    Set<String> ids = new LinkedHashSet<>();
    repository.stream().filter(each -> unneeded.contains(each) ? !neededPoints.contains(point(each)) : isOwnPreUpload(each))
        .forEach(each -> ids.add(each.getId()));
    Set<String> remaining =
        repository.stream().map(BackupSnapshot::getId).filter(id -> !ids.contains(id)).collect(Collectors.toSet());
    repository.stream().filter(each -> isOwn(each) && !DataSnapshots.tested(each).isEmpty())
        .filter(result -> !remaining.contains(DataSnapshots.tested(result))).forEach(result -> ids.add(result.getId()));
    return List.copyOf(ids);
  }

  private static String point(BackupSnapshot backup) {
    return DataSnapshots.hasManifest(backup) ? SnapshotTags.run(backup) : backup.getId();
  }

  private boolean isOwnPreUpload(BackupSnapshot snapshot) {
    return isOwn(snapshot) && snapshot.getHost().startsWith(SnapshotTags.PRE_UPLOAD_HOST);
  }

  private boolean isOwn(BackupSnapshot snapshot) {
    return SnapshotTags.swarm(snapshot).equals(call.getSwarmId());
  }
}

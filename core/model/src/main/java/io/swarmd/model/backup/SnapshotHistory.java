package io.swarmd.model.backup;

import static io.swarmd.model.backup.SnapshotTags.time;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.BackupAnomaly;
import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which of a volume's backups is the latest, and which expire (docs/reference/volume-backups.md). Pure.
 *
 * @param repository all its snapshots, the oldest first
 */
public record SnapshotHistory(String volume, String swarmId, List<BackupSnapshot> repository) {

  /** All that can be restored, from any swarm. */
  public List<BackupSnapshot> backups() {
    return repository.stream().filter(each -> each.getHost().equals(volume) && each.getTagsList().contains(VolumeBackup.TAG))
        .toList();
  }

  /** Leaves out what a wrong clock has dated in the future, which would otherwise displace each new backup. */
  public SnapshotHistory upTo(Instant now) {
    return new SnapshotHistory(volume, swarmId, repository.stream().filter(each -> !time(each).isAfter(now)).toList());
  }

  private boolean isOwn(BackupSnapshot snapshot) {
    return !swarmId.isEmpty() && SnapshotTags.swarm(snapshot).equals(swarmId);
  }

  private boolean isShared() {
    return repository.stream().anyMatch(each -> SnapshotTags.isForeign(each, swarmId));
  }

  /** This swarm's backups, and those of unknown origin. */
  private List<BackupSnapshot> candidates() {
    return backups().stream().filter(each -> !SnapshotTags.isForeign(each, swarmId)).toList();
  }

  /** The backups that a time may select: this swarm's, or if there are none, those of others. */
  public List<BackupSnapshot> selectable() {
    return candidates().isEmpty() ? backups() : candidates();
  }

  /** Pairs each of this swarm's backups after that time with the one before it. */
  private List<BackupAnomaly> pairsAfter(Timestamp acceptedUntil) {
    List<BackupAnomaly> pairs = new ArrayList<>();
    Optional<BackupSnapshot> previous = Optional.empty();
    for (BackupSnapshot backup : candidates()) {
      if (previous.isPresent() && isOwn(backup) && time(backup).isAfter(WireTime.instant(acceptedUntil))) {
        pairs.add(BackupAnomaly.newBuilder().setBefore(previous.get()).setAfter(backup).build());
      }
      // One of unknown origin must not hide a difference between two of this swarm.
      if (isOwn(backup) || previous.filter(this::isOwn).isEmpty()) {
        previous = Optional.of(backup);
      }
    }
    return pairs;
  }

  private Stream<BackupAnomaly> anomalies(Timestamp acceptedUntil) {
    return pairsAfter(acceptedUntil).stream().filter(pair -> BackupAnomalies.isAnomaly(pair.getBefore(), pair.getAfter()));
  }

  /** The backups whose size a review needs and lacks. */
  public List<BackupSnapshot> unmeasured(VolumeStepCall call) {
    return pairsAfter(acceptedUntil(call)).stream().flatMap(pair -> Stream.of(pair.getBefore(), pair.getAfter()))
        .filter(backup -> !backup.hasSize()).distinct().toList();
  }

  /** A time after all backups was taken from a wrong clock, and must not exempt them. */
  private Timestamp acceptedUntil(VolumeStepCall call) {
    Instant accepted = WireTime.instant(call.getAcceptedUntil());
    return candidates().stream().allMatch(backup -> time(backup).isBefore(accepted)) ? Timestamp.getDefaultInstance()
        : call.getAcceptedUntil();
  }

  /** The part of a node's response to TIDY that follows from the list. */
  public VolumeStepAnswer.Builder review(VolumeStepCall call) {
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    backups().reversed().stream().filter(this::isOwn).findFirst().map(BackupSnapshot::getTime).ifPresent(answer::setNewest);
    anomalies(acceptedUntil(call)).findFirst().ifPresent(answer::setAnomaly);
    return answer;
  }

  /** What TIDY removes. An anomaly keeps all backups, and so is found again until it is accepted. */
  public List<BackupSnapshot> expired(VolumeStepCall call) {
    Stream<BackupSnapshot> preUploads =
        repository.stream().filter(each -> isOwn(each) && each.getHost().equals(SnapshotTags.preUploadHost(volume)));
    Stream<BackupSnapshot> old = RetentionPolicy.parse(call.getRun().getPlan().getKeep()).filter(_ -> !review(call).hasAnomaly())
        .stream().flatMap(policy -> policy.expired(lineage(WireTime.instant(call.getHomeCreated()))).stream());
    return Stream.concat(preUploads, old).toList();
  }

  /** This swarm's backups with the identity of its newest one. */
  private List<BackupSnapshot> lineage(Instant homeCreated) {
    List<BackupSnapshot> own = backups().stream().filter(this::isOwn).toList();
    List<BackupSnapshot> current =
        own.stream().filter(each -> SnapshotTags.identity(each).equals(SnapshotTags.identity(own.getLast()))).toList();
    if (own.isEmpty() || current.size() < own.size() || !isSoleUser()) {
      return current;
    }
    List<BackupSnapshot> untagged = candidates().stream()
        .filter(each -> time(each).isAfter(homeCreated) && time(each).isBefore(time(own.getFirst()))).toList();
    // The last one stays, as nothing shows that the volume was not replaced after it.
    return Stream.concat(untagged.stream().limit(Math.max(0, untagged.size() - 1)), current.stream()).toList();
  }

  /** Since 0.4, every swarm leaves backups of its own state, with its id, in the targets of its admins. */
  private boolean isSoleUser() {
    return !isShared() && repository.stream().anyMatch(each -> each.getHost().equals(SnapshotTags.SWARM_HOST + swarmId));
  }

  /** Lists the backups, with the one to restore by default or the reason why there is none. */
  public ListVolumeBackupsResponse.Builder list(BackupReview review) {
    ListVolumeBackupsResponse.Builder list = ListVolumeBackupsResponse.newBuilder().setSwarmId(swarmId)
        .addAllSnapshots(backups());
    if (list.getSnapshotsCount() == 0) {
      return list.setNoLatest("the target has no backup of volume " + volume);
    }
    List<String> origins = backups().stream().map(SnapshotTags::swarm).filter(id -> !id.isEmpty()).distinct().toList();
    if (origins.size() == 1 && !origins.contains(swarmId)) {
      // A new swarm takes over from the only one that has backed the volume up.
      return new SnapshotHistory(volume, origins.getFirst(), repository).list(review).setSwarmId(swarmId);
    }
    return doubt(review)
        .map(why -> list.setNoLatest(why + ": choose one from \"swarmctl volume backups " + volume + "\" with --at"))
        .orElseGet(() -> list.setLatest(candidates().getLast().getId()));
  }

  private Optional<String> doubt(BackupReview review) {
    if (candidates().isEmpty()) {
      return Optional.of("all backups of volume " + volume + " are from several other swarms");
    }
    BackupSnapshot newest = candidates().getLast();
    if (!isOwn(newest) && isShared() && !backups().stream().allMatch(each -> SnapshotTags.swarm(each).isEmpty())) {
      return Optional.of("the last backup of volume " + volume + " may be from another swarm");
    }
    // The stored anomaly may have sizes that the list lacks. A later backup that resembles the one before it is good again.
    List<BackupAnomaly> open = Stream.concat(Stream.of(review).filter(BackupReview::hasAnomaly).map(BackupReview::getAnomaly),
        anomalies(review.getAcceptedUntil())).toList();
    return open.stream().filter(anomaly -> open.stream().noneMatch(earlier -> reverts(anomaly, earlier)))
        .filter(anomaly -> !newest.hasSize() || BackupAnomalies.isAnomaly(anomaly.getBefore(), newest))
        .findFirst().map(BackupAnomalies::describe);
  }

  /** Whether the change only brought back the data from before an earlier one, as a restore does. */
  private static boolean reverts(BackupAnomaly change, BackupAnomaly earlier) {
    return time(earlier.getAfter()).isBefore(time(change.getAfter()))
        && !SnapshotTags.identity(change.getBefore()).equals(SnapshotTags.identity(change.getAfter()))
        && SnapshotTags.identity(earlier.getBefore()).equals(SnapshotTags.identity(change.getAfter()));
  }
}

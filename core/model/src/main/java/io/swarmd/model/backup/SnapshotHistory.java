package io.swarmd.model.backup;

import static io.swarmd.model.backup.SnapshotTags.time;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.BackupAnomaly;
import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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

  /** One for each volume with a backup. Each has only those other snapshots that show who uses the repository. */
  public static Map<String, SnapshotHistory> byName(String swarmId, List<BackupSnapshot> repository) {
    Map<Object, BackupSnapshot> users = new LinkedHashMap<>();
    Map<String, List<BackupSnapshot>> backups = new TreeMap<>();
    for (BackupSnapshot snapshot : repository) {
      users.computeIfAbsent(List.of(SnapshotTags.swarm(snapshot), snapshot.getHost().startsWith(SnapshotTags.SWARM_HOST)),
          _ -> snapshot.toBuilder().clearTags().addTags(SnapshotTags.SWARM + SnapshotTags.swarm(snapshot)).build());
      if (snapshot.getTagsList().contains(VolumeBackup.TAG) && VolumeNames.isValid(snapshot.getHost())) {
        backups.computeIfAbsent(snapshot.getHost(), _ -> new ArrayList<>()).add(snapshot);
      }
    }
    Map<String, SnapshotHistory> histories = new TreeMap<>();
    backups.forEach((name, own) ->
        histories.put(name, new SnapshotHistory(name, swarmId, Stream.concat(users.values().stream(), own.stream()).toList())));
    return histories;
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

  /**
   * Those that may be the default. A failed test also puts the untested backups around it in doubt, back to the last one that
   * passed, until another passes.
   */
  public List<BackupSnapshot> trusted() {
    List<BackupSnapshot> all = selectable();
    List<BackupSnapshot> tested = all.stream().filter(backup -> SnapshotTags.test(backup).isPresent()).toList();
    int end = all.size();
    if (!tested.isEmpty() && SnapshotTags.hasFailedTest(tested.getLast())) {
      end = tested.reversed().stream().filter(backup -> !SnapshotTags.hasFailedTest(backup)).findFirst()
          .map(passed -> all.indexOf(passed) + 1).orElse(all.indexOf(tested.getFirst()));
    }
    return all.subList(0, end).stream().filter(backup -> !SnapshotTags.hasFailedTest(backup)).toList();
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
  List<BackupSnapshot> unmeasured(VolumeStepCall call) {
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
  VolumeStepAnswer.Builder review(VolumeStepCall call) {
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    backups().reversed().stream().filter(this::isOwn).findFirst().map(BackupSnapshot::getTime).ifPresent(answer::setNewest);
    anomalies(acceptedUntil(call)).findFirst().ifPresent(answer::setAnomaly);
    return answer;
  }

  /** Those that the volume no longer needs. An anomaly keeps all backups, and so is found again until it is accepted. */
  List<BackupSnapshot> expired(VolumeStepCall call) {
    Optional<RetentionPolicy> policy = RetentionPolicy.parse(call.getRun().getPlan().getKeep());
    if (policy.isEmpty() || review(call).hasAnomaly()) {
      return List.of();
    }
    // The last failure stays too, as the later backups would count as good without it.
    Map<Outcome, BackupSnapshot> lastTested = new EnumMap<>(Outcome.class);
    selectable().forEach(backup -> SnapshotTags.test(backup).ifPresent(outcome -> lastTested.put(outcome, backup)));
    List<BackupSnapshot> trusted = trusted();
    if (!trusted.isEmpty() && trusted.getLast().equals(selectable().getLast())) {
      lastTested.remove(Outcome.FAILED);
    }
    List<BackupSnapshot> kept = new ArrayList<>(lastTested.values());
    trusted.reversed().stream().findFirst().ifPresent(kept::add);
    trusted.reversed().stream().filter(backup -> !SnapshotTags.isDuringDeploy(backup)).findFirst().ifPresent(kept::add);
    return policy.get().expired(lineage(WireTime.instant(call.getHomeCreated()))).stream()
        .filter(backup -> !kept.contains(backup)).toList();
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
        .orElseGet(() -> list.setLatest(trusted().getLast().getId()));
  }

  private Optional<String> doubt(BackupReview review) {
    if (candidates().isEmpty()) {
      return Optional.of("all backups of volume " + volume + " are from several other swarms");
    }
    if (trusted().isEmpty()) {
      return Optional.of("the first tested backup of volume " + volume + " has failed its restore test");
    }
    BackupSnapshot newest = trusted().getLast();
    if (SnapshotTags.isDuringDeploy(newest)) {
      return Optional.of("the last backup of volume " + volume + " was created during an unfinished deploy");
    }
    if (!isOwn(newest) && isShared() && !backups().stream().allMatch(each -> SnapshotTags.swarm(each).isEmpty())) {
      return Optional.of("the last backup of volume " + volume + " may be from another swarm");
    }
    // The stored anomaly may have sizes that the list lacks. A later backup that resembles the one before it is good again.
    List<BackupAnomaly> open = Stream.concat(Stream.of(review).filter(BackupReview::hasAnomaly).map(BackupReview::getAnomaly),
        anomalies(review.getAcceptedUntil())).toList();
    return open.stream().filter(anomaly -> open.stream().noneMatch(earlier -> reverts(anomaly, earlier)))
        .filter(anomaly -> !time(newest).isBefore(time(anomaly.getAfter())))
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

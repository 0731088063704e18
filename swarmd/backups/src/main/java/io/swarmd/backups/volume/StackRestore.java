package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.volume.BackupChoice.Repository;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.StackCopy;
import io.swarmd.model.backup.StackSnapshots;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.stack.StoredStacks;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** One request to restore the data of a stack (docs/services/stack-backups.md, "Restore a stack"). Pure. */
record StackRestore(RestoreStackRequest request, DataRights rights) {

  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}");

  void validate() {
    requireName("stack", request.getStack());
    rights.requireStack(request.getStack());
    if (isCopy()) {
      requireName("copy_name", request.getCopyName());
      rights.requireStack(request.getCopyName());
    }
  }

  private static void requireName(String field, String name) {
    if (!NAME.matcher(name).matches()) {
      throw Refusal.invalidArgument(field + ": a name has up to 63 letters, digits, dots, dashes and underscores");
    }
  }

  private boolean isCopy() {
    return !request.getCopyName().isEmpty();
  }

  private boolean exists(StoreView view) {
    return !StoredStacks.services(view, request.getStack()).isEmpty();
  }

  private List<String> currentData(StoreView view) {
    return StackData.ofStack(request.getStack(), view).stream().filter(StackData::isMeantForBackups).map(StackData::name)
        .toList();
  }

  private BackupTarget target(String data, StoreView view) {
    return RunRequests.target(VolumeBackupRequest.newBuilder().setVolume(data).setTarget(request.getTarget()).build(),
        rights.isAdmin(), view);
  }

  /** Any data of a stack has its owner's targets. */
  private BackupTarget targetOfRemovedStack(StoreView view) {
    return target(request.getStack() + ":/", view);
  }

  /** Those that {@link #begin} needs listed. */
  List<BackupTarget> targets(StoreView view) {
    if (request.getUndo()) {
      return List.of();
    }
    return exists(view) ? currentData(view).stream().map(data -> target(data, view)).distinct().toList()
        : List.of(targetOfRemovedStack(view));
  }

  /** @param repositories by the name of the target */
  RestoreStackResponse begin(Map<String, Repository> repositories, VolumeRun run, Transaction tx) {
    Transaction all = Calls.unfiltered(tx);
    if (request.getUndo()) {
      return new StackUndo(request.getStack(), currentData(all), rights).begin(run, tx);
    }
    if (isCopy() && (!exists(all) || !StoredStacks.services(all, request.getCopyName()).isEmpty())) {
      throw Refusal.failedPrecondition(exists(all)
          ? "stack " + request.getCopyName() + " exists: choose another name for the copy"
          : "stack " + request.getStack() + " has no services to copy: restore and deploy it first");
    }
    BackupChoice choice = BackupChoice.of(locate(repositories, all), at(), all);
    if (!choice.doubts().isEmpty()) {
      throw Refusal.failedPrecondition(choice.doubts().getFirst());
    }
    if (choice.chosen().isEmpty()) {
      throw Refusal.failedPrecondition("stack " + request.getStack() + " has no backup"
          + at().map(time -> " up to " + time + ": \"swarmctl volume backups NAME\" lists the times")
              .orElse(exists(all) ? ": see \"swarmctl backup ls\"" : " and no services: check its name"));
    }
    List<VolumeBackupRequest> requests =
        choice.chosen().keySet().stream().filter(data -> !choice.isWithinAnother(data)).map(this::requestFor).toList();
    requests.forEach(rights::requireFiles);
    RestoreStackResponse.Builder response = RestoreStackResponse.newBuilder().addAllWarnings(choice.warnings())
        .addAllWarnings(StackUndo.warningsBeforeRestore(requests, all)).addAllRestores(choice.begin(requests, run, tx));
    addRevision(response, all);
    return response.build();
  }

  private Optional<Instant> at() {
    return request.hasAt() ? Optional.of(WireTime.instant(request.getAt())) : Optional.empty();
  }

  private Map<String, Repository> locate(Map<String, Repository> repositories, StoreView view) {
    Map<String, Repository> data = new TreeMap<>();
    if (exists(view)) {
      currentData(view).forEach(name -> data.put(name, listed(target(name, view), repositories)));
      return data;
    }
    Repository repository = listed(targetOfRemovedStack(view), repositories);
    Instant last = at().orElse(Instant.MAX);
    List<BackupSnapshot> earlier =
        repository.snapshots().stream().filter(backup -> backup.getTime().getSeconds() <= last.getEpochSecond()).toList();
    StackSnapshots.dataOf(request.getStack(), earlier).forEach(name -> data.put(name, repository));
    return data;
  }

  private Repository listed(BackupTarget target, Map<String, Repository> repositories) {
    return Optional.ofNullable(repositories.get(target.getName()))
        .orElseThrow(() -> Refusal.failedPrecondition("stack " + request.getStack() + " is being changed: try again"));
  }

  private VolumeBackupRequest requestFor(String data) {
    String into = isCopy() ? new StackCopy(request.getStack(), request.getCopyName()).data(data) : data;
    return VolumeBackupRequest.newBuilder().setVolume(into).setSourceVolume(isCopy() ? data : "").setNodeId(request.getNodeId())
        .build();
  }

  private void addRevision(RestoreStackResponse.Builder response, StoreView view) {
    StackHistory history = StoredStacks.history(view, request.getStack()).orElse(StackHistory.getDefaultInstance());
    Instant time = response.getRestoresList().stream().map(restore -> WireTime.instant(restore.getBackupTime()))
        .max(Comparator.naturalOrder()).orElseThrow();
    Optional<StackRevision> then = StackRecord.runningAt(history, time);
    Optional<StackRevision> now = StackRecord.runningAt(history, Instant.MAX);
    if (now.isEmpty() || (then.isPresent() && origin(then.get(), history) == origin(now.get(), history))) {
      return;
    }
    if (!isCopy() && then.filter(StackRevision::getKept).isPresent()) {
      response.setRevision(then.get().getNumber());
    } else {
      response.addWarnings("the stack was deployed after this backup, and "
          + (isCopy() ? "the copy gets today's services" : "keeps no revision of that time: its services stay as they are"));
    }
  }

  /** The deploy that a rollback has copied. */
  private static long origin(StackRevision revision, StackHistory history) {
    if (revision.getRollbackTo() == 0) {
      return revision.getNumber();
    }
    return StackRecord.find(history, revision.getRollbackTo()).map(copied -> origin(copied, history))
        .orElse(revision.getRollbackTo());
  }
}

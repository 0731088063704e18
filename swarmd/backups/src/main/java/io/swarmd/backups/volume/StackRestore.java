package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListRestorePointsResponse;
import io.swarmd.api.v1.RestorePoint;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.api.v1.RestoredServices;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.RestorePoints;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.StackCopy;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.Teams;
import io.swarmd.store.stack.StoredStacks;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * One request to restore the data of a stack (docs/services/stack-backups.md, "Restore a stack").
 *
 * @param requester as {@link ServicesChoice#requester} returns it
 */
record StackRestore(RestoreStackRequest request, DataRights rights, RestoredServices requester) {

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

  /** Blocks while it lists the targets. */
  RestorePoints points(Repositories repositories, StoreView view) {
    List<String> current = currentData(view);
    // Any data of a stack has its owner's targets.
    List<String> names = current.isEmpty() ? List.of(request.getStack() + ":/") : current;
    String usual = BackupPolicies.planOf(BackupPolicies.read(view.get(Table.RESOURCE, BackupPolicies.ID)), request.getStack())
        .map(VolumeBackupPlan::getTarget).filter(name -> BackedUpVolumes.target(names.getFirst(), name, view).isPresent())
        .orElse("");
    String target = request.getTarget().isEmpty() && current.isEmpty() ? usual : request.getTarget();
    Map<String, List<BackupSnapshot>> listed = new TreeMap<>();
    names.stream().map(name -> VolumeBackupRequest.newBuilder().setVolume(name).setTarget(target).build())
        .map(data -> RunRequests.target(data, rights.isAdmin(), view)).distinct()
        .forEach(each -> listed.put(each.getName(), repositories.snapshots(each).stream().filter(this::isEarlyEnough).toList()));
    return BackupChoice.points(request.getStack(), current, listed, view);
  }

  private boolean isEarlyEnough(BackupSnapshot backup) {
    return !request.hasNotAfter() || !SnapshotTags.time(backup).isAfter(WireTime.instant(request.getNotAfter()));
  }

  /** Blocks while it reads the targets, and returns the transaction that begins the restore. */
  Function<Transaction, RestoreStackResponse> prepare(BackupOperation created, Repositories repositories, StoreView view) {
    String stack = request.getStack();
    BackupOperation restore = created.toBuilder().setStack(isCopy() ? request.getCopyName() : stack).build();
    if (request.getUndo()) {
      return tx -> new StackUndo(this, currentData(Calls.unfiltered(tx))).begin(restore, tx);
    }
    requireNewCopy(view);
    Optional<Instant> at = request.hasAt() ? Optional.of(WireTime.instant(request.getAt())) : Optional.empty();
    BackupChoice choice =
        BackupChoice.of(points(repositories, view), currentData(view), keepsServices() && exists(view), at, view);
    choice.requireNoDoubt();
    if (choice.chosen().isEmpty()) {
      throw Refusal.failedPrecondition("stack " + stack + " has no backup"
          + at.map(time -> " up to " + time + ": \"swarmctl stack backups " + stack + "\" lists the times")
              .orElse(exists(view) ? ": see \"swarmctl backup ls\"" : " and no services: check its name"));
    }
    ServicesChoice services = keepsServices() ? ServicesChoice.current(stack, ServicesChoice.describe(choice))
        : ServicesChoice.of(stack, choice, repositories, view);
    if (isCopy() && !services.hasServices(view)) {
      throw Refusal.failedPrecondition("stack " + stack + " has no services to copy: restore and deploy it first");
    }
    List<VolumeBackupRequest> requests =
        choice.chosen().keySet().stream().filter(data -> !choice.isWithinAnother(data)).map(this::requestFor).toList();
    requests.forEach(rights::requireFiles);
    requests.forEach(data -> requireStillOwn(stack, RunRequests.source(data), isCopy(), view));
    return tx -> {
      Transaction all = Calls.unfiltered(tx);
      requireNewCopy(all);
      return response(services).addAllWarnings(choice.warnings()).addAllWarnings(StackUndo.warningsBeforeRestore(requests, all))
          .addAllRestores(choice.begin(requests, withServices(restore, services, all), tx)).build();
    };
  }

  /** Checks the data that a backup names and the stack no longer has. */
  static void requireStillOwn(String stack, String name, boolean isOnlyRead, StoreView view) {
    if (StackData.ofStack(stack, view).stream().anyMatch(data -> data.name().equals(name))) {
      return;
    }
    String advice = ": restore it with \"swarmctl volume restore\", or the rest with --data-only";
    // A team writes the tags in its own target, and they name the data. So an admin restores no more than a member could.
    Optional<Team> team = Teams.policy(view).flatMap(policy -> policy.ownerOf(VolumeNames.owner(stack + ":/")));
    if (team.isPresent()) {
      Rights member = new Rights(Teams.policy(view), false, false, false, List.of(team.get()));
      if (!member.owns(VolumeNames.owner(name)) || (VolumeNames.isDirectory(name) && !member.mayMount(name))) {
        throw Refusal.failedPrecondition(
            "the backup has " + VolumeNames.describe(name) + ", which team " + team.get().getName() + " may not use" + advice);
      }
    }
    if (!isOnlyRead && StackData.ofStack("", view).stream().anyMatch(data -> data.name().equals(name))) {
      throw Refusal.failedPrecondition(
          "the backup has " + VolumeNames.describe(name) + ", which a service outside the stack uses now" + advice);
    }
  }

  boolean keepsServices() {
    return request.getServices() == RestoreStackRequest.Services.KEEP;
  }

  private void requireNewCopy(StoreView view) {
    if (isCopy() && !StoredStacks.services(view, request.getCopyName()).isEmpty()) {
      throw Refusal.failedPrecondition("stack " + request.getCopyName() + " exists: choose another name for the copy");
    }
  }

  RestoreStackResponse.Builder response(ServicesChoice services) {
    if (request.getServices() == RestoreStackRequest.Services.UNSPECIFIED && (isCopy() || !services.change().isEmpty())) {
      throw Refusal.failedPrecondition("services: choose whether they are restored with the data, or upgrade swarmctl");
    }
    return RestoreStackResponse.newBuilder().setServices(services.change()).addAllWarnings(services.warnings());
  }

  BackupOperation withServices(BackupOperation restore, ServicesChoice services, StoreView view) {
    return services.hasServices(view) ? services.addTo(restore, requester.toBuilder().setIsOpen(request.getOpen()).build())
        : restore;
  }

  private VolumeBackupRequest requestFor(String data) {
    String into = isCopy() ? new StackCopy(request.getStack(), request.getCopyName()).data(data) : data;
    return VolumeBackupRequest.newBuilder().setVolume(into).setSourceVolume(isCopy() ? data : "").setNodeId(request.getNodeId())
        .build();
  }

  /** Blocks while it lists the targets. */
  ListRestorePointsResponse list(Repositories repositories, StoreView view) {
    ListRestorePointsResponse.Builder response = ListRestorePointsResponse.newBuilder();
    for (RestorePoints.Point point : points(repositories, view).all()) {
      List<BackupSnapshot> backups = point.data().values().stream().map(RestorePoints.Located::backup).toList();
      BackupSnapshot last = point.last().backup();
      RestorePoint.Builder row = response.addPointsBuilder().setTime(last.getTime()).setRevision(SnapshotTags.revision(last))
          .addAllTargets(point.data().values().stream().map(RestorePoints.Located::target).distinct().toList())
          .addAllData(point.data().keySet()).addAllMissing(point.missing()).setDuringDeploy(SnapshotTags.isDuringDeploy(last))
          .setForeignSwarm(SnapshotTags.isForeign(last, BackedUpVolumes.swarmId(view)) ? SnapshotTags.swarm(last) : "");
      if (backups.stream().allMatch(BackupSnapshot::hasSize)) {
        row.setSize(backups.stream().mapToLong(BackupSnapshot::getSize).sum());
      }
      RestoreTests.worst(backups.stream().flatMap(backup -> SnapshotTags.test(backup).stream()).toList()).ifPresent(row::setTest);
    }
    return response.build();
  }
}

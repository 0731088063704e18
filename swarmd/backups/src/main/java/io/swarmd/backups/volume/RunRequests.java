package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.release.SwarmRelease;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Stores the operations that users ask for. The transactions are not filtered by the caller's rights. */
final class RunRequests {

  /** Each uses the volume's size in disk space for a day. */
  private static final int MAX_REPLACED = 20;

  private RunRequests() {}

  /** Without a stack and parts. */
  static BackupOperation newOperation(Kind kind, Environment environment) {
    return Operation.create(kind, ObjectId.next(environment.random()), "", environment.now()).build();
  }

  /** @param mode for a volume without a plan */
  static OperationPart backup(VolumeBackupRequest request, String mode, StoreView all) {
    String volume = request.getVolume();
    VolumeBackupPlan plan = BackedUpVolumes.plan(volume, all).map(VolumeBackupPlan::toBuilder)
        .orElse(VolumeBackupPlan.newBuilder().setHow(mode)).setTarget(target(request, false, all).getName()).build();
    Optional<Node> home = BackedUpVolumes.home(volume, all);
    Optional<String> obstacle = BackedUpVolumes.obstacle(volume, plan, all)
        .or(() -> home.filter(NodeFitness::down).map(node -> "node " + NodeName.of(node) + " is down"));
    if (obstacle.isPresent()) {
      throw Refusal.failedPrecondition("cannot back up volume " + volume + ": " + obstacle.get());
    }
    return OperationPart.newBuilder().setName(volume).setRun(VolumeRun.newBuilder().setPlan(plan)).build();
  }

  static OperationPart test(VolumeBackupRequest request, StoreView all) {
    String volume = request.getVolume();
    String target = target(request, false, all).getName();
    Optional<Node> home = BackedUpVolumes.home(volume, all).filter(node -> !NodeFitness.down(node));
    Optional<String> obstacle = home.isEmpty() ? Optional.of("no node that is up has it") : BackedUpVolumes.inability(home.get());
    if (obstacle.isPresent()) {
      throw Refusal.failedPrecondition("cannot test the backup of " + VolumeNames.describe(volume) + ": " + obstacle.get());
    }
    return TestSteps.part(volume, target);
  }

  static String source(VolumeBackupRequest request) {
    return request.getSourceVolume().isEmpty() ? request.getVolume() : request.getSourceVolume();
  }

  /** @param adminReads whether the admins' targets count too. They have the backups from before a team got the volume. */
  static BackupTarget target(VolumeBackupRequest request, boolean adminReads, StoreView view) {
    String volume = request.getVolume();
    String name = !request.getTarget().isEmpty() ? request.getTarget()
        : BackedUpVolumes.plan(source(request), view).map(VolumeBackupPlan::getTarget).orElse("");
    return BackedUpVolumes.target(volume, name, view)
        .or(() -> adminReads ? BackedUpVolumes.targetOf("", name, view) : Optional.empty())
        .orElseThrow(() -> Refusal.failedPrecondition(BackedUpVolumes.noTarget(volume, name, view)));
  }

  /** With its run in progress. */
  static VolumeBackupState state(String volume, StoreView all) {
    return VolumeRuns.withRun(new BackupRecords(all, Instant.EPOCH).state(volume).build(), all);
  }

  /** Stores an operation on one volume, and returns its run. */
  static VolumeRun begin(BackupOperation created, OperationPart part, Transaction all) {
    String stack = StackData.of(part.getName(), all).stack();
    return BackupOperations.run(begin(created.toBuilder().setStack(stack).addParts(part).build(), all), part);
  }

  static BackupOperation begin(BackupOperation next, Transaction all) {
    Optional<String> upgrade = SwarmRelease.refusal(all, "a " + BackupOperations.kind(next));
    if (upgrade.isPresent()) {
      throw Refusal.failedPrecondition(upgrade.get());
    }
    BackupRecords records = new BackupRecords(all, WireTime.instant(next.getBegan()));
    for (BackupOperation current : VolumeRuns.active(all)) {
      if (overlap(next, current)) {
        makeWay(next, records.edit(current));
      } else if (next.getKind() == Kind.RESTORE && current.getKind() == Kind.UPKEEP && current.getStep() != Step.WAIT
          && next.getPartsList().stream().anyMatch(part -> targetOf(part).equals(targetOf(current.getParts(0))))) {
        records.edit(current).data().setCancelReason(VolumeBackup.CANCELLED);
      }
    }
    for (OperationPart part : next.getPartsList()) {
      if (part.getDownloadsCount() > 0 && records.state(part.getName()).getReplacedCount() >= MAX_REPLACED) {
        throw Refusal.failedPrecondition("volume " + part.getName() + " was restored too often within a day");
      }
    }
    records.edit(next);
    records.storeIn(all);
    return next;
  }

  private static String targetOf(OperationPart part) {
    return part.getRun().getPlan().getTarget();
  }

  private static boolean overlap(BackupOperation next, BackupOperation current) {
    boolean restoreOneStack = next.getKind() == Kind.RESTORE && current.getKind() == Kind.RESTORE
        && (next.hasServices() || current.hasServices()) && next.getStack().equals(current.getStack());
    return restoreOneStack || BackupOperations.names(next).stream()
        .anyMatch(name -> BackupOperations.names(current).stream().anyMatch(other -> VolumeRuns.affects(name, other)));
  }

  /** A restore comes before a backup, and both before a test. It replaces a restore only if that waits for a lost node. */
  private static void makeWay(BackupOperation next, Operation current) {
    Kind kind = current.data().getKind();
    if (kind == Kind.RESTORE && next.getKind() == Kind.RESTORE
        && (current.step() == Step.VERIFY || isLeftBehind(current, next))) {
      new RestoreSteps(current).supersede();
    } else if (kind != Kind.RESTORE && (current.isCancelled() || next.getKind() == Kind.RESTORE
        || (kind == Kind.TEST && next.getKind() == Kind.BACKUP))) {
      current.data().setCancelReason(VolumeBackup.CANCELLED);
    } else {
      String name = current.parts().getFirst().getName();
      throw Refusal.failedPrecondition(VolumeNames.describe(name) + " is busy: a " + BackupOperations.kind(current.data().build())
          + " " + BackupOperations.describe(current.data().build()) + ": wait, or run \"swarmctl volume cancel " + name + "\"");
    }
  }

  private static boolean isLeftBehind(Operation current, BackupOperation next) {
    Set<String> lost = current.parts().stream().map(OperationPart.Builder::getRun).filter(VolumeRun::hasUnreachableSince)
        .map(VolumeRun::getNodeId).collect(Collectors.toSet());
    return !lost.isEmpty() && next.getPartsList().stream().noneMatch(part -> lost.contains(part.getRun().getNodeId()));
  }

  /** Cancels all that the volume has in progress, and returns the newest. */
  static VolumeRun cancel(String volume, Transaction all) {
    List<BackupOperation> operations = VolumeRuns.of(volume, all);
    if (operations.isEmpty()) {
      throw Refusal.failedPrecondition("volume " + volume + " has no backup or restore in progress");
    }
    BackupRecords records = new BackupRecords(all, Instant.EPOCH);
    operations.forEach(operation -> records.edit(operation).data().setCancelReason(VolumeBackup.CANCELLED)
        .clearIsScheduled());
    records.storeIn(all);
    return state(volume, all).getRun();
  }
}

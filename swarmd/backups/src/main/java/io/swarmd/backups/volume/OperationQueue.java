package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.backup.VolumeRuns;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Decides when a waiting operation may begin. For {@link BackupLoop} and on its thread. */
final class OperationQueue {

  /** Those in progress, by id. One that has just begun counts before that is stored, so that two never begin at once. */
  private final Map<String, BackupOperation> operations = new LinkedHashMap<>();

  void clear() {
    operations.clear();
  }

  void update(BackupOperation operation) {
    if (operation.hasEnded()) {
      operations.remove(operation.getId());
    } else {
      operations.put(operation.getId(), operation);
    }
  }

  void remove(String id) {
    operations.remove(id);
  }

  List<BackupOperation> all() {
    return List.copyOf(operations.values());
  }

  /** What the operation waits for, in words for users. */
  Optional<String> obstacle(BackupOperation waiting, StoreView view) {
    for (BackupOperation other : operations.values()) {
      boolean isRunning = other.getStep() != Step.WAIT && !other.getId().equals(waiting.getId());
      if (isRunning && competes(waiting, other)) {
        return Optional.of(other.getKind() == Kind.UPKEEP ? "old backups are being removed from the target"
            : "another " + BackupOperations.kind(other) + " runs");
      }
    }
    return BackupOperations.names(waiting).stream().flatMap(name -> VolumeRuns.of(name, view).stream())
        .filter(other -> !other.getId().equals(waiting.getId()))
        .filter(other -> other.getStep() != Step.WAIT || isEarlier(other, waiting)).findFirst()
        .map(other -> "its data has a " + BackupOperations.kind(other) + " in progress");
  }

  private static boolean isEarlier(BackupOperation one, BackupOperation other) {
    return Comparator.comparing((BackupOperation each) -> WireTime.instant(each.getBegan())).thenComparing(BackupOperation::getId)
        .compare(one, other) < 0;
  }

  /**
   * restic removes old backups only while nothing else uses the repository, and a node runs one backup and one test at a time.
   */
  private static boolean competes(BackupOperation waiting, BackupOperation running) {
    if (waiting.getKind() == Kind.UPKEEP || running.getKind() == Kind.UPKEEP) {
      return running.getStep() != Step.VERIFY && share(waiting, running, run -> run.getPlan().getTarget());
    }
    return waiting.getKind() == running.getKind() && waiting.getKind() != Kind.RESTORE
        && share(waiting, running, VolumeRun::getNodeId);
  }

  /** An operation that waits for a lost node holds up no other. */
  private static boolean share(BackupOperation waiting, BackupOperation running, Function<VolumeRun, String> resource) {
    return running.getPartsList().stream().map(OperationPart::getRun).filter(run -> !run.hasUnreachableSince()).map(resource)
        .anyMatch(used -> waiting.getPartsList().stream().map(OperationPart::getRun).map(resource).anyMatch(used::equals));
  }
}

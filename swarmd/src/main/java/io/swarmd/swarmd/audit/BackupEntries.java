package io.swarmd.swarmd.audit;

import static io.swarmd.proto.AuditReporter.truncate;

import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Backup calls change internal objects. Their entries describe the user's request instead. Pure. */
final class BackupEntries {

  /** The kind of a line. */
  static final String TARGET = "backup-target";

  private BackupEntries() {}

  /**
   * Completes the line of a transaction; empty for other calls.
   *
   * @param line has the author and the call
   */
  static Optional<Line> describe(Line line, List<Change<?>> changes, StoreView after) {
    return switch (line.get("call")) {
      case "BackUpVolume" -> ofVolume(line, "backup", changes, run -> "to " + run.getPlan().getTarget());
      case "RestoreVolume" -> ofVolume(line, "restore", changes, run -> "backup " + VolumeBackup.shortId(run.getSnapshot())
          + (run.getSourceVolume().isEmpty() ? "" : " of " + run.getSourceVolume()) + " from " + run.getPlan().getTarget()
          + onNode(run, after));
      case "UndoVolumeRestore" -> ofVolume(line, "restore", changes, run -> "undo" + onNode(run, after));
      case "CancelVolumeRun" -> ofVolume(line, "update", changes, run -> "cancel the " + VolumeBackup.kind(run));
      case "AcceptVolumeBackups" -> changed(Resource.class, changes).stream()
          .flatMap(resource -> VolumeBackup.of(resource).stream()).findFirst()
          .map(state -> ofVolume(line, "update", state.getVolume()).with("detail", "accept the change in its backups"));
      case "BackUpStack" -> Optional.of(ofVolumes(line, "backup", changes));
      case "TestStackBackups" -> Optional.of(ofVolumes(line, "backup", changes).with("detail", "restore test"));
      case "RestoreStack", "RestoreLostData" -> Optional.of(ofVolumes(line, "restore", changes));
      case "SetBackupPolicy" -> Optional.of(line.with("action", "update").with("kind", Table.CLUSTER.name())
          .with("detail", "the backup policy"));
      case "AddBackupTarget" -> ofTarget(line, "create", changes);
      case "RemoveBackupTarget" -> ofTarget(line, "remove", changes);
      case "RequestSwarmBackup" -> Optional.of(line.with("action", "backup").with("kind", Table.CLUSTER.name()));
      case "GetBackupKeys" ->
          Optional.of(line.with("action", "read").with("kind", Table.CLUSTER.name()).with("detail", "the keys of its backups"));
      default -> Optional.empty();
    };
  }

  /** A call may also end or cancel the operations in its way. */
  private static List<BackupOperation> operations(List<Change<?>> changes) {
    List<Change<?>> created = changes.stream().filter(change -> change instanceof Change.Created<?>)
        .filter(change -> change.id().startsWith(BackupOperations.resourceId(""))).toList();
    return changed(Resource.class, created.isEmpty() ? changes : created).stream()
        .flatMap(resource -> BackupOperations.of(resource).stream()).toList();
  }

  private static Optional<Line> ofVolume(Line line, String action, List<Change<?>> changes, Function<VolumeRun, String> detail) {
    return operations(changes).stream().findFirst().map(operation -> ofVolumes(line, action, changes)
        .with("detail", truncate(detail.apply(BackupOperations.run(operation, operation.getParts(0))))));
  }

  private static Line ofVolume(Line line, String action, String name) {
    return line.with("action", action).with("kind", Table.VOLUME.name()).with("name", truncate(name));
  }

  private static Line ofVolumes(Line line, String action, List<Change<?>> changes) {
    return ofVolume(line, action, operations(changes).stream().flatMap(operation -> BackupOperations.names(operation).stream())
        .distinct().collect(Collectors.joining(", ")));
  }

  private static String onNode(VolumeRun run, StoreView after) {
    return " on node " + NodeName.of(after.get(Table.NODE, run.getNodeId()), run.getNodeId());
  }

  private static Optional<Line> ofTarget(Line line, String action, List<Change<?>> changes) {
    return changed(Secret.class, changes).stream().flatMap(secret -> TargetSecrets.of(secret).stream()).findFirst()
        .map(target -> line.with("action", action).with("kind", TARGET).with("name", target.getName())
            .with("detail", truncate(target.getRepository() + (target.getReadOnly() ? ", read-only" : ""))));
  }

  private static <T> List<T> changed(Class<T> type, List<Change<?>> changes) {
    return changes.stream().map(Change::object).filter(type::isInstance).map(type::cast).toList();
  }
}

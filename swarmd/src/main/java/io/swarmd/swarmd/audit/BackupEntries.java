package io.swarmd.swarmd.audit;

import static io.swarmd.proto.AuditReporter.truncate;

import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;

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
      case "BackUpVolume", "RestoreVolume" -> changed(Resource.class, changes).stream()
          .flatMap(resource -> VolumeBackup.of(resource).stream()).findFirst().map(state -> ofRun(line, state, after));
      case "AddBackupTarget" -> ofTarget(line, "create", changes);
      case "RemoveBackupTarget" -> ofTarget(line, "remove", changes);
      case "RequestSwarmBackup" -> Optional.of(line.with("action", "backup").with("kind", Table.CLUSTER.name()));
      case "GetBackupKeys" ->
          Optional.of(line.with("action", "read").with("kind", Table.CLUSTER.name()).with("detail", "the keys of its backups"));
      default -> Optional.empty();
    };
  }

  private static Line ofRun(Line line, VolumeBackupState state, StoreView after) {
    VolumeRun run = state.getRun();
    String target = run.getPlan().getTarget();
    return line.with("action", VolumeBackup.isRestore(run) ? "restore" : "backup").with("kind", Table.VOLUME.name())
        .with("name", truncate(state.getVolume())).with("detail", truncate(!VolumeBackup.isRestore(run) ? "to " + target
            : "backup " + VolumeBackup.shortId(run.getSnapshot()) + " from " + target + " on node "
                + NodeName.of(after.get(Table.NODE, run.getNodeId()), run.getNodeId())));
  }

  private static Optional<Line> ofTarget(Line line, String action, List<Change<?>> changes) {
    return changed(Secret.class, changes).stream().flatMap(secret -> TargetSecrets.of(secret).stream()).findFirst()
        .map(target -> line.with("action", action).with("kind", TARGET).with("name", target.getName())
            .with("detail", truncate(target.getRepository())));
  }

  private static <T> List<T> changed(Class<T> type, List<Change<?>> changes) {
    return changes.stream().map(Change::object).filter(type::isInstance).map(type::cast).toList();
  }
}

package io.swarmd.swarmctl.cluster;

import io.swarmd.api.v1.BackupKeys;
import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.GetBackupKeysRequest;
import io.swarmd.api.v1.KeptBackup;
import io.swarmd.api.v1.ListSwarmBackupsRequest;
import io.swarmd.api.v1.RequestSwarmBackupRequest;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Lookup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The commands for automatic swarm backups (docs/operate/recovery.md). */
final class SwarmBackupCommands {

  private static final Flag NOW = Flag.toggle("--now",
      "first create a backup on every manager and in every target, and wait for it");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private record Row(BackupPlace place, KeptBackup backup) {}

  private static final Listing<Row> BACKUPS = Listing.<Row>of(2, row -> row.backup.getName(),
          row -> Output.json(row.place.toBuilder().clearBackups().addBackups(row.backup).build()))
      .column("Place", row -> SwarmBackupRecord.describe(row.place))
      .column("Backup", row -> row.backup.getName())
      .age("Taken", row -> row.backup.getTakenAt());

  private SwarmBackupCommands() {}

  static Command list() {
    return Command.of("backups", "List the automatic twice-daily swarm backups, or create one now", "",
        ArgumentRule.none("backups command takes no arguments"), BACKUPS.flags(NOW), SwarmBackupCommands::show);
  }

  static Command keys() {
    return Command.of("backup-keys", "Print the keys needed for a restore as shell variables", "[target name]",
        ArgumentRule.most(1, "backup-keys command takes at most 1 argument"), List.of(), SwarmBackupCommands::showKeys);
  }

  private static SwarmBackupState state(Invocation in) {
    return in.swarmBackups().listSwarmBackups(ListSwarmBackupsRequest.getDefaultInstance());
  }

  private static void show(Invocation in) {
    boolean failed = in.on(NOW.name()) && backUpNow(in).getPlacesList().stream().anyMatch(place -> !place.getError().isEmpty());
    BACKUPS.show(in, () -> {
      SwarmBackupState state = state(in);
      in.warn(SwarmBackupRecord.problems(state, in.now()));
      if (state.getPlacesCount() == 0) {
        in.err().println("No backup yet: the first is created 10 minutes after a leader is elected, or by " + NOW.name() + ".");
      } else if (!state.hasKeysShownAt() && state.getPlacesList().stream().anyMatch(place -> place.getNodeId().isEmpty())) {
        in.warn(List.of("the keys for the backups in targets have not been saved yet: store the output of "
            + "\"swarmctl cluster backup-keys\""));
      }
      return state.getPlacesList().stream()
          .flatMap(place -> place.getBackupsList().stream().map(backup -> new Row(place, backup))).toList();
    });
    if (failed) {
      throw new CommandException("the backup did not reach every destination");
    }
  }

  /** The request is stored, so a new leader resumes it. */
  private static SwarmBackupState backUpNow(Invocation in) {
    SwarmBackupState state = in.swarmBackups().requestSwarmBackup(RequestSwarmBackupRequest.getDefaultInstance());
    long wanted = state.getRequests();
    while (state.getPlacesCount() == 0 || state.getPlacesList().stream().anyMatch(place -> place.getRequests() < wanted)) {
      in.sleep(POLL_INTERVAL);
      state = Retry.call(in, () -> state(in));
    }
    return state;
  }

  private static void showKeys(Invocation in) {
    BackupKeys keys = in.swarmBackups().getBackupKeys(GetBackupKeysRequest.getDefaultInstance());
    List<BackupTarget> targets = keys.getTargetsList().stream()
        .filter(target -> in.arguments().isEmpty() || target.getName().equals(in.argument())).toList();
    if (targets.isEmpty() && !in.arguments().isEmpty()) {
      throw Lookup.unknown("backup target", in.argument(),
          () -> keys.getTargetsList().stream().map(BackupTarget::getName).toList());
    }
    line(in, "RESTORE_KEY", keys.getRestoreKey());
    line(in, "UNLOCK_KEY", UnlockKey.key(in));
    for (BackupTarget target : targets) {
      Optional<TargetSecrets.Directory> directory = TargetSecrets.directory(target);
      in.out().println("# target " + target.getName() + directory.map(its -> ", on node " + its.node()).orElse(""));
      line(in, "RESTIC_REPOSITORY", directory.map(TargetSecrets.Directory::path).orElse(target.getRepository()));
      line(in, "RESTIC_PASSWORD", target.getPassword());
      line(in, "AWS_ACCESS_KEY_ID", target.getAccessKeyId());
      line(in, "AWS_SECRET_ACCESS_KEY", target.getSecretAccessKey());
      line(in, "AWS_DEFAULT_REGION", target.getRegion());
    }
  }

  private static void line(Invocation in, String variable, String value) {
    if (!value.isEmpty()) {
      in.out().println("export " + variable + "='" + value.replace("'", "'\\''") + "'");
    }
  }
}

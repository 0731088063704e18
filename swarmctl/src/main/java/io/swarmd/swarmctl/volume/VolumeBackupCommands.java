package io.swarmd.swarmctl.volume;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Listing;
import java.time.Instant;
import java.util.List;

/** The commands that create, list, cancel and accept the backups of a volume (docs/services/volume-backups.md). */
final class VolumeBackupCommands {

  static final Flag TARGET = Flag.text("--target", "backup target; defaults to the one in the volume's labels, or the only one");
  static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  static final ArgumentRule ONE = ArgumentRule.one("volume name missing", "the command takes exactly 1 argument");

  private record Row(BackupSnapshot backup, String swarmId) {

    String id() {
      return VolumeBackup.shortId(backup.getId());
    }

    String swarm() {
      String origin = SnapshotTags.swarm(backup);
      if (origin.isEmpty()) {
        return "unknown";
      }
      return origin.equals(swarmId) ? "this" : origin;
    }

    String identity() {
      String identity = SnapshotTags.identity(backup);
      return identity.isEmpty() ? "" : VolumeBackup.shortId(identity) + "/" + SnapshotTags.generation(backup);
    }
  }

  private static final Listing<Row> BACKUPS = Listing.<Row>of(2, Row::id, row -> Output.json(row.backup()))
      .column("ID", Row::id)
      .column("Time", row -> time(row.backup()).toString())
      .column("Holds", row -> SnapshotTags.isDump(row.backup()) ? "dump" : "files")
      .column("Size", row -> row.backup().hasSize() ? Amounts.bytes(row.backup().getSize()) : "unknown")
      .column("Swarm", Row::swarm)
      .column("Identity", Row::identity);

  private VolumeBackupCommands() {}

  static Command backup() {
    return Command.of("backup", "Back up a local volume now, and wait for completion", "<volume name>", ONE, List.of(TARGET),
        in -> {
          CurrentManagers.query(in).requireFor("a backup");
          VolumeRun run = in.volumeBackups().backUpVolume(request(in).setTarget(in.text(TARGET.name())).build());
          VolumeRunWatch.failIfAny(VolumeRunWatch.awaitBackup(in, run.getId()));
        });
  }

  static Command backups() {
    return Command.of("backups", "List the backups of a local volume", "<volume name>", ONE, BACKUPS.flags(TARGET),
        in -> BACKUPS.show(in, () -> {
          ListVolumeBackupsResponse all = list(in, request(in).setTarget(in.text(TARGET.name())));
          return all.getSnapshotsList().stream().map(backup -> new Row(backup, all.getSwarmId())).toList();
        }));
  }

  static Command cancel() {
    return Command.of("cancel", "Cancel the backup or restore of a local volume", "<volume name>", ONE, List.of(), in -> {
      CurrentManagers.query(in).requireFor("a cancellation");
      VolumeRun run = in.volumeBackups().cancelVolumeRun(request(in).build());
      VolumeRun ended = BackupOperations.part(VolumeRunWatch.awaitEnd(in, run.getId()), in.argument()).orElseThrow().getRun();
      String subject = "the " + VolumeBackup.kind(run) + " of volume " + in.argument();
      if (ended.getError().isEmpty()) {
        throw new CommandException(subject + " completed before it could be cancelled");
      }
      in.out().println(subject + " was cancelled" + (ended.hasUnreachableSince() ? ", but its node has not confirmed that" : ""));
    });
  }

  static Command accept() {
    return Command.of("accept", "Accept that a local volume shrank or was replaced, so that its backups expire again",
        "<volume name>", ONE, List.of(), in -> {
          in.volumeBackups().acceptVolumeBackups(request(in).build());
          in.out().println("old backups of volume " + in.argument() + " expire again after its next backup");
        });
  }

  static VolumeBackupRequest.Builder request(Invocation in) {
    return VolumeBackupRequest.newBuilder().setVolume(in.argument());
  }

  static ListVolumeBackupsResponse list(Invocation in, VolumeBackupRequest.Builder request) {
    return in.volumeBackups().listVolumeBackups(request.build());
  }

  static Instant time(BackupSnapshot snapshot) {
    return Instant.ofEpochSecond(snapshot.getTime().getSeconds());
  }
}

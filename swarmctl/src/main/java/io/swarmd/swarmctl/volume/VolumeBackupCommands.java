package io.swarmd.swarmctl.volume;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.feature.Need;
import io.swarmd.model.node.NodeName;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.service.LeaderRelease;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The commands that back a volume up and restore it (docs/services/volume-backups.md). */
final class VolumeBackupCommands {

  private static final Flag TARGET = Flag.text("--target",
      "backup target; defaults to the one in the volume's labels, or the only one");
  private static final Flag AT = Flag.text("--at",
      "use the last backup up to this time, such as 2027-01-31T03:00:00Z or 2027-01-31 (UTC), or the one with this ID");
  private static final Flag NODE = Flag.text("--node", "restore on this node and pin the volume to it");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  private static final ArgumentRule ONE = ArgumentRule.one("volume name missing", "the command takes exactly 1 argument");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  /** Roughly the number of polls that an election and the leader's start may take. */
  private static final int MAX_FAILED_POLLS = 20;

  private static final Listing<BackupSnapshot> BACKUPS = Listing.<BackupSnapshot>of(2, VolumeBackupCommands::id, Output::json)
      .column("ID", VolumeBackupCommands::id)
      .column("Time", snapshot -> time(snapshot).toString())
      .column("Holds", snapshot -> isDump(snapshot) ? "dump" : "files");

  private VolumeBackupCommands() {}

  static Command backup() {
    return Command.of("backup", "Back up a local volume now, and wait for completion", "<volume name>", ONE, List.of(TARGET),
        in -> {
      VolumeRun run = await(in, LeaderRelease.call(in, Need.BACKUPS, () -> in.volumeBackups().backUpVolume(request(in).build())));
      in.out().println("volume " + in.argument() + " is backed up to " + run.getPlan().getTarget());
    });
  }

  static Command backups() {
    return Command.of("backups", "List the backups of a local volume", "<volume name>", ONE, BACKUPS.flags(TARGET),
        in -> BACKUPS.show(in, () -> list(in).getSnapshotsList()));
  }

  static Command restore() {
    return Command.of("restore", "Restore a local volume from a backup, or print a dump", "<volume name>", ONE,
        List.of(AT, NODE, TARGET, FORCE), VolumeBackupCommands::restore);
  }

  private static VolumeBackupRequest.Builder request(Invocation in) {
    return VolumeBackupRequest.newBuilder().setVolume(in.argument()).setTarget(in.text(TARGET.name()));
  }

  private static ListVolumeBackupsResponse list(Invocation in) {
    return LeaderRelease.call(in, Need.BACKUPS, () -> in.volumeBackups().listVolumeBackups(request(in).build()));
  }

  private static String id(BackupSnapshot snapshot) {
    return VolumeBackup.shortId(snapshot.getId());
  }

  private static Instant time(BackupSnapshot snapshot) {
    return Instant.ofEpochSecond(snapshot.getTime().getSeconds());
  }

  private static boolean isDump(BackupSnapshot snapshot) {
    return snapshot.getTagsList().contains(VolumeBackup.DUMP);
  }

  /** A date includes the whole day. */
  private static Predicate<BackupSnapshot> wanted(String typed) {
    if (typed.matches("[0-9a-f]{8,64}")) {
      return snapshot -> snapshot.getId().startsWith(typed);
    }
    try {
      String text = typed.contains(":") ? typed.replaceFirst(" ", "T") : typed + "T23:59:59";
      Instant last = OffsetDateTime.parse(text.matches(".*T[0-9:.]+") ? text + "Z" : text).toInstant();
      return snapshot -> !time(snapshot).isAfter(last);
    } catch (DateTimeParseException unreadable) {
      throw new UsageException(AT.name() + ": write a time such as 2027-01-31T03:00:00Z, a day, or an ID from 'volume backups'");
    }
  }

  private static void restore(Invocation in) {
    Predicate<BackupSnapshot> wanted = in.given(AT.name()) ? wanted(in.text(AT.name()).strip()) : _ -> true;
    ListVolumeBackupsResponse all = list(in);
    BackupSnapshot snapshot = all.getSnapshotsList().reversed().stream().filter(wanted).findFirst().orElseThrow(() ->
        new CommandException("target " + all.getTarget() + " has no " + (all.getSnapshotsCount() == 0 ? "" : "such ")
            + "backup of volume " + in.argument()));
    VolumeBackupRequest.Builder request = request(in).setTarget(all.getTarget()).setSnapshot(snapshot.getId());
    if (isDump(snapshot)) {
      printDump(in, request.build(), time(snapshot));
      return;
    }
    Optional<Node> node = in.given(NODE.name()) ? Optional.of(HomeCommands.node(in, in.text(NODE.name()))) : Optional.empty();
    node.map(Node::getId).ifPresent(request::setNodeId);
    Optional<LocalVolume> present = LocalVolumes.stored(in).stream().filter(volume -> volume.getName().equals(in.argument()))
        .findFirst();
    boolean replaces = present.isPresent();
    if (replaces && !in.on(FORCE.name()) && !in.confirms("This stops the tasks of volume " + in.argument()
        + ", and replaces its files with the backup of " + time(snapshot) + ". The current files are kept for a day."
        + node.map(chosen -> homeMoveNotice(present.get(), chosen)).orElse(""))) {
      throw new CommandException("nothing was restored");
    }
    VolumeRun run = await(in, in.volumeBackups().restoreVolume(request.build()));
    in.out().println("volume " + in.argument() + " on " + new Names(in).node(run.getNodeId())
        + " was restored from the backup of " + time(snapshot));
    if (replaces) {
      in.err().println("The previous files are kept for a day: see \"swarmctl volume ls\".");
    }
  }

  /** The end of the prompt; empty if the home does not change. */
  static String homeMoveNotice(LocalVolume volume, Node chosen) {
    return volume.getNodeId().equals(chosen.getId()) ? ""
        : " Its home moves" + (volume.getNodeName().isEmpty() ? "" : " from " + volume.getNodeName()) + " to "
            + NodeName.of(chosen) + ", and its tasks with it.";
  }

  private static void printDump(Invocation in, VolumeBackupRequest request, Instant time) {
    if (in.given(NODE.name()) || in.drawsOutput()) {
      throw new CommandException("the backup of " + time + " is a dump, which is written to standard output: redirect it to a "
          + "file or a database client, and omit " + NODE.name());
    }
    in.err().println("This is the dump from " + time + ". The volume is not modified.");
    in.volumeBackups().readDump(request).forEachRemaining(part -> {
      in.out().writeBytes(part.getData().toByteArray());
      if (in.out().checkError()) {
        throw new CommandException("cannot write the dump to standard output");
      }
    });
  }

  /** Follows a run to completion, across leader changes. The run continues if this program exits. */
  private static VolumeRun await(Invocation in, VolumeRun begun) {
    String shown = "";
    for (int misses = 0; ; in.sleep(POLL_INTERVAL)) {
      VolumeBackupState state;
      try {
        state = in.volumeBackups().getVolumeBackup(request(in).build());
        misses = 0;
      } catch (StatusRuntimeException failed) {
        if (++misses > MAX_FAILED_POLLS) {
          in.err().println("It may still be running: see \"swarmctl volume ls\".");
          throw failed;
        }
        continue;
      }
      if (!state.getRun().getId().equals(begun.getId())) {
        VolumeRun ended = VolumeBackup.isRestore(begun) ? state.getLastRestore() : state.getLastBackup();
        if (!ended.getId().equals(begun.getId()) || !ended.getError().isEmpty()) {
          throw new CommandException(ended.getId().equals(begun.getId()) ? VolumeBackup.failure(ended)
              : "superseded by another backup or restore: see 'swarmctl volume backups " + in.argument() + "'");
        }
        return ended;
      }
      String doing = VolumeBackup.describeStep(state.getRun());
      if (!doing.equals(shown) && in.drawsErrors()) {
        in.err().println(in.argument() + ": " + doing);
      }
      shown = doing;
    }
  }
}

package io.swarmd.swarmctl.volume;

import static io.swarmd.swarmctl.volume.VolumeBackupCommands.FORCE;
import static io.swarmd.swarmctl.volume.VolumeBackupCommands.ONE;
import static io.swarmd.swarmctl.volume.VolumeBackupCommands.TARGET;
import static io.swarmd.swarmctl.volume.VolumeBackupCommands.list;
import static io.swarmd.swarmctl.volume.VolumeBackupCommands.request;
import static io.swarmd.swarmctl.volume.VolumeBackupCommands.time;

import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.data.HomeCommands;
import io.swarmd.swarmctl.data.LocalVolumes;
import io.swarmd.swarmctl.lookup.Names;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Restores a volume, prints its dump, or undoes a restore (docs/services/volume-backups.md). */
final class VolumeRestoreCommand {

  private static final Flag AT = Flag.text("--at",
      "use the last backup up to this time, such as 2027-01-31T03:00:00Z or 2027-01-31 (UTC), or the one with this ID");
  private static final Flag NODE = Flag.text("--node", "restore on this node and pin the volume to it");
  private static final Flag FROM = Flag.text("--from", "use a backup of this other volume, or with --undo the files in it");
  private static final Flag UNDO = Flag.toggle("--undo", "put back the files that the last restore replaced");

  private VolumeRestoreCommand() {}

  static Command command() {
    return Command.of("restore", "Restore a local volume from a backup, or print a dump", "<volume name>", ONE,
        List.of(AT, FROM, NODE, TARGET, UNDO, FORCE), in -> {
          if (in.on(UNDO.name())) {
            undo(in);
          } else {
            restore(in);
          }
        });
  }

  private static Predicate<BackupSnapshot> wanted(String typed) {
    if (isId(typed)) {
      return snapshot -> snapshot.getId().startsWith(typed);
    }
    Instant last = BackupTime.parse(typed).orElseThrow(() ->
        new UsageException(AT.name() + ": write a time such as 2027-01-31T03:00:00Z, a day, or an ID from 'volume backups'"));
    return snapshot -> !time(snapshot).isAfter(last);
  }

  private static boolean isId(String typed) {
    return typed.matches("[0-9a-f]{8,64}");
  }

  /**
   * A time selects another swarm's backup only if there are no others.
   *
   * @param at empty for the leader's choice
   */
  static Optional<BackupSnapshot> choose(ListVolumeBackupsResponse all, Optional<String> at) {
    if (at.isEmpty() && all.hasNoLatest() && all.getSnapshotsCount() > 0) {
      throw new CommandException(all.getNoLatest());
    }
    List<BackupSnapshot> own = all.getSnapshotsList().stream().filter(each -> !isForeign(each, all)).toList();
    boolean anyOrigin = own.isEmpty() || at.isEmpty() || at.filter(VolumeRestoreCommand::isId).isPresent();
    return (anyOrigin ? all.getSnapshotsList() : own).reversed().stream()
        .filter(at.map(VolumeRestoreCommand::wanted).orElse(each -> each.getId().startsWith(all.getLatest()))).findFirst();
  }

  private static boolean isForeign(BackupSnapshot snapshot, ListVolumeBackupsResponse all) {
    return SnapshotTags.isForeign(snapshot, all.getSwarmId());
  }

  private static void restore(Invocation in) {
    Optional<String> at = in.given(AT.name()) ? Optional.of(in.text(AT.name()).strip()) : Optional.empty();
    // Rejects a malformed time before the target is queried.
    at.ifPresent(VolumeRestoreCommand::wanted);
    String source = in.given(FROM.name()) ? in.text(FROM.name()) : in.argument();
    if (source.isBlank()) {
      throw new UsageException("volume name missing");
    }
    VolumeBackupRequest.Builder request = request(in).setTarget(in.text(TARGET.name())).setSourceVolume(in.text(FROM.name()));
    ListVolumeBackupsResponse all = list(in, request);
    BackupSnapshot snapshot = choose(all, at).orElseThrow(() -> new CommandException("target " + all.getTarget() + " has no "
        + (all.getSnapshotsCount() == 0 ? "" : "such ") + "backup of volume " + source));
    in.warn(testWarnings(snapshot, all, at.isEmpty()));
    if (isForeign(snapshot, all)) {
      in.warn(List.of("this backup is from another swarm, " + SnapshotTags.swarm(snapshot)));
    }
    request.setTarget(all.getTarget()).setSnapshot(snapshot.getId());
    if (SnapshotTags.isDump(snapshot)) {
      printDump(in, request.build(), time(snapshot));
    } else {
      restoreFiles(in, request, snapshot);
    }
  }

  private static List<String> testWarnings(BackupSnapshot chosen, ListVolumeBackupsResponse all, boolean isDefault) {
    if (SnapshotTags.hasFailedTest(chosen)) {
      return List.of("this backup has failed its restore test");
    }
    boolean passesOver = isDefault && all.getSnapshotsList().stream()
        .anyMatch(other -> SnapshotTags.hasFailedTest(other) && time(other).isAfter(time(chosen)));
    return passesOver ? List.of("there are later backups, but a restore test has failed since this one") : List.of();
  }

  private static void restoreFiles(Invocation in, VolumeBackupRequest.Builder request, BackupSnapshot snapshot) {
    CurrentManagers.query(in).requireFor("a restore");
    Optional<Node> node = in.given(NODE.name()) ? Optional.of(HomeCommands.node(in, in.text(NODE.name()))) : Optional.empty();
    node.map(Node::getId).ifPresent(request::setNodeId);
    Optional<LocalVolume> present = LocalVolumes.stored(in).stream().filter(volume -> volume.getName().equals(in.argument()))
        .findFirst();
    // A node may have files at any path, also without a home.
    boolean mayReplace = present.isPresent() || VolumeNames.isDirectory(in.argument());
    if (mayReplace) {
      in.confirm(FORCE, "This stops the tasks of volume " + in.argument()
          + ", and replaces its files with the backup of " + time(snapshot)
          + (snapshot.hasSize() ? " (" + Amounts.bytes(snapshot.getSize()) + ")" : "") + ". The current files are kept for a day."
          + node.flatMap(chosen -> present.map(volume -> homeMoveNotice(volume, chosen))).orElse(""), "nothing was restored");
    }
    VolumeRun ended = VolumeRunWatch.awaitSuccess(in, in.volumeBackups().restoreVolume(request.build()));
    in.out().println(restored(in, ended) + " was restored from the backup of " + time(snapshot));
    if (VolumeBackup.canUndo(in.volumeBackups().getVolumeBackup(request.build()))) {
      in.err().println("The previous files are kept for a day: \"swarmctl volume restore --undo " + in.argument()
          + "\" puts them back.");
    }
  }

  private static String restored(Invocation in, VolumeRun run) {
    return VolumeNames.describe(in.argument()) + " on " + new Names(in).node(run.getNodeId());
  }

  /** The end of the prompt; empty if the home does not change. */
  static String homeMoveNotice(LocalVolume volume, Node chosen) {
    return volume.getNodeId().equals(chosen.getId()) ? ""
        : " Its home moves" + (volume.getNodeName().isEmpty() ? "" : " from " + volume.getNodeName()) + " to "
            + NodeName.of(chosen) + ", and its tasks with it.";
  }

  private static void printDump(Invocation in, VolumeBackupRequest request, Instant time) {
    if (in.given(NODE.name())) {
      throw new CommandException("the backup of " + time + " is a dump, which needs a running database: if its node is lost, "
          + "delete any old copy on the new one, "
          + "start it empty with \"swarmctl volume home " + in.argument() + " " + in.text(NODE.name()) + "\", then omit "
          + NODE.name() + " and redirect the output to the database client");
    }
    if (in.drawsOutput()) {
      throw new CommandException("the backup of " + time + " is a dump, which is written to standard output: redirect it to a "
          + "file or a database client");
    }
    in.err().println("This is the dump from " + time + ". The volume is not modified.");
    in.volumeBackups().readDump(request).forEachRemaining(part -> {
      in.out().writeBytes(part.getData().toByteArray());
      if (in.out().checkError()) {
        throw new CommandException("cannot write the dump to standard output");
      }
    });
  }

  private static void undo(Invocation in) {
    Stream.of(AT, NODE, TARGET).filter(flag -> in.given(flag.name())).findFirst().ifPresent(flag -> {
      throw new UsageException(UNDO.name() + " cannot be combined with " + flag.name());
    });
    CurrentManagers.query(in).requireFor("a restore");
    in.confirm(FORCE, "This stops the tasks of volume " + in.argument()
        + ", and puts back its files from " + (in.given(FROM.name()) ? in.text(FROM.name()) : "before the last restore")
        + ". The current files are kept for a day.", "nothing was changed");
    VolumeRun run = in.volumeBackups().undoVolumeRestore(request(in).setSourceVolume(in.text(FROM.name())).build());
    in.out().println(restored(in, VolumeRunWatch.awaitSuccess(in, run)) + " has its previous files again");
  }
}

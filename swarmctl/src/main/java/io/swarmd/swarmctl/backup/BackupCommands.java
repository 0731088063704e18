package io.swarmd.swarmctl.backup;

import static io.swarmd.swarmctl.backup.KeysFile.ACCESS_KEY;
import static io.swarmd.swarmctl.backup.KeysFile.OTHER_REGION;
import static io.swarmd.swarmctl.backup.KeysFile.PASSWORD;
import static io.swarmd.swarmctl.backup.KeysFile.REGION;
import static io.swarmd.swarmctl.backup.KeysFile.SECRET_KEY;
import static io.swarmd.swarmctl.backup.KeysFile.VARIABLES;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.AddBackupTargetRequest;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ListBackupTargetsRequest;
import io.swarmd.api.v1.ListedTarget;
import io.swarmd.api.v1.RemoveBackupTargetRequest;
import io.swarmd.api.v1.SetBackupPolicyRequest;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.text.PastedText;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Lookup;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands for the targets of backups (docs/services/volume-backups.md). */
public final class BackupCommands {

  private static final Flag KEYS = Flag.text(KeysFile.FLAG, "file with the lines AWS_ACCESS_KEY_ID=... and "
      + "AWS_SECRET_ACCESS_KEY=..., and RESTIC_PASSWORD=... for an existing repository; - reads standard input. Defaults to "
      + "these environment variables");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  private static final Flag READ_ONLY = Flag.toggle("--read-only",
      "only restore from this repository, such as another swarm's, and never write to it");
  private static final Flag ALL = Flag.toggle("--all", "back up all data of the swarm to it, as \"backup enable\" does");
  private static final int PASSWORD_BYTES = 20;
  /** After these, the leader may have created the repository. */
  private static final Set<Status.Code> UNKNOWN_OUTCOME = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED,
      Status.Code.UNKNOWN, Status.Code.ABORTED, Status.Code.INTERNAL, Status.Code.CANCELLED);

  private static final Listing<ListedTarget> TARGETS = Listing.<ListedTarget>of(2, ListedTarget::getName, Output::json)
      .column("Name", ListedTarget::getName)
      .column("Repository", ListedTarget::getRepository)
      .column("Team", ListedTarget::getTeam)
      .age("Added", ListedTarget::getAddedAt)
      .column("Access", target -> target.getReadOnly() ? "read-only" : "read-write");

  private BackupCommands() {}

  public static Group group() {
    return Group.of("backup", "Manage backups and their targets", () -> List.of(
        StackBackupCommands.list(), StackBackupCommands.enable(), StackBackupCommands.disable(), StackBackupCommands.test(),
        Group.of("target", "Manage backup targets", () -> List.of(
            Command.of("add", "Add a target, and create its restic repository if there is none", "<name> <repository>", words -> {
              if (words.size() != 2) {
                throw new UsageException(
                    "add command takes a name and a repository, such as s3:HOST/BUCKET or node:NODE:/DIRECTORY");
              }
            }, List.of(KEYS, READ_ONLY, ALL), BackupCommands::add),
            Command.of("ls", "List targets", "", ArgumentRule.none("ls command takes no arguments"), TARGETS.flags(),
                in -> TARGETS.show(in, () -> targets(in))),
            Command.of("remove", "Remove targets; their backups are kept", "<name>...", ArgumentRule.some("target name missing"),
                List.of(FORCE), in -> in.forEachArgument(name -> remove(in, name))).alias("rm")))));
  }

  private static List<ListedTarget> targets(Invocation in) {
    return in.backupTargets().listBackupTargets(ListBackupTargetsRequest.getDefaultInstance()).getTargetsList();
  }

  private static void add(Invocation in) {
    Map<String, String> keys = in.given(KEYS.name()) ? KeysFile.read(in, in.text(KEYS.name()))
        : VARIABLES.stream().collect(Collectors.toMap(name -> name, name -> in.variable(name).orElse("")));
    boolean readOnly = in.on(READ_ONLY.name());
    if (readOnly && in.on(ALL.name())) {
      throw new UsageException(ALL.name() + " cannot be combined with " + READ_ONLY.name());
    }
    boolean isNew = !readOnly && keys.getOrDefault(PASSWORD, "").isEmpty();
    // Generated here, so that it is known even if the response is lost.
    BackupTarget target = BackupTarget.newBuilder().setName(in.argument()).setReadOnly(readOnly)
        .setPassword(isNew ? newPassword() : keys.getOrDefault(PASSWORD, ""))
        .setRepository(PastedText.trimmed(in.arguments().getLast()))
        .setAccessKeyId(PastedText.trimmed(keys.getOrDefault(ACCESS_KEY, "")))
        .setSecretAccessKey(PastedText.trimmed(keys.getOrDefault(SECRET_KEY, "")))
        .setRegion(Stream.of(OTHER_REGION, REGION).map(name -> PastedText.trimmed(keys.getOrDefault(name, "")))
            .filter(region -> !region.isEmpty()).findFirst().orElse("")).build();
    TargetSecrets.validate(target, ": set that variable, or use " + KEYS.name()).ifPresent(problem -> {
      throw new UsageException(problem);
    });
    // Fails early if no manager responds, before there is a password to save.
    boolean hasOthers = !targets(in).isEmpty();
    boolean created;
    try {
      created = in.backupTargets().addBackupTarget(AddBackupTargetRequest.newBuilder().setTarget(target).build()).getCreated();
    } catch (StatusRuntimeException failed) {
      if (isNew && UNKNOWN_OUTCOME.contains(failed.getStatus().getCode())) {
        in.err().println("The repository may have been created. Save this line, and provide it if you try again:");
        in.out().println(PASSWORD + "=" + target.getPassword());
      }
      throw failed;
    }
    in.err().println("Added target " + target.getName()
        + (created ? " with a new repository." : " with the existing repository.")
        + (isNew ? " Keep this line outside the swarm. It is shown only now, and no backup can be read without it:" : ""));
    if (isNew) {
      in.out().println(PASSWORD + "=" + target.getPassword());
    }
    List<ListedTarget> writable = writableTargets(in);
    if (writable.stream().anyMatch(added -> added.getName().equals(in.argument()) && added.getTeam().isEmpty())) {
      in.err().println("To save the one file that restores the whole swarm: swarmctl cluster backup-keys " + target.getName()
          + " > swarm.keys");
    }
    warnOfSeveral(in, writable);
    if (in.on(ALL.name())) {
      StackBackupCommands.enable(in, SetBackupPolicyRequest.newBuilder().setTarget(target.getName()));
    } else if (!readOnly && !hasOthers) {
      in.err().println("To back up all volumes and directories every night: swarmctl backup enable");
    }
  }

  /** Only the leader knows which team owns the new target. */
  private static List<ListedTarget> writableTargets(Invocation in) {
    try {
      return targets(in).stream().filter(target -> !target.getReadOnly()).toList();
    } catch (StatusRuntimeException unanswered) {
      // The target was added anyway.
      return List.of();
    }
  }

  private static void warnOfSeveral(Invocation in, List<ListedTarget> all) {
    if (all.stream().filter(added -> added.getName().equals(in.argument()))
        .anyMatch(added -> all.stream().filter(each -> each.getTeam().equals(added.getTeam())).count() > 1)) {
      in.warn(List.of("there are several targets now: a volume with backup labels is backed up only if its label "
          + BackupLabels.TO + " names one"));
    }
  }

  private static String newPassword() {
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  private static void remove(Invocation in, String name) {
    List<String> names = targets(in).stream().map(ListedTarget::getName).toList();
    if (!names.contains(name)) {
      throw Lookup.unknown("backup target", name, () -> names);
    }
    in.confirm(FORCE, "No more backups will be sent to " + name
        + ", and its password is deleted from the swarm. Its backups cannot be restored without your copy of the password.",
        "nothing was removed");
    in.backupTargets().removeBackupTarget(RemoveBackupTargetRequest.newBuilder().setName(name).build());
    in.out().println(name);
  }
}

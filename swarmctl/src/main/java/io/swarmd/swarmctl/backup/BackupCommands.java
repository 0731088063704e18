package io.swarmd.swarmctl.backup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.AddBackupTargetRequest;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ListBackupTargetsRequest;
import io.swarmd.api.v1.ListedTarget;
import io.swarmd.api.v1.RemoveBackupTargetRequest;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.feature.Need;
import io.swarmd.model.text.PastedText;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Lookup;
import io.swarmd.swarmctl.service.LeaderRelease;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands for the targets of backups (docs/services/volume-backups.md). */
public final class BackupCommands {

  private static final Flag KEYS = Flag.text("--keys", "file with the lines AWS_ACCESS_KEY_ID=... and "
      + "AWS_SECRET_ACCESS_KEY=..., and RESTIC_PASSWORD=... for an existing repository; - reads standard input. Defaults to "
      + "these environment variables");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  private static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
  private static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";
  private static final String REGION = "AWS_DEFAULT_REGION";
  private static final String PASSWORD = "RESTIC_PASSWORD";
  private static final List<String> VARIABLES = List.of(ACCESS_KEY, SECRET_KEY, REGION, PASSWORD);
  /** "cluster backup-keys" also writes these, and a heading for each target. */
  private static final List<String> IGNORED = List.of("RESTIC_REPOSITORY", "RESTORE_KEY", "UNLOCK_KEY");
  private static final Pattern HEADING = Pattern.compile("# target ([^\\s,]+)(, on node .*)?");
  private static final int PASSWORD_BYTES = 20;
  private static final int MAX_KEYS_FILE_BYTES = 64 << 10;
  /** After these, the leader may have created the repository. */
  private static final Set<Status.Code> UNKNOWN_OUTCOME = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED,
      Status.Code.UNKNOWN, Status.Code.ABORTED, Status.Code.INTERNAL, Status.Code.CANCELLED);

  private static final Listing<ListedTarget> TARGETS = Listing.<ListedTarget>of(2, ListedTarget::getName, Output::json)
      .column("Name", ListedTarget::getName)
      .column("Repository", ListedTarget::getRepository)
      .column("Team", ListedTarget::getTeam)
      .age("Added", ListedTarget::getAddedAt);

  private BackupCommands() {}

  public static Group group() {
    return Group.of("backup", "Manage backups and their targets", () -> List.of(
        Group.of("target", "Manage backup targets", () -> List.of(
            Command.of("add", "Add a target, and create its restic repository if there is none", "<name> <repository>", words -> {
              if (words.size() != 2) {
                throw new UsageException(
                    "add command takes a name and a repository, such as s3:HOST/BUCKET or node:NODE:/DIRECTORY");
              }
            }, List.of(KEYS), BackupCommands::add),
            Command.of("ls", "List targets", "", ArgumentRule.none("ls command takes no arguments"), TARGETS.flags(),
                in -> TARGETS.show(in, () -> targets(in))),
            Command.of("remove", "Remove targets; their backups are kept", "<name>...", ArgumentRule.some("target name missing"),
                List.of(FORCE), in -> in.forEachArgument(name -> remove(in, name))).alias("rm")))));
  }

  private static List<ListedTarget> targets(Invocation in) {
    return LeaderRelease.call(in, Need.BACKUPS,
        () -> in.backupTargets().listBackupTargets(ListBackupTargetsRequest.getDefaultInstance())).getTargetsList();
  }

  private static void add(Invocation in) {
    Map<String, String> keys = in.given(KEYS.name()) ? read(in, in.text(KEYS.name()))
        : VARIABLES.stream().collect(Collectors.toMap(name -> name, name -> in.variable(name).orElse("")));
    boolean isNew = keys.getOrDefault(PASSWORD, "").isEmpty();
    // Generated here, so that it is known even if the response is lost.
    BackupTarget target = BackupTarget.newBuilder().setName(in.argument()).setPassword(isNew ? newPassword() : keys.get(PASSWORD))
        .setRepository(PastedText.trimmed(in.arguments().getLast()))
        .setAccessKeyId(PastedText.trimmed(keys.getOrDefault(ACCESS_KEY, "")))
        .setSecretAccessKey(PastedText.trimmed(keys.getOrDefault(SECRET_KEY, "")))
        .setRegion(PastedText.trimmed(keys.getOrDefault(REGION, ""))).build();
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
    if (hasOthers) {
      warnOfSeveral(in);
    }
  }

  /** Only the leader knows which team owns the new target. */
  private static void warnOfSeveral(Invocation in) {
    List<ListedTarget> all;
    try {
      all = targets(in);
    } catch (StatusRuntimeException unanswered) {
      // The target was added anyway.
      return;
    }
    if (all.stream().filter(added -> added.getName().equals(in.argument()))
        .anyMatch(added -> all.stream().filter(each -> each.getTeam().equals(added.getTeam())).count() > 1)) {
      in.warn(List.of("there are several targets now: a volume is backed up only if its label " + BackupLabels.TO
          + " names one"));
    }
  }

  private static String newPassword() {
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  /** Errors name the line and never repeat it. */
  private static Map<String, String> read(Invocation in, String file) {
    List<String> lines;
    try (InputStream input = file.equals("-") ? in.input() : Files.newInputStream(Path.of(file))) {
      lines = new String(input.readNBytes(MAX_KEYS_FILE_BYTES), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException unreadable) {
      throw new CommandException(KEYS.name() + ": cannot read " + file);
    }
    Map<String, String> keys = new HashMap<>();
    Map<String, Map<String, String>> sections = new TreeMap<>();
    Map<String, String> section = keys;
    for (int at = 0; at < lines.size(); at++) {
      String line = lines.get(at).replace("\ufeff", "").strip().replaceFirst("^export\\s+", "");
      String[] parts = line.split("\\s*=\\s*", 2);
      Matcher heading = HEADING.matcher(line);
      if (heading.matches()) {
        section = sections.computeIfAbsent(heading.group(1), _ -> new HashMap<>());
      } else if (parts.length == 2 && VARIABLES.contains(parts[0])) {
        section.put(parts[0], unquoted(parts[1]));
      } else if (!line.isEmpty() && !line.startsWith("#") && !IGNORED.contains(parts[0])) {
        throw new CommandException(KEYS.name() + ": line " + (at + 1) + " sets none of " + String.join(", ", VARIABLES));
      }
    }
    if (sections.size() > 1 && !sections.containsKey(in.argument())) {
      throw new CommandException(KEYS.name() + ": the file has the keys of the targets " + String.join(", ", sections.keySet())
          + ": use one of these names, or a file with only one target");
    }
    keys.putAll(sections.getOrDefault(in.argument(), section));
    return keys;
  }

  private static String unquoted(String value) {
    String inner = value.replaceFirst("^([\"'])(.*)\\1$", "$2");
    return value.startsWith("'") ? inner.replace("'\\''", "'") : inner;
  }

  private static void remove(Invocation in, String name) {
    List<String> names = targets(in).stream().map(ListedTarget::getName).toList();
    if (!names.contains(name)) {
      throw Lookup.unknown("backup target", name, () -> names);
    }
    if (!in.on(FORCE.name()) && !in.confirms("No more backups will be sent to " + name
        + ", and its password is deleted from the swarm. Its backups cannot be restored without your copy of the password.")) {
      throw new CommandException("nothing was removed");
    }
    in.backupTargets().removeBackupTarget(RemoveBackupTargetRequest.newBuilder().setName(name).build());
    in.out().println(name);
  }
}

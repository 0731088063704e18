package io.swarmd.swarmctl.volume;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.GetBackupOperationRequest;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Follows a backup, a restore or a test to its end, across leader changes. Managers continue if this program exits. */
public final class VolumeRunWatch {

  private static final Duration FIRST_POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  /** Shorter steps are not worth a line. */
  private static final Duration LONG_STEP = Duration.ofSeconds(3);

  /** In this time a node finds a new leader. */
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(30);

  private VolumeRunWatch() {}

  /** Waits for a backup, and prints the result of each part. Returns the failures. */
  public static List<String> awaitBackup(Invocation in, String id) {
    BackupOperation backup = awaitEnd(in, id);
    for (OperationPart part : succeeded(backup)) {
      in.out().println(VolumeNames.describe(part.getName()) + " is backed up to " + part.getRun().getPlan().getTarget());
      in.warn(part.getWarningsList());
    }
    List<String> failures = failures(backup);
    succeeded(backup).stream().map(OperationPart::getDamage).filter(damage -> !damage.isEmpty()).distinct()
        .forEach(damage -> failures.add("the backup was created, but the repository failed its check: " + damage));
    return failures;
  }

  /** Waits for a restore test, and prints the result of each part. Returns the failures. */
  public static List<String> awaitTest(Invocation in, String id) {
    BackupOperation test = awaitEnd(in, id);
    List<String> failures = failures(test);
    for (OperationPart part : succeeded(test)) {
      RestoreTestResult result = part.getTested();
      String subject = VolumeNames.describe(part.getName());
      String text = VisibleText.value(RestoreTests.describe(result));
      if (result.getOutcome() == Outcome.FAILED || result.getOutcome() == Outcome.SKIPPED) {
        failures.add(subject + ": " + text
            + result.getLog().lines().map(line -> "\n  " + VisibleText.value(line)).collect(Collectors.joining()));
      } else {
        in.out().println(subject + ", backup of " + Instant.ofEpochSecond(result.getBackupTime().getSeconds()) + ": " + text);
      }
    }
    return failures;
  }

  /** Waits for all, and prints those that succeed. Returns the failures. */
  public static List<String> awaitRestores(Invocation in, List<DataRestore> restores) {
    List<String> failures = new ArrayList<>();
    for (String id : restores.stream().map(restore -> restore.getRun().getId()).distinct().toList()) {
      BackupOperation ended = awaitEnd(in, id);
      List<String> names = succeeded(ended).stream().map(OperationPart::getName).toList();
      restores.stream().filter(restore -> restore.getRun().getId().equals(id) && names.contains(restore.getName()))
          .forEach(restore -> in.out().println(VolumeNames.describe(restore.getName()) + " on " + restore.getNodeName()
              + (restore.getRun().hasUndo() ? " has its previous files again" : " is restored")));
      failures.addAll(failures(ended));
      if (!names.isEmpty() && !ended.getError().isEmpty()) {
        failures.add(VisibleText.value(ended.getError()) + (ended.getStep() != Step.VERIFY ? ""
            : "\nTo return to the data and services before it: swarmctl stack restore --undo " + ended.getStack()));
      }
    }
    return failures;
  }

  /** One line of a plan. */
  public static String describe(DataRestore restore) {
    String backup = restore.hasBackupTime() ? "the backup of " + Instant.ofEpochSecond(restore.getBackupTime().getSeconds())
        : "the restore in progress";
    return VolumeNames.describe(restore.getName()) + " on " + restore.getNodeName() + ": "
        + (restore.getRun().hasUndo() ? "its files from before the last restore" : backup);
  }

  public static void failIfAny(List<String> failures) {
    if (!failures.isEmpty()) {
      throw new CommandException(String.join("\n", failures));
    }
  }

  /** For an operation on one volume. Returns its run. */
  static VolumeRun awaitSuccess(Invocation in, VolumeRun begun) {
    BackupOperation ended = awaitEnd(in, begun.getId());
    failIfAny(failures(ended));
    return BackupOperations.run(ended, ended.getParts(0));
  }

  private static List<OperationPart> succeeded(BackupOperation operation) {
    return operation.getPartsList().stream().filter(part -> !BackupOperations.hasFailed(part)).toList();
  }

  /** One line for each cause, which names its data unless the command is about one volume. */
  private static List<String> failures(BackupOperation operation) {
    Map<String, List<String>> causes = new LinkedHashMap<>();
    operation.getPartsList().stream().filter(BackupOperations::hasFailed).forEach(part ->
        causes.computeIfAbsent(VolumeBackup.failure(BackupOperations.run(operation, part)), _ -> new ArrayList<>())
            .add(VolumeNames.describe(part.getName())));
    List<String> lines = new ArrayList<>();
    causes.forEach((cause, data) -> lines.add(operation.getPartsCount() == 1 ? cause : String.join(", ", data) + ": " + cause));
    return lines;
  }

  static BackupOperation awaitEnd(Invocation in, String id) {
    long began = in.nanos();
    long lastWithNodes = began;
    long stepBegan = began;
    BackupOperation operation = poll(in, id);
    String shown = "";
    while (!operation.hasEnded()) {
      long now = in.nanos();
      String doing = "the " + BackupOperations.kind(operation) + " " + VisibleText.value(BackupOperations.describe(operation));
      if (operation.getPartsList().stream()
          .noneMatch(part -> part.getRun().hasUnreachableSince() && !BackupOperations.hasFailed(part))) {
        lastWithNodes = now;
      } else if (now - lastWithNodes > NODE_TIMEOUT.toNanos()) {
        throw new CommandException(doing + ". " + whenItEnds(operation));
      }
      if (!doing.equals(shown) && now - stepBegan >= LONG_STEP.toNanos()) {
        in.err().println(doing);
        shown = doing;
      }
      // At most a twentieth of the time is lost.
      in.sleep(Duration.ofNanos(Math.clamp((now - began) / 20, FIRST_POLL_INTERVAL.toNanos(), POLL_INTERVAL.toNanos())));
      Step step = operation.getStep();
      operation = poll(in, id);
      stepBegan = operation.getStep() == step ? stepBegan : in.nanos();
    }
    in.warn(operation.getWarningsList());
    return operation;
  }

  private static String whenItEnds(BackupOperation operation) {
    return operation.getCancelReason().isEmpty()
        ? "It continues when the node returns, unless you run \"swarmctl volume cancel " + operation.getParts(0).getName() + "\""
        : "It ends when the node returns or is removed, or when you restore with --node";
  }

  private static BackupOperation poll(Invocation in, String id) {
    try {
      return Retry.call(in, () -> in.stackBackups().getBackupOperation(GetBackupOperationRequest.newBuilder().setId(id).build()));
    } catch (StatusRuntimeException failed) {
      in.err().println("It may still be running: see \"swarmctl volume ls\".");
      throw failed;
    }
  }
}

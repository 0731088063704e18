package io.swarmd.swarmctl.backup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.BackUpStackResponse;
import io.swarmd.api.v1.DataProtection;
import io.swarmd.api.v1.ListStackDataRequest;
import io.swarmd.api.v1.SetBackupPolicyRequest;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.volume.VolumeRunWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The commands for the backups of whole stacks (docs/services/stack-backups.md). */
public final class StackBackupCommands {

  private static final Flag SCHEDULE =
      Flag.text("--schedule", "when to back up, as a cron expression in UTC; at first " + BackupPolicies.DEFAULT_SCHEDULE);
  private static final Flag KEEP = Flag.text("--keep", "how many backups to keep, such as 10 or 24h,7d,4w,6m,1y; at first 7d,4w");
  private static final Flag TARGET = Flag.text("--target", "backup target; defaults to the one in use, or the only one");
  private static final Flag TESTS = Flag.text("--tests", "when to test restores: weekly or never; at first weekly");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final ArgumentRule OPTIONAL_STACK = ArgumentRule.most(1, "the command takes at most 1 stack");

  private static final Listing<DataProtection> DATA = Listing.<DataProtection>of(2, DataProtection::getName, Output::json)
      .column("Name", DataProtection::getName)
      .column("Node", DataProtection::getNodeName)
      .column("Schedule", data -> data.getPlan().getSchedule())
      .column("Mode", StackBackupCommands::mode)
      .column("Target", data -> data.hasBackupTime() ? data.getBackupTarget() : data.getPlan().getTarget())
      .age("Safe Backup", DataProtection::getBackupTime)
      .column("Last Test", data -> data.hasTested() ? RestoreTests.outcome(data.getTested()) : "")
      .column("Note", DataProtection::getNote);

  private StackBackupCommands() {}

  private static String mode(DataProtection data) {
    if (data.getIsImage()) {
      return "image";
    }
    return data.hasPlan() && BackupLabels.isDump(data.getPlan()) ? "dump" : data.getPlan().getHow();
  }

  static Command enable() {
    return Command.of("enable", "Back up all data of a stack, or of the whole swarm, on a schedule", "[stack]", OPTIONAL_STACK,
        List.of(SCHEDULE, KEEP, TARGET, TESTS), in -> enable(in, SetBackupPolicyRequest.newBuilder().setStack(stack(in))
            .setSchedule(in.text(SCHEDULE.name())).setKeep(in.text(KEEP.name())).setTarget(in.text(TARGET.name()))
            .setTests(in.text(TESTS.name()))));
  }

  /** Prints to standard error, which keeps the output of {@code target add} usable as a key file. */
  static void enable(Invocation in, SetBackupPolicyRequest.Builder request) {
    List<DataProtection> all = set(in, request.setEnabled(true));
    in.err().println("Backups of " + subject(request.getStack()) + " are on, also for data that is added later.");
    for (DataProtection data : all) {
      String plan = !data.hasPlan() ? "not backed up" : mode(data) + " mode, at " + data.getPlan().getSchedule();
      in.err().println("  " + data.getName() + ": " + plan + (data.getNote().isEmpty() ? "" : "; " + data.getNote()));
    }
    all.stream().filter(data -> data.hasPlan() && !data.hasBackupTime() && !data.getStack().isEmpty())
        .map(DataProtection::getStack).distinct()
        .forEach(stack -> in.err().println("To create the first backup now: swarmctl stack backup " + stack));
  }

  static Command disable() {
    return Command.of("disable", "Stop the scheduled backups of a stack, or those of the whole swarm", "[stack]", OPTIONAL_STACK,
        List.of(), in -> {
          List<DataProtection> all = set(in, SetBackupPolicyRequest.newBuilder().setStack(stack(in)));
          in.err().println("Backups of " + subject(stack(in)) + " are off. Existing backups are kept.");
          all.stream().filter(DataProtection::hasPlan)
              .forEach(data -> in.err().println("  " + data.getName() + " is still backed up, by its labels or its stack"));
        });
  }

  private static List<DataProtection> set(Invocation in, SetBackupPolicyRequest.Builder request) {
    return in.stackBackups().setBackupPolicy(request.build()).getDataList()
        .stream().filter(data -> !data.getIsImage()).toList();
  }

  /** An unset variable in a script must not select the whole swarm. */
  private static String stack(Invocation in) {
    if (!in.arguments().isEmpty() && in.argument().isBlank()) {
      throw new UsageException("stack name missing");
    }
    return in.arguments().isEmpty() ? "" : in.argument();
  }

  private static String subject(String stack) {
    return stack.isEmpty() ? "the whole swarm" : "stack " + stack;
  }

  static Command list() {
    return Command.of("ls", "List volumes, directories and images, with the newest backup that outlives their node", "[stack]",
        OPTIONAL_STACK, DATA.flags(), in -> DATA.show(in, () -> data(in)));
  }

  private static List<DataProtection> data(Invocation in) {
    return in.stackBackups().listStackData(ListStackDataRequest.newBuilder().setStack(stack(in)).build()).getDataList();
  }

  public static Command backup() {
    return Command.of("backup", "Back up all data of a stack now, and wait for completion", "<stack>",
        ArgumentRule.one("stack name missing", "backup command takes exactly 1 stack"), List.of(TARGET),
        StackBackupCommands::backUp);
  }

  private static void backUp(Invocation in) {
    // The images are known only from earlier uploads, which say nothing about a target that has just failed.
    VolumeRunWatch.failIfAny(await(in, in.stackBackups()::backUpStack, VolumeRunWatch::awaitBackup));
    List<String> failures = new ArrayList<>();
    for (DataProtection image : awaitImages(in)) {
      if (image.hasBackupTime() || image.getIsUnsafe()) {
        in.out().println("image " + image.getName() + " is backed up to " + image.getBackupTarget());
      } else {
        failures.add("image " + image.getName() + ": " + image.getNote());
      }
    }
    VolumeRunWatch.failIfAny(failures);
  }

  /** Managers back them up by themselves, once the stack's backups are on. */
  private static List<DataProtection> awaitImages(Invocation in) {
    for (; ; in.sleep(POLL_INTERVAL)) {
      List<DataProtection> images = dataUnlessRemoved(in).stream().filter(DataProtection::getIsImage).toList();
      if (images.stream().noneMatch(DataProtection::getIsPending)) {
        return images;
      }
    }
  }

  static Command test() {
    return Command.of("test", "Restore a stack's latest backup on the side, and start its services on it", "<stack>",
        ArgumentRule.one("stack name missing", "test command takes exactly 1 stack"), List.of(TARGET),
        in -> VolumeRunWatch.failIfAny(await(in, in.stackBackups()::testStackBackups, VolumeRunWatch::awaitTest)));
  }

  /** The stack may be removed during its backup. */
  private static List<DataProtection> dataUnlessRemoved(Invocation in) {
    try {
      return Retry.call(in, () -> data(in));
    } catch (StatusRuntimeException failure) {
      if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw failure;
      }
      return List.of();
    }
  }

  /** Returns the failures. */
  private static List<String> await(Invocation in, Function<BackUpStackRequest, BackUpStackResponse> start,
      BiFunction<Invocation, String, List<String>> watch) {
    BackUpStackRequest request = BackUpStackRequest.newBuilder().setStack(stack(in)).setTarget(in.text(TARGET.name())).build();
    CurrentManagers.query(in).requireFor("a backup or its test");
    BackUpStackResponse begun = start.apply(request);
    in.warn(begun.getWarningsList());
    try (InterruptNotice _ = new InterruptNotice(in, "No longer waiting: managers continue; see 'swarmctl volume ls'")) {
      return begun.getRunsMap().values().stream().findAny().map(run -> watch.apply(in, run.getId())).orElse(List.of());
    }
  }
}

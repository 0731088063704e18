package io.swarmd.swarmctl.stack;

import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.data.HomeCommands;
import io.swarmd.swarmctl.volume.BackupTime;
import io.swarmd.swarmctl.volume.VolumeRunWatch;
import java.util.Comparator;
import java.util.List;

/** Returns a stack to a time, copies it, or undoes that (docs/services/stack-backups.md, "Restore a stack"). */
record StackRestoreCommand(Invocation in, RestoreStackRequest request) {

  private static final Flag AS = Flag.text("--as", "leave the stack as it is, and create a copy with this name");
  private static final Flag OPEN = Flag.toggle("--open", "let the copy run its schedules and reach other systems");
  private static final Flag DATA_ONLY = Flag.toggle("--data-only", "keep the current services, also if the backup is older");
  private static final Flag NODE = Flag.text("--node", "restore all data on this node and pin it there");
  private static final Flag TARGET = Flag.text("--target", "backup target; defaults to the one in use, or the only one");
  private static final Flag UNDO = Flag.toggle("--undo", "put back the files and services that the last restore replaced");
  private static final Flag DRY_RUN = Flag.toggle("--dry-run", "only show the plan");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");

  static Command command() {
    return Command.of("restore", "Return a stack's data and services to the time of a backup, or copy it", "<stack>",
        ArgumentRule.one("stack name missing", "restore command takes exactly 1 stack"),
        List.of(BackupTime.FLAG, AS, OPEN, DATA_ONLY, NODE, TARGET, UNDO, DRY_RUN, FORCE),
        in -> new StackRestoreCommand(in, request(in)).run());
  }

  private static RestoreStackRequest request(Invocation in) {
    for (Flag flag : List.of(BackupTime.FLAG, AS, NODE, TARGET)) {
      if (in.given(flag.name()) && (in.on(UNDO.name()) || in.text(flag.name()).isBlank())) {
        throw new UsageException(flag.name() + (in.on(UNDO.name()) ? " cannot be combined with " + UNDO.name() : " is empty"));
      }
    }
    if (in.on(OPEN.name()) && !in.given(AS.name())) {
      throw new UsageException(OPEN.name() + " needs " + AS.name());
    }
    RestoreStackRequest.Builder request = RestoreStackRequest.newBuilder().setStack(in.argument())
        .setTarget(in.text(TARGET.name())).setCopyName(in.text(AS.name())).setUndo(in.on(UNDO.name())).setOpen(in.on(OPEN.name()))
        .setServices(in.on(DATA_ONLY.name()) ? RestoreStackRequest.Services.KEEP : RestoreStackRequest.Services.RESTORE);
    BackupTime.of(in).map(WireTime::timestamp).ifPresent(request::setAt);
    if (in.given(NODE.name())) {
      request.setNodeId(HomeCommands.node(in, in.text(NODE.name())).getId());
    }
    return request.build();
  }

  private boolean isCopy() {
    return !request.getCopyName().isEmpty();
  }

  private void run() {
    CurrentManagers.query(in).requireFor("a restore");
    if (in.on(DRY_RUN.name())) {
      print(in.stackBackups().planStackRestore(request));
      return;
    }
    // Each of the two calls lists the target.
    RestoreStackResponse begun = in.stackBackups().restoreStack(in.on(FORCE.name()) ? request : confirmed());
    if (in.on(FORCE.name())) {
      print(begun);
    }
    try (InterruptNotice _ = new InterruptNotice(in, "No longer waiting: managers continue the restore; see 'swarmctl status'")) {
      VolumeRunWatch.failIfAny(VolumeRunWatch.awaitRestores(in, begun.getRestoresList()));
    }
    advise();
  }

  private RestoreStackRequest confirmed() {
    RestoreStackResponse plan = in.stackBackups().planStackRestore(request);
    print(plan);
    in.confirm(FORCE, isCopy() ? "This starts a second " + request.getStack() + ", with its settings and secrets."
        : "This stops the stack's tasks, and replaces its data. The current files are kept for a day.", "nothing was restored");
    RestoreStackRequest.Builder confirmed = request.toBuilder();
    // A backup may have been created since the plan was shown.
    plan.getRestoresList().stream().filter(DataRestore::hasBackupTime).map(DataRestore::getBackupTime)
        .max(Comparator.comparing(WireTime::instant)).ifPresent(confirmed::setNotAfter);
    return confirmed.build();
  }

  private void print(RestoreStackResponse plan) {
    if (!plan.getServices().isEmpty()) {
      in.out().println("services: " + plan.getServices());
    }
    plan.getRestoresList().forEach(restore -> in.out().println(VolumeRunWatch.describe(restore)));
    in.out().flush();
    in.warn(plan.getWarningsList());
    if (request.getOpen()) {
      in.warn(List.of("the copy can reach the internet: its jobs and workers may send mail or call other systems"));
    }
  }

  private void advise() {
    String stack = request.getStack();
    if (isCopy()) {
      in.err().println("Stack " + request.getCopyName() + " runs, without published ports"
          + (request.getOpen() ? " and routes." : ", routes, schedules and access to other systems."));
    } else if (StackCommands.services(in, stack).isEmpty()) {
      in.err().println("Stack " + stack + " has no services. To start it on this data: swarmctl stack deploy " + stack);
    } else if (!request.getUndo()) {
      in.err().println("The previous files are kept for a day: \"swarmctl stack restore --undo " + stack + "\" puts them back.");
    }
  }
}

package io.swarmd.swarmctl.stack;

import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.data.HomeCommands;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import io.swarmd.swarmctl.volume.BackupTime;
import io.swarmd.swarmctl.volume.VolumeRunWatch;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Returns a stack to a time, copies it, or undoes that (docs/services/stack-backups.md, "Restore a stack"). */
record StackRestoreCommand(Invocation in, RestoreStackRequest request) {

  private static final Flag AS = Flag.text("--as", "leave the stack as it is, and create a copy with this name");
  private static final Flag DATA_ONLY = Flag.toggle("--data-only", "keep the current services, also if the backup is older");
  private static final Flag NODE = Flag.text("--node", "restore all data on this node and pin it there");
  private static final Flag TARGET = Flag.text("--target", "backup target; defaults to the one in use, or the only one");
  private static final Flag UNDO = Flag.toggle("--undo", "put back the files that the last restore replaced");
  private static final Flag DRY_RUN = Flag.toggle("--dry-run", "only show the plan");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");

  static Command command() {
    return Command.of("restore", "Return a stack's data and services to the time of a backup, or copy it", "<stack>",
        ArgumentRule.one("stack name missing", "restore command takes exactly 1 stack"),
        List.of(BackupTime.FLAG, AS, DATA_ONLY, NODE, TARGET, UNDO, DRY_RUN, FORCE),
        in -> new StackRestoreCommand(in, request(in)).run());
  }

  private static RestoreStackRequest request(Invocation in) {
    for (Flag flag : List.of(BackupTime.FLAG, AS, NODE, TARGET)) {
      if (in.given(flag.name()) && (in.on(UNDO.name()) || in.text(flag.name()).isBlank())) {
        throw new UsageException(flag.name() + (in.on(UNDO.name()) ? " cannot be combined with " + UNDO.name() : " is empty"));
      }
    }
    RestoreStackRequest.Builder request = RestoreStackRequest.newBuilder().setStack(in.argument())
        .setTarget(in.text(TARGET.name())).setCopyName(in.text(AS.name())).setUndo(in.on(UNDO.name()));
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
    CurrentManagers managers = CurrentManagers.query(in);
    RestoreStackResponse plan = in.stackBackups().planStackRestore(request);
    long revision = in.on(DATA_ONLY.name()) ? 0 : plan.getRevision();
    if (revision != 0 || isCopy()) {
      managers.requireFor("a restore of a stack's services");
    }
    Optional<CopiedStack> copy = isCopy() ? Optional.of(CopiedStack.of(in, request, plan)) : Optional.empty();
    if (revision != 0) {
      in.out().println("services: revision " + revision);
    }
    plan.getRestoresList().forEach(restore -> in.out().println(VolumeRunWatch.describe(restore)));
    in.out().flush();
    in.warn(plan.getWarningsList());
    copy.ifPresent(stack -> in.warn(stack.warnings()));
    if (in.on(DRY_RUN.name())) {
      return;
    }
    in.confirm(FORCE, isCopy() ? "This starts a second " + request.getStack() + ", with its settings and secrets."
        : "This stops the tasks with this data, and replaces it. The current files are kept for a day.", "nothing was restored");
    if (revision != 0) {
      rollBack(revision);
    }
    restoreData(plan, revision);
    copy.ifPresentOrElse(CopiedStack::deploy, this::advise);
  }

  /** Comes first, as a newer version would migrate the restored data again. The old one may fail until it has its data. */
  private void rollBack(long revision) {
    String stack = request.getStack();
    RollBackStackRequest rollback = RollBackStackRequest.newBuilder().setStack(stack).setRevision(revision)
        .setOptions(RevisionProgress.options(in).toBuilder().setUnverified(true)).build();
    ApplyStackResponse response =
        RevisionProgress.retry(in, stack, () -> in.stacks().withDeadlineAfter(StackSubmission.TIMEOUT).rollBackStack(rollback));
    in.warn(response.getRevision().getNotesList());
    new RevisionProgress(in, stack, response).awaitWrites();
    in.out().println("Rolled back the services to revision " + revision);
  }

  private void restoreData(RestoreStackResponse plan, long revision) {
    RestoreStackRequest.Builder confirmed = request.toBuilder();
    // A backup may have been created since the plan was shown.
    plan.getRestoresList().stream().filter(DataRestore::hasBackupTime).map(DataRestore::getBackupTime)
        .max(Comparator.comparing(WireTime::instant)).ifPresent(confirmed::setAt);
    List<DataRestore> begun = in.stackBackups().restoreStack(confirmed.build()).getRestoresList();
    try (InterruptNotice _ = new InterruptNotice(in, "No longer waiting: managers continue the restore; see 'swarmctl status'"
        + (isCopy() ? ", then repeat the command" : ""))) {
      List<String> failures = VolumeRunWatch.awaitRestores(in, begun);
      if (!failures.isEmpty()) {
        throw new CommandException(String.join("\n", failures)
            + (revision == 0 ? "" : "\nThe services have revision " + revision + ": repeat the command, or deploy again."));
      }
    }
  }

  private void advise() {
    String stack = request.getStack();
    if (StackCommands.services(in, stack).isEmpty()) {
      in.err().println("Stack " + stack + " has no services. To start it on this data: swarmctl stack deploy " + stack);
    } else if (!request.getUndo()) {
      in.err().println("The previous files are kept for a day: \"swarmctl stack restore --undo " + stack + "\" puts them back.");
    }
  }
}

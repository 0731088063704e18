package io.swarmd.swarmctl.stack;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Values;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DiffStackRequest;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.service.VersionCommands;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import java.util.List;

/** Lists and compares the revisions of a stack, and rolls it back. */
final class RevisionCommands {

  private static final Flag TO = Flag.text("--to", "", "the revision to return to; by default the last good one");

  private record Difference(String service, SpecDifference change) {

    String json() {
      return Output.json(Struct.newBuilder().putFields("service", Values.of(service))
          .putFields("field", Values.of(change.field())).putFields("before", Values.of(change.before()))
          .putFields("after", Values.of(change.after())).build());
    }
  }

  private static final Listing<StackRevision> REVISIONS = Listing.<StackRevision>of(
      2, revision -> Long.toString(revision.getNumber()), revision -> Output.json(revision.toBuilder().clearSteps().build()))
      .column("Revision", revision -> Long.toString(revision.getNumber()))
      .age("Created", StackRevision::getCreatedAt)
      .column("Author", StackRevision::getAuthor)
      .column("State", RevisionText::state)
      .column("Changes", RevisionText::changes)
      .column("Detail", RevisionText::detail);

  private static final Listing<Difference> DIFFERENCES = Listing.<Difference>of(2, Difference::service, Difference::json)
      .column("Service", Difference::service)
      .column("Field", row -> row.change.field())
      .column("Before", row -> row.change.before())
      .column("After", row -> row.change.after());

  private RevisionCommands() {}

  static Command history() {
    return Command.of("history", "Show the revisions of a stack and the results of their deploys", "<stack>",
        ArgumentRule.one("stack missing", "history command takes exactly 1 argument"), REVISIONS.flags(),
        in -> REVISIONS.show(in, () -> in.stacks()
            .getStackHistory(GetStackHistoryRequest.newBuilder().setStack(in.argument()).build()).getRevisionsList()));
  }

  static Command diff() {
    return Command.of("diff", "Compare two revisions; by default the last good one with the current services",
        "<stack> [<revision> [<revision>]]", ArgumentRule.some("stack missing"), DIFFERENCES.flags(),
        in -> DIFFERENCES.show(in, () -> differences(in)));
  }

  static Command rollback() {
    return Command.of("rollback", "Return a stack to an earlier revision; runs no jobs and reverts no data", "<stack>",
        ArgumentRule.one("stack missing", "rollback command takes exactly 1 argument; for a revision, use --to"),
        Flag.together(List.of(TO), RevisionProgress.FLAGS), RevisionCommands::rollBack);
  }

  private static List<Difference> differences(Invocation in) {
    List<Long> numbers = in.arguments().stream().skip(1).map(RevisionCommands::number).toList();
    if (numbers.size() > 2) {
      throw new UsageException("diff command takes a stack and at most 2 revisions");
    }
    DiffStackRequest request = DiffStackRequest.newBuilder().setStack(in.arguments().getFirst())
        .setFrom(numbers.isEmpty() ? 0 : numbers.getFirst()).setTo(numbers.size() < 2 ? 0 : numbers.getLast()).build();
    return in.stacks().diffStack(request).getServicesList().stream()
        .flatMap(service -> RevisionText.differences(service, (old, next) -> VersionCommands.differences(in, old, next)).stream()
            .map(change -> new Difference(service.getName(), change))).toList();
  }

  private static long number(String text) {
    if (!text.matches("[1-9]\\d{0,17}")) {
      throw new UsageException("'" + text + "' is not the number of a revision: see 'stack history'");
    }
    return Long.parseLong(text);
  }

  private static void rollBack(Invocation in) {
    String stack = in.argument();
    RollBackStackRequest request = RollBackStackRequest.newBuilder().setStack(stack).setOptions(RevisionProgress.options(in))
        .setRevision(in.given(TO.name()) ? number(in.text(TO.name())) : 0).build();
    CurrentManagers managers = CurrentManagers.query(in);
    // Fails at once if no manager is there.
    List<Service> services = StackCommands.servicesOrFail(in, stack);
    managers.requireFor("a stack rollback");
    ApplyStackResponse response =
        RevisionProgress.retry(in, stack, () -> in.stacks().withDeadlineAfter(StackSubmission.TIMEOUT).rollBackStack(request));
    StackRevision plan = response.getRevision();
    in.out().println("Rolling back stack " + stack + " to revision " + plan.getRollbackTo());
    plan.getStepsList().forEach(step -> DeployReport.print(in, step));
    DeployReport.printMethods(in, response);
    in.warn(plan.getNotesList());
    in.warn(response.getWarningsList());
    new RevisionProgress(in, stack, response).follow(() -> services.stream().filter(service -> !service.hasJobStatus()).toList());
  }
}

package io.swarmd.swarmctl.service.progress;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployOptions;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Deadline;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.logs.LogTail;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Shows a deploy that managers run, and exits with their outcome. */
public final class RevisionProgress {

  private static final Flag WAIT =
      Flag.toggle("--wait", "wait for the result, showing progress, and fail if the stack does not work (the default)");
  private static final Flag DETACH = Flag.toggle("--detach", "-d", "exit without waiting for the result");
  private static final Flag WAIT_STABLE = Flag.toggle("--wait-stable", "also wait until managers stop watching the new version");
  public static final List<Flag> FLAGS = List.of(WAIT, DETACH, Progress.TIMEOUT, WAIT_STABLE, Progress.QUIET);
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(20);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  private final Invocation in;
  private final String stack;
  private final ApplyStackResponse submitted;
  private final long number;

  public RevisionProgress(Invocation in, String stack, ApplyStackResponse submitted) {
    this.in = in;
    this.stack = stack;
    this.submitted = submitted;
    this.number = submitted.getRevision().getNumber();
  }

  /** Whether a command with {@link #FLAGS} waits for the result. */
  public static boolean isWanted(Invocation in) {
    return in.on(WAIT_STABLE.name()) || (in.given(WAIT.name()) ? in.on(WAIT.name()) : !in.on(DETACH.name()));
  }

  /** The options of a new request. */
  public static DeployOptions options(Invocation in) {
    DeployOptions.Builder options =
        DeployOptions.newBuilder().setRequestId(Long.toHexString(ThreadLocalRandom.current().nextLong()));
    if (in.given(Progress.TIMEOUT.name())) {
      options.setStuckTimeout(WireTime.span(in.span(Progress.TIMEOUT.name())));
    }
    return options.build();
  }

  /** Like {@link Retry#call}, and says where to find the result if managers do not return. */
  public static <R> R retry(Invocation in, String stack, Supplier<R> call) {
    try {
      return Retry.call(in, call);
    } catch (StatusRuntimeException failed) {
      if (Retry.isTemporary(failed)) {
        in.err().println("the result of the deploy is unknown; see 'stack history " + stack + "'");
      }
      throw failed;
    }
  }

  /**
   * With {@code --detach}, it returns once managers have written what need not wait.
   *
   * @param unchanged the stack's services, for a deploy without a revision
   */
  public void follow(Supplier<List<Service>> unchanged) {
    if (number == 0) {
      if (isWanted(in)) {
        StackProgress.follow(in, stack, new StackProgress.Deployed(unchanged.get(), WireTime.instant(submitted.getAt())));
      }
      return;
    }
    try (InterruptNotice _ = new InterruptNotice(in,
        "No longer waiting: managers continue the deploy of stack " + stack + "; see 'stack history " + stack + "'")) {
      StackRevision revision = isWanted(in) ? awaitOutcome() : awaitFirstWrites();
      if (revision.hasFailure()) {
        throw failure(revision);
      }
      if (isWanted(in)) {
        printChecks(revision);
      }
    }
  }

  private void printChecks(StackRevision revision) {
    if (!in.on(Progress.QUIET.name())) {
      revision.getStepsList().stream().flatMap(step -> RevisionText.checked(step).stream()).map(VisibleText::value)
          .forEach(in.err()::println);
    }
    in.warn(revision.getWarningsList());
  }

  private StackRevision read() {
    StackHistory history = retry(in, stack, () -> in.stacks().withDeadlineAfter(REQUEST_TIMEOUT)
        .getStackHistory(GetStackHistoryRequest.newBuilder().setStack(stack).build()));
    return StackRecord.find(history, number)
        .orElseThrow(() -> new CommandException("revision " + number + " of stack " + stack + " no longer exists"));
  }

  /** Returns once managers have written the services, whether or not these start. */
  public void awaitWrites() {
    if (number == 0) {
      return;
    }
    StackRevision revision = readAfterWrites();
    if (revision.hasFailure()) {
      throw failure(revision);
    }
  }

  private StackRevision readAfterWrites() {
    StackRevision revision = read();
    while (isOpen(revision) && revision.getWaitsFor().isEmpty()) {
      in.sleep(SHORT_INTERVAL);
      revision = read();
    }
    return revision;
  }

  private StackRevision awaitFirstWrites() {
    StackRevision revision = readAfterWrites();
    boolean continues = revision.getStepsList().stream()
        .anyMatch(step -> step.getVerified() || step.getProgress() == DeployStep.Progress.PENDING);
    if (revision.getState() == State.APPLYING && continues) {
      Progress.display(in).printLine("Managers continue the deploy; for its result, see 'stack history " + stack + "'");
    }
    return revision;
  }

  private static boolean isOpen(StackRevision revision) {
    return revision.getState() == State.APPLYING || revision.getState() == State.RESTORING;
  }

  private StackRevision awaitOutcome() {
    StackProgress services = new StackProgress(in, stack);
    Deadline deadline = in.deadline(Progress.TIMEOUT.name());
    Instant submittedAt = WireTime.instant(submitted.getAt());
    for (long began = in.nanos();; in.sleep(services.nextInterval())) {
      StackRevision revision = read();
      services.show(revision, submittedAt.plusNanos(in.nanos() - began));
      if (in.on(WAIT_STABLE.name()) ? !StackRecord.isActive(revision) : !isOpen(revision)) {
        return revision;
      }
      if (deadline.isExpired()) {
        Duration limit = in.span(Progress.TIMEOUT.name());
        throw revision.hasFailure() ? failure(revision) : new CommandException(services.late(revision.getWaitsFor(), limit)
            .orElse("stack " + stack + " did not converge within " + Durations.format(limit))
            + "\nManagers continue the deploy (" + VisibleText.value(RevisionText.detail(revision)) + ")");
      }
    }
  }

  private CommandException failure(StackRevision revision) {
    DeployFailure failure = revision.getFailure();
    String message = VisibleText.value(failure.getMessage());
    if (revision.getState() == State.SUPERSEDED) {
      return new CommandException("revision " + number + " of stack " + stack + " was superseded: " + message);
    }
    List<String> lines = new ArrayList<>(List.of(message));
    if (!failure.getResponse().isEmpty()) {
      lines.add("The response begins: " + VisibleText.value(failure.getResponse()));
    }
    if (!failure.getTaskId().isEmpty()) {
      lines.addAll(LogTail.of(in, failure.getService(), failure.getTaskId()));
    }
    // Their lines were printed when the revision was submitted.
    List<String> skipped = revision.getStepsList().stream().filter(step -> step.getProgress() == DeployStep.Progress.PENDING)
        .map(DeployStep::getName).toList();
    if (!skipped.isEmpty()) {
      lines.add("Not created, updated or removed: " + String.join(", ", skipped));
    }
    revision.getNotesList().forEach(note -> lines.add("Note: " + VisibleText.value(note)));
    revision.getStepsList().forEach(step -> RevisionText.exposure(revision, step).ifPresent(lines::add));
    if (revision.getRestored() && revision.getMayHaveConverted()) {
      lines.add("Stack " + stack + " runs revision " + revision.getBase()
          + " again. The failed version may have converted its data, so try the application.");
    } else if (RevisionText.needsEarlierData(revision)) {
      lines.add(NextStep.RESTORE_CONVERTED_DATA.text(stack, RevisionText.timeBefore(revision)).replaceFirst("^the", "The"));
    } else if (revision.getRestored()) {
      lines.add("Stack " + stack + " runs revision " + revision.getBase() + ", as before this deploy.");
    } else if (revision.getState() == State.RESTORING) {
      lines.add("Managers are restoring revision " + revision.getBase() + ".");
    } else {
      if (!failure.getService().isEmpty()) {
        lines.add("To see the tasks:  swarmctl service ps " + failure.getService());
      }
      if (revision.getBase() != 0 && revision.getNotesCount() == 0) {
        lines.add("To roll back:      swarmctl stack rollback " + stack);
      }
    }
    RevisionText.wayOut(revision).ifPresent(lines::add);
    return new CommandException(String.join("\n", lines));
  }
}

package io.swarmd.stacks.apply;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.controlapi.call.Author;
import io.swarmd.controlapi.call.Failure;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskStates;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.CheckContext;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Store;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.stack.StoredStacks;
import io.swarmd.store.stack.TaskProbes;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Works on the active revision of each stack, one transaction at a time. The keys are stack names. It writes by transactions, as
 * the rules of the control API need one. Each does nothing unless the history is still the one that it was decided on.
 */
public final class DeployLoop extends Reconciler<String> {

  public static final String NAME = "stack-deploys";
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final CallPolicy WRITES = CallPolicy.NO_TIMEOUT.retryAfter(Duration.ofMillis(100), TICK);

  /** A port that one service gave up is free a moment later. */
  private static final Duration PORT_TIMEOUT = Duration.ofSeconds(10);

  private record Run(long revision, boolean isRestoring, Phase phase, AsyncCall<Boolean> write) {}

  private final Environment environment;
  private final Store store;
  private final TaskProbes probes;
  private final RequestCounts counts;
  private final Author.Listener authors;

  /** The store's thread reads the keys. */
  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  public DeployLoop(Environment environment, Store store, TaskProbes probes, RequestCounts counts, Author.Listener authors) {
    this.environment = environment;
    this.store = store;
    this.probes = probes;
    this.counts = counts;
    this.authors = authors;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.RESOURCE, Table.SERVICE, Table.TASK).lookingUp(Table.NODE, Table.SECRET, Table.NETWORK);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.object() instanceof Resource ? !stackOf(change).isEmpty() : runs.containsKey(stackOf(change));
  }

  private static String stackOf(Change<?> change) {
    return switch (change.object()) {
      case Service service -> Stack.of(service.getSpec().getAnnotations());
      case Task task -> Stack.of(task.getServiceAnnotations());
      case Resource resource -> StackRecord.of(resource).map(StackHistory::getStack).orElse("");
      default -> "";
    };
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    runs.clear();
    StoredStacks.all(view).forEach(history -> enqueue(history.getStack()));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (!isWokenBy(change, after)) {
      return;
    }
    if (change.object() instanceof Task task && !TaskStates.terminal(task)) {
      enqueueBatched(stackOf(change), now);
    } else {
      enqueue(stackOf(change));
    }
  }

  @Override
  protected void reconcile(String name, StoreView view, Instant now) {
    Optional<StackRevision> active = StoredStacks.history(view, name).flatMap(StackRecord::active);
    if (active.isEmpty()) {
      runs.remove(name);
      return;
    }
    if (awaitsRestore(name, active.get(), view)) {
      runs.remove(name);
      enqueueAt(name, now.plus(TICK));
      return;
    }
    Run run = runs.compute(name, (_, known) -> runFor(name, active.get(), Optional.ofNullable(known)));
    enqueueAt(name, now.plus(TICK));
    if (run.write().isReady()) {
      StackView stack = new StackView(view, name);
      run.phase().next(stack, active.get(), now).ifPresent(decision -> commit(stack, active.get(), run, decision, now));
    }
  }

  /** The restore supersedes the revision, or it continues afterwards as with a new leader. */
  private static boolean awaitsRestore(String stack, StackRevision revision, StoreView view) {
    return VolumeRuns.ofStack(stack, view).stream().filter(restore -> !restore.getId().equals(revision.getRequestId()))
        .anyMatch(restore -> BackupOperations.excludesDeploys(restore) || BackupOperations.holdsStack(restore));
  }

  private Run runFor(String stack, StackRevision revision, Optional<Run> known) {
    boolean isRestoring = revision.getState() == State.RESTORING;
    return known.filter(run -> run.revision() == revision.getNumber() && run.isRestoring() == isRestoring).orElseGet(() -> {
      CheckContext context =
          new CheckContext(probes, counts, policy -> newBatchedCall(stack, policy), at -> enqueueAt(stack, at));
      return new Run(revision.getNumber(), isRestoring,
          isRestoring ? new Restoring(context) : new Applying(context), newCall(stack, WRITES));
    });
  }

  private void commit(StackView stack, StackRevision revision, Run run, Decision decision, Instant now) {
    StackHistory seen = stack.history();
    String name = stack.name();
    Function<Transaction, Boolean> closure = Author.withAuthor(stack.content(run.revision()).getAuthor(), authors, tx -> {
      StackEditor editor = new StackEditor(tx, name, now);
      boolean isCurrent = editor.history().build().equals(seen);
      if (isCurrent) {
        new DecisionWriter(environment, editor, revision).write(decision);
        editor.save();
      }
      return isCurrent;
    });
    run.write().start(now, () -> store.update(closure), (result, at) -> {
      if (result instanceof CallResult.Failed(Throwable cause) && !isTemporary(cause, run, at)) {
        run.phase().rejected(Failure.status(cause).getDescription());
      }
    });
  }

  private static boolean isTemporary(Throwable cause, Run run, Instant now) {
    if (cause instanceof StoreException failed) {
      return switch (failed.reason()) {
        case BUSY, NOT_LEADER, OUTCOME_UNKNOWN, STOPPED -> true;
        default -> false;
      };
    }
    return ReasonCode.PORT_IN_USE.name().equals(Failure.reason(cause)) && !run.write().hasFailedFor(PORT_TIMEOUT, now);
  }
}

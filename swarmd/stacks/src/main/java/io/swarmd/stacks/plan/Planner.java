package io.swarmd.stacks.plan;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployOptions;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.controlapi.call.Author;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.proto.CallingUser;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.Baselines;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.image.ImageLookup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Plans and stores the revision of one request. */
public final class Planner {

  private static final int MAX_REQUEST_ID_LENGTH = 64;
  private static final Duration MAX_STUCK_TIMEOUT = Duration.ofDays(365);

  /** @param advice the scheduler's warnings about a service */
  public record Parts(Environment environment, ImageLookup images, Baselines baselines,
      BiFunction<Service, StoreView, List<String>> advice) {}

  private final Parts parts;
  private final DeployOptions options;
  private final RevisionContent author;
  private final String managerId;

  /** Call this in the context of the call. */
  public Planner(Parts parts, DeployOptions options) {
    this(parts, options, caller(), Caller.current().forwardedBy().orElse(Caller.current().nodeId()));
  }

  /** @param author has only the user and the author */
  public Planner(Parts parts, DeployOptions options, RevisionContent author, String managerId) {
    if (options.getRequestId().length() > MAX_REQUEST_ID_LENGTH) {
      throw Refusal.invalidArgument("request_id: may have " + MAX_REQUEST_ID_LENGTH + " characters at most");
    }
    this.parts = parts;
    long seconds = Math.clamp(options.getStuckTimeout().getSeconds(), 0, MAX_STUCK_TIMEOUT.toSeconds());
    this.options = options.toBuilder().setStuckTimeout(WireTime.span(Duration.ofSeconds(seconds))).build();
    this.author = author;
    this.managerId = managerId;
  }

  private static RevisionContent caller() {
    RevisionContent.Builder author = RevisionContent.newBuilder().setAuthor(Author.of(Context.current()));
    CallingUser.current().ifPresent(author::setUser);
    return author.build();
  }

  /** Returns the transaction that stores it. That fails with Aborted if the stack's deploy has advanced meanwhile. */
  public CompletableFuture<Function<Transaction, ApplyStackResponse>> plan(StackView stack, Function<StackView, Target> target,
      Executor workers) {
    Optional<StackRevision> repeated = StackRecord.requestedBy(stack.history(), options.getRequestId());
    if (repeated.isPresent()) {
      return CompletableFuture.completedFuture(_ -> ApplyStackResponse.newBuilder().setRevision(repeated.get())
          .addAllNeededFiles(stack.fileNames(stack.history())).build());
    }
    return CompletableFuture
        .supplyAsync(() -> new DeployPlan(parts, stack, requested(stack, target), author, managerId, options), workers)
        .thenCompose(plan -> isDeclined(plan) ? CompletableFuture.completedFuture(plan) : plan.complete(workers))
        .thenApply(plan -> tx -> store(plan, stack, Calls.unfiltered(tx)));
  }

  private static Target requested(StackView stack, Function<StackView, Target> target) {
    // A revision that is being undone first waits for a service once all its writes are reverted.
    boolean isUndoing =
        stack.newest().filter(newest -> newest.getState() == State.RESTORING && newest.getWaitsFor().isEmpty()).isPresent();
    Target requested = target.apply(stack);
    if (requested.restored().isPresent()) {
      return requested;
    }
    if (VolumeRuns.ofStack(stack.name(), stack.store()).stream()
        .anyMatch(restore -> BackupOperations.excludesDeploys(restore) || BackupOperations.holdsStack(restore))) {
      throw Refusal.failedPrecondition("stack " + stack.name() + " is being restored: see \"swarmctl status\"");
    }
    if (isUndoing) {
      throw busy(stack.name());
    }
    return requested;
  }

  private boolean isDeclined(DeployPlan plan) {
    return options.getOnlyIfUnchanged() && !plan.changesNothing();
  }

  private ApplyStackResponse store(DeployPlan plan, StackView stack, Transaction tx) {
    if (isDeclined(plan)) {
      return ApplyStackResponse.getDefaultInstance();
    }
    if (options.getDryRun()) {
      return plan.preview();
    }
    if (!plan.isCurrent(tx)) {
      throw busy(stack.name());
    }
    return plan.changesNothing() ? plan.confirm(tx) : plan.submit(tx, options);
  }

  /** The manager that the client has called. */
  public String managerId() {
    return managerId;
  }

  public static StatusRuntimeException busy(String stack) {
    return Refusal.of(Status.ABORTED, ReasonCode.OUT_OF_SEQUENCE, "stack " + stack + " is being changed: try again");
  }
}

package io.swarmd.stacks.deploy;

import io.grpc.Status;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.Failure;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.VolumeInventory;
import io.swarmd.model.access.Rights;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.CallingUser;
import io.swarmd.stacks.plan.Planner;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.image.ImageLookup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Carries out one DeployStack call: it makes a {@link Draft} on a copy of the state, and commits that draft's writes. A dry run
 * is the same without the commit. It continues if the client disconnects.
 *
 * @param user absent for a node's own call
 * @param committer commits one transaction with that user's rights
 */
public record Deployment(Parts parts, DeployStackRequest request, Optional<User> user, Planner planner,
    Function<Consumer<Transaction>, CompletableFuture<?>> committer) {

  private static final int MAX_ATTEMPTS = 3;
  private static final StoredPolicy POLICY = new StoredPolicy();

  /** What all deploys of a manager share. */
  public record Parts(ManagerContext manager, ImageLookup images, VolumeInventory volumes, UploadedData uploads) {}

  /** Fails with Aborted if others keep changing the stack. */
  public CompletableFuture<DeployStackResponse> run() {
    return attempt(1);
  }

  private CompletableFuture<DeployStackResponse> attempt(int number) {
    return CompletableFuture.supplyAsync(this::draftAndCommit, parts.manager().workers()).thenCompose(result -> result)
        .exceptionallyCompose(failure -> {
          if (!isOutdated(failure)) {
            return CompletableFuture.failedFuture(failure);
          }
          return number < MAX_ATTEMPTS ? attempt(number + 1) : CompletableFuture.failedFuture(Planner.busy(stack()));
        });
  }

  private String stack() {
    return request.getApply().getStack();
  }

  private CompletableFuture<DeployStackResponse> draftAndCommit() {
    StoreView snapshot = parts.manager().store().view();
    Rights rights = POLICY.rightsOf(user, snapshot);
    RequestData data = new RequestData(request, parts.uploads(), snapshot, rights);
    if (!data.missingDigests().isEmpty()) {
      return CompletableFuture.completedFuture(
          DeployStackResponse.newBuilder().setOutcome(Outcome.NEEDS_DATA).addAllMissingDigests(data.missingDigests()).build());
    }
    DryRun copy = new DryRun(parts.manager().environment(), snapshot, user.orElse(CallingUser.UNKNOWN), rights);
    Draft draft = new Draft(parts, data, planner, copy, rights);
    return draft.write().thenCompose(outcome -> {
      if (outcome != Outcome.ACCEPTED || request.getSkipImages() || request.getApply().getOptions().getDryRun()) {
        return CompletableFuture.completedFuture(draft.response(outcome));
      }
      return commit(draft.transactions()).thenApplyAsync(_ -> {
        parts.uploads().remove(stack(), data.digests());
        return draft.response(outcome);
      }, parts.manager().workers());
    });
  }

  private CompletableFuture<?> commit(List<Consumer<Transaction>> transactions) {
    CompletableFuture<?> committed = CompletableFuture.completedFuture(null);
    for (Consumer<Transaction> transaction : transactions) {
      committed = committed.thenCompose(_ -> committer.apply(transaction));
    }
    return committed;
  }

  /** Whether another write has come between the draft and its commit. The draft itself reports such errors as rejections. */
  private static boolean isOutdated(Throwable failure) {
    if (ReasonCode.OUT_OF_SEQUENCE.name().equals(Failure.reason(failure))) {
      return true;
    }
    Status.Code code = Status.fromThrowable(failure).getCode();
    return code == Status.Code.ALREADY_EXISTS || code == Status.Code.NOT_FOUND;
  }
}

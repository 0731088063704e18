package io.swarmd.stacks.deploy;

import io.grpc.Status;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.Failure;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.home.VolumeInventory;
import io.swarmd.model.access.Rights;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.CallingUser;
import io.swarmd.stacks.plan.Planner;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.image.ImageLookup;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Carries out one DeployStack call: it makes a {@link Draft} on a copy of the state, and commits that draft's writes. A dry run
 * is the same without the commit. It blocks, and continues if the client disconnects.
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

  /** @throws StatusRuntimeException with Aborted if others keep changing the stack */
  public DeployStackResponse run() {
    String stack = request.getApply().getStack();
    for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      StoreView snapshot = parts.manager().store().view();
      Rights rights = POLICY.rightsOf(user, snapshot);
      RequestData data = new RequestData(request, parts.uploads(), snapshot, rights);
      if (!data.missingDigests().isEmpty()) {
        return DeployStackResponse.newBuilder().setOutcome(Outcome.NEEDS_DATA).addAllMissingDigests(data.missingDigests())
            .build();
      }
      DryRun copy = new DryRun(parts.manager().environment(), snapshot, user.orElse(CallingUser.UNKNOWN), rights);
      Draft draft = new Draft(parts, data, planner, copy, rights);
      Outcome outcome = draft.write();
      if (outcome != Outcome.ACCEPTED || request.getSkipImages() || request.getApply().getOptions().getDryRun()) {
        return draft.response(outcome);
      }
      if (commit(copy)) {
        parts.uploads().remove(stack, data.digests());
        return draft.response(outcome);
      }
    }
    throw Planner.busy(stack);
  }

  /** Returns false if another write has made the draft outdated. */
  private boolean commit(DryRun copy) {
    try {
      copy.transactions().forEach(transaction -> committer.apply(transaction).join());
      return true;
    } catch (CompletionException failed) {
      Status.Code code = Failure.status(failed).getCode();
      if (code == Status.Code.ALREADY_EXISTS || code == Status.Code.NOT_FOUND
          || ReasonCode.OUT_OF_SEQUENCE.name().equals(Failure.reason(failed))) {
        return false;
      }
      throw failed;
    }
  }
}

package io.swarmd.stacks;

import com.google.common.collect.Sets;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployOptions;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DiffStackRequest;
import io.swarmd.api.v1.DiffStackResponse;
import io.swarmd.api.v1.ExtendDeployRequest;
import io.swarmd.api.v1.ExtendDeployResponse;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.UploadDataRequest;
import io.swarmd.api.v1.UploadDataResponse;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.access.Rights;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.proto.CallingUser;
import io.swarmd.stacks.deploy.Deployment;
import io.swarmd.stacks.plan.Planner;
import io.swarmd.stacks.plan.Target;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.stack.DeployActivity;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The calls for revisions. They read internal records, so each checks the caller's rights to the stack itself. */
public final class StacksService extends StacksGrpc.StacksImplBase {

  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}");

  private final ManagerContext manager;
  private final DeployActivity activity;
  private final Planner.Parts parts;
  private final Deployment.Parts deploys;
  private final Calls calls;
  private final StoredPolicy policy = new StoredPolicy();

  StacksService(ManagerContext manager, DeployActivity activity, Planner.Parts parts, Deployment.Parts deploys) {
    this.manager = manager;
    this.activity = activity;
    this.parts = parts;
    this.deploys = deploys;
    this.calls = manager.newCalls();
  }

  @Override
  public void deployStack(DeployStackRequest request, StreamObserver<DeployStackResponse> observer) {
    Optional<User> user = CallingUser.current();
    calls.writeThen(observer, () -> {
      DeployOptions options = request.getApply().getOptions();
      if (!options.getDryRun() && request.getUnbuiltCount() > 0) {
        throw Refusal.invalidArgument("unbuilt: only a dry run may have such services");
      }
      // A dry run plans the real revision too, and only omits the commit.
      Planner planner = new Planner(parts, options.toBuilder().clearDryRun().clearOnlyIfUnchanged().build());
      Deployment deployment = new Deployment(deploys, request, user, planner, calls.committer());
      return _ -> {
        owned(request.getApply().getStack(), user);
        return deployment.run().thenApply(response -> _ -> response);
      };
    }, calls::ifStillLeading);
  }

  @Override
  public void uploadData(UploadDataRequest request, StreamObserver<UploadDataResponse> observer) {
    Calls.answer(observer, () -> {
      deploys.uploads().add(owned(request.getStack(), CallingUser.current()).name(), request.getDataList());
      return CompletableFuture.completedFuture(UploadDataResponse.getDefaultInstance());
    });
  }

  @Override
  public void applyStack(ApplyStackRequest request, StreamObserver<ApplyStackResponse> observer) {
    submit(observer, request.getStack(), request.getOptions(), stack -> Target.ofDeploy(request, stack));
  }

  @Override
  public void rollBackStack(RollBackStackRequest request, StreamObserver<ApplyStackResponse> observer) {
    submit(observer, request.getStack(), request.getOptions(),
        stack -> Target.ofRollback(request.getRevision(), existing(stack), manager.environment().now()));
  }

  private void submit(StreamObserver<ApplyStackResponse> observer, String name, DeployOptions options,
      Function<StackView, Target> target) {
    Optional<User> user = CallingUser.current();
    calls.writeThen(observer, () -> {
      Planner planner = new Planner(parts, options);
      return _ -> planner.plan(owned(name, user), target, manager.workers());
    }, calls::ifStillLeading);
  }

  @Override
  public void extendDeploy(ExtendDeployRequest request, StreamObserver<ExtendDeployResponse> observer) {
    Calls.answer(observer, () -> {
      activity.record(existing(owned(request.getStack(), CallingUser.current())).name(), manager.environment().now());
      return CompletableFuture.completedFuture(ExtendDeployResponse.getDefaultInstance());
    });
  }

  @Override
  public void getStackHistory(GetStackHistoryRequest request, StreamObserver<StackHistory> observer) {
    Optional<User> user = CallingUser.current();
    calls.read(observer, () -> _ -> {
      StackView stack = stack(request.getStack());
      Rights rights = policy.rightsOf(user, stack.store());
      boolean isOwner = owns(rights, stack);
      if (!isOwner && !rights.seesAll()) {
        throw Refusal.notFound("stack", stack.name());
      }
      StackHistory.Builder history = existing(stack).history().toBuilder().clearBaselines();
      for (StackRevision.Builder revision : history.getRevisionsBuilderList()) {
        revision.clearFiles().clearImages().clearRequestId().clearUnlistedEntries();
        if (!isOwner) {
          redact(revision);
        }
      }
      return history.build();
    });
  }

  private static void redact(StackRevision.Builder revision) {
    revision.clearSteps().clearNotes().clearWarnings();
    if (revision.hasFailure()) {
      revision.getFailureBuilder().clearResponse().setMessage(VisibleFields.withoutOutput(revision.getFailure().getMessage()));
    }
  }

  @Override
  public void diffStack(DiffStackRequest request, StreamObserver<DiffStackResponse> observer) {
    Optional<User> user = CallingUser.current();
    calls.read(observer, () -> _ -> {
      StackView stack = existing(owned(request.getStack(), user));
      return diff(stack.specs(request.getFrom() == 0 ? Target.lastGood(stack) : Target.kept(request.getFrom(), stack)),
          request.getTo() == 0 ? stack.currentSpecs() : stack.specs(Target.kept(request.getTo(), stack)));
    });
  }

  private static DiffStackResponse diff(Map<String, ServiceSpec> before, Map<String, ServiceSpec> after) {
    DiffStackResponse.Builder response = DiffStackResponse.newBuilder();
    for (String name : new TreeSet<>(Sets.union(before.keySet(), after.keySet()))) {
      DiffStackResponse.Change.Builder change = DiffStackResponse.Change.newBuilder().setName(name);
      Optional.ofNullable(before.get(name)).map(VisibleFields::of).ifPresent(change::setBefore);
      Optional.ofNullable(after.get(name)).map(VisibleFields::of).ifPresent(change::setAfter);
      if (!change.getBefore().equals(change.getAfter())) {
        response.addServices(change);
      }
    }
    return response.build();
  }

  private StackView stack(String name) {
    if (!NAME.matcher(name).matches()) {
      throw Refusal.invalidArgument("stack: a name has up to 63 letters, digits, dots, dashes and underscores");
    }
    StoreView view = manager.store().view();
    return new StackView(view, name);
  }

  private StackView owned(String name, Optional<User> user) {
    StackView stack = stack(name);
    if (!owns(policy.rightsOf(user, stack.store()), stack)) {
      throw Refusal.denied(user.orElseThrow(), "use stack " + name + ": it belongs to none of their teams");
    }
    return stack;
  }

  private static boolean owns(Rights rights, StackView stack) {
    return rights.ownsService(stack.name() + "_service", stack.name())
        && stack.services().stream().allMatch(service -> rights.owns(service.getSpec().getAnnotations()));
  }

  private static StackView existing(StackView stack) {
    if (stack.newest().isEmpty() && stack.services().isEmpty()) {
      throw Refusal.notFound("stack", stack.name());
    }
    return stack;
  }
}

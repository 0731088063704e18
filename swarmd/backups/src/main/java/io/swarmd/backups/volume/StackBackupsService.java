package io.swarmd.backups.volume;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.BackUpStackResponse;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ListStackDataRequest;
import io.swarmd.api.v1.ListStackDataResponse;
import io.swarmd.api.v1.SetBackupPolicyRequest;
import io.swarmd.api.v1.StackBackupsGrpc;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.service.Stack;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Records;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.stack.StoredStacks;
import java.util.Comparator;
import java.util.Optional;

/** Turns the backups of stacks on and off, lists their data, and starts backups. On the leader. Members have their stacks. */
public final class StackBackupsService extends StackBackupsGrpc.StackBackupsImplBase {

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final StoredPolicy access = new StoredPolicy();

  public StackBackupsService(ManagerContext manager) {
    this.environment = manager.environment();
    this.calls = manager.newCalls();
    this.store = manager.store();
  }

  private Rights rights() {
    return access.rightsOf(CallingUser.current(), store.view());
  }

  /** Checks before any lookup, so that errors do not reveal other teams' stacks. */
  private Rights requireOwner(String stack) {
    Rights rights = rights();
    if (!rights.admin() && (stack.isEmpty() || !rights.owns(owner(stack)))) {
      throw Refusal.denied(CallingUser.current().orElseThrow(), stack.isEmpty()
          ? "change the backups of the whole swarm: name a stack"
          : "use the backups of stack " + VisibleText.value(stack) + ": it does not belong to any of their teams");
    }
    return rights;
  }

  private static Annotations owner(String stack) {
    return Annotations.newBuilder().putLabels(Stack.LABEL, stack).build();
  }

  private static void requireStack(String stack, StoreView view) {
    if (StoredStacks.services(view, stack).isEmpty()) {
      throw Refusal.notFound("stack", VisibleText.value(stack));
    }
  }

  @Override
  public void setBackupPolicy(SetBackupPolicyRequest request, StreamObserver<ListStackDataResponse> observer) {
    calls.write(observer, () -> {
      Rights rights = requireOwner(request.getStack());
      return tx -> {
        Transaction all = Calls.unfiltered(tx);
        Optional<Resource> stored = all.get(Table.RESOURCE, BackupPolicies.ID);
        BackupPolicy policy = changed(BackupPolicies.read(stored), request, all);
        if (policy.equals(BackupPolicy.getDefaultInstance())) {
          Records.delete(all, Table.RESOURCE, BackupPolicies.ID);
        } else {
          Records.put(all, Table.RESOURCE, BackupPolicies.with(policy, stored));
        }
        return list(request.getStack(), rights, all);
      };
    });
  }

  private static BackupPolicy changed(BackupPolicy policy, SetBackupPolicyRequest request, StoreView view) {
    String stack = request.getStack();
    // A setting outlives its stack, as the data does.
    if (!stack.isEmpty() && !policy.containsStacks(stack)) {
      requireStack(stack, view);
    }
    if (!request.getEnabled()) {
      return BackupPolicies.disabled(policy, stack);
    }
    VolumeBackupPlan plan = BackupPolicies.requested(policy, request);
    BackupPolicies.validate(plan).ifPresent(problem -> {
      throw Refusal.invalidArgument(problem);
    });
    // The name is stored, so that a second target stops no backup.
    return BackupPolicies.enabled(policy, stack, plan.toBuilder().setTarget(target(stack, plan.getTarget(), view)).build());
  }

  private static String target(String stack, String name, StoreView view) {
    // Any data of the stack has its owner's targets.
    String data = stack.isEmpty() ? "" : stack + ":/";
    BackupTarget target = BackedUpVolumes.target(data, name, view)
        .orElseThrow(() -> Refusal.failedPrecondition(BackedUpVolumes.noTarget(data, name, view)));
    if (target.getReadOnly()) {
      throw Refusal.failedPrecondition("target " + target.getName() + " is read-only");
    }
    return target.getName();
  }

  @Override
  public void listStackData(ListStackDataRequest request, StreamObserver<ListStackDataResponse> observer) {
    calls.read(observer, () -> {
      Rights rights = rights();
      return visible -> {
        if (!request.getStack().isEmpty()) {
          requireStack(request.getStack(), visible);
        }
        return list(request.getStack(), rights, store.view());
      };
    });
  }

  private ListStackDataResponse list(String stack, Rights rights, StoreView view) {
    return ListStackDataResponse.newBuilder().addAllData(StackData.ofStack(stack, view).stream()
        .filter(data -> rights.seesAll() || rights.owns(VolumeNames.owner(data.name())))
        .sorted(Comparator.comparing(StackData::stack))
        .map(data -> DataProtections.of(data, rights.owns(VolumeNames.owner(data.name())), environment.now())).toList()).build();
  }

  @Override
  public void backUpStack(BackUpStackRequest request, StreamObserver<BackUpStackResponse> observer) {
    calls.write(observer, () -> {
      if (request.getStack().isEmpty()) {
        throw Refusal.invalidArgument("stack: the name is missing");
      }
      requireOwner(request.getStack());
      VolumeRun run = RunRequests.newRun(environment).build();
      return tx -> backUp(Calls.unfiltered(tx), request, run);
    });
  }

  private static BackUpStackResponse backUp(Transaction all, BackUpStackRequest request, VolumeRun run) {
    requireStack(request.getStack(), all);
    BackUpStackResponse.Builder response = BackUpStackResponse.newBuilder();
    for (StackData data : StackData.ofStack(request.getStack(), all)) {
      Optional<String> omission = data.omission().filter(_ -> BackedUpVolumes.labeledPlan(data.name(), all).isEmpty());
      if (omission.isEmpty()) {
        VolumeBackupRequest one = VolumeBackupRequest.newBuilder().setVolume(data.name()).setTarget(request.getTarget()).build();
        response.putRuns(data.name(), RunRequests.backUp(all, one, data.mode(), run));
      } else if (!data.isExcluded()) {
        response.addWarnings(VolumeNames.describe(data.name()) + " is not backed up: " + omission.get());
      }
    }
    if (response.getRunsCount() == 0) {
      throw Refusal.failedPrecondition("stack " + request.getStack() + " has no data to back up: see \"swarmctl backup ls\"");
    }
    return response.build();
  }
}

package io.swarmd.backups.volume;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.BackUpStackResponse;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.GetBackupOperationRequest;
import io.swarmd.api.v1.ListRestorePointsResponse;
import io.swarmd.api.v1.ListStackDataRequest;
import io.swarmd.api.v1.ListStackDataResponse;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.api.v1.ReplaceLostNodesResponse;
import io.swarmd.api.v1.RestoreLostDataResponse;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.api.v1.SetBackupPolicyRequest;
import io.swarmd.api.v1.StackBackupsGrpc;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Records;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.stack.StoredStacks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/** The calls for the backups, tests and restores of whole stacks, on the leader. Members have their stacks. */
public final class StackBackupsService extends StackBackupsGrpc.StackBackupsImplBase {

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final Executor workers;
  private final Repositories repositories;
  private final StoredPolicy access = new StoredPolicy();

  public StackBackupsService(ManagerContext manager, Repositories repositories) {
    this.workers = manager.workers();
    this.repositories = repositories;
    this.environment = manager.environment();
    this.calls = manager.newCalls();
    this.store = manager.store();
  }

  private DataRights rights() {
    return DataRights.ofCaller(access, store.view());
  }

  private Rights requireOwner(String stack) {
    DataRights caller = rights();
    caller.requireStack(stack);
    return caller.rights();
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
      Rights rights = rights().rights();
      return visible -> {
        if (!request.getStack().isEmpty() && StoredStacks.services(visible, request.getStack()).isEmpty()) {
          throw Status.NOT_FOUND.withDescription("stack " + VisibleText.value(request.getStack())
              + " not found: \"swarmctl stack backups\" also lists those of a removed one").asRuntimeException();
        }
        return list(request.getStack(), rights, store.view());
      };
    });
  }

  private ListStackDataResponse list(String stack, Rights rights, StoreView view) {
    Stream<StackData> unused = stack.isEmpty() ? StackData.unusedWithBackups(view) : Stream.empty();
    return ListStackDataResponse.newBuilder().addAllData(Stream.concat(StackData.ofStack(stack, view).stream(), unused)
        .filter(data -> rights.seesAll() || rights.owns(VolumeNames.owner(data.name())))
        .sorted(Comparator.comparing(StackData::stack))
        .map(data -> DataProtections.of(data, rights.owns(VolumeNames.owner(data.name())), environment.now())).toList())
        .addAllData(rights.seesAll() ? DataProtections.ofImages(stack, rights.admin(), view) : List.of()).build();
  }

  @Override
  public void backUpStack(BackUpStackRequest request, StreamObserver<BackUpStackResponse> observer) {
    start(request, observer, Kind.BACKUP);
  }

  @Override
  public void testStackBackups(BackUpStackRequest request, StreamObserver<BackUpStackResponse> observer) {
    start(request, observer, Kind.TEST);
  }

  private void start(BackUpStackRequest request, StreamObserver<BackUpStackResponse> observer,
      Kind kind) {
    calls.write(observer, () -> {
      if (request.getStack().isEmpty()) {
        throw Refusal.invalidArgument("stack: the name is missing");
      }
      requireOwner(request.getStack());
      BackupOperation created = RunRequests.newOperation(kind, environment);
      return tx -> {
        requireStack(request.getStack(), Calls.unfiltered(tx));
        return new StackRuns(Calls.unfiltered(tx), request, created).begin();
      };
    });
  }

  @Override
  public void getBackupOperation(GetBackupOperationRequest request, StreamObserver<BackupOperation> observer) {
    calls.read(observer, () -> {
      Rights rights = rights().rights();
      return _ -> VolumeRuns.operation(request.getId(), store.view())
          .filter(found -> rights.admin() || (found.getKind() != Kind.UPKEEP
              && BackupOperations.names(found).stream().allMatch(name -> rights.owns(VolumeNames.owner(name)))))
          .orElseThrow(() -> Refusal.notFound("operation", VisibleText.value(request.getId())));
    });
  }

  /** Call this in the context of the call. */
  private StackRestore validated(RestoreStackRequest request) {
    StackRestore restore = new StackRestore(request, rights(), ServicesChoice.requester());
    restore.validate();
    return restore;
  }

  @Override
  public void listRestorePoints(BackUpStackRequest request, StreamObserver<ListRestorePointsResponse> observer) {
    calls.read(observer, () -> {
      StackRestore stack =
          validated(RestoreStackRequest.newBuilder().setStack(request.getStack()).setTarget(request.getTarget()).build());
      return _ -> stack.list(repositories, store.view());
    });
  }

  private Function<Transaction, RestoreStackResponse> prepare(StackRestore restore) {
    return restore.prepare(RunRequests.newOperation(Kind.RESTORE, environment), repositories, store.view());
  }

  @Override
  public void restoreStack(RestoreStackRequest request, StreamObserver<RestoreStackResponse> observer) {
    calls.writeAsync(observer, () -> {
      StackRestore restore = validated(request);
      return _ -> CompletableFuture.supplyAsync(() -> prepare(restore), workers);
    });
  }

  @Override
  public void planStackRestore(RestoreStackRequest request, StreamObserver<RestoreStackResponse> observer) {
    calls.read(observer, () -> {
      StackRestore restore = validated(request);
      return _ -> {
        Function<Transaction, RestoreStackResponse> begin = prepare(restore);
        return trial(restore.rights(), store.view()).write(begin);
      };
    });
  }

  private DryRun trial(DataRights caller, StoreView view) {
    return new DryRun(environment, view, caller.user().orElse(CallingUser.UNKNOWN), caller.rights());
  }

  @Override
  public void replaceLostNodes(LostNodesRequest request, StreamObserver<ReplaceLostNodesResponse> observer) {
    calls.write(observer, () -> tx -> LostNodes.replace(request, Calls.unfiltered(tx)));
  }

  @Override
  public void restoreLostData(LostNodesRequest request, StreamObserver<RestoreLostDataResponse> observer) {
    calls.writeAsync(observer, () -> {
      DataRights caller = rights();
      LostData lost = new LostData(request, ServicesChoice.requester(), environment);
      return _ ->
          CompletableFuture.supplyAsync(() -> lost.prepare(repositories, store.view(), trial(caller, store.view())), workers);
    });
  }
}

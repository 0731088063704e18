package io.swarmd.backups.volume;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.BackUpStackResponse;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.BackupTarget;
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
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.volume.BackupChoice.Repository;
import io.swarmd.backups.volume.LostData.Listing;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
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
import io.swarmd.store.stack.StoredStacks;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The calls for the backups, tests and restores of whole stacks, on the leader. Members have their stacks. */
public final class StackBackupsService extends StackBackupsGrpc.StackBackupsImplBase {

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final Executor workers;
  private final SnapshotLister lister;
  private final StoredPolicy access = new StoredPolicy();

  public StackBackupsService(ManagerContext manager, SnapshotLister lister) {
    this.workers = manager.workers();
    this.lister = lister;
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
        .map(data -> DataProtections.of(data, rights.owns(VolumeNames.owner(data.name())), environment.now())).toList())
        .addAllData(rights.seesAll() ? DataProtections.ofImages(stack, rights.admin(), view) : List.of()).build();
  }

  @Override
  public void backUpStack(BackUpStackRequest request, StreamObserver<BackUpStackResponse> observer) {
    start(request, observer, StackRuns::backUp);
  }

  @Override
  public void testStackBackups(BackUpStackRequest request, StreamObserver<BackUpStackResponse> observer) {
    start(request, observer, StackRuns::test);
  }

  private void start(BackUpStackRequest request, StreamObserver<BackUpStackResponse> observer,
      Function<StackRuns, BackUpStackResponse> runs) {
    calls.write(observer, () -> {
      if (request.getStack().isEmpty()) {
        throw Refusal.invalidArgument("stack: the name is missing");
      }
      requireOwner(request.getStack());
      VolumeRun run = newRun();
      return tx -> {
        requireStack(request.getStack(), Calls.unfiltered(tx));
        return runs.apply(new StackRuns(Calls.unfiltered(tx), request, run));
      };
    });
  }

  private VolumeRun newRun() {
    return RunRequests.newRun(environment).build();
  }

  @Override
  public void restoreStack(RestoreStackRequest request, StreamObserver<RestoreStackResponse> observer) {
    calls.writeAsync(observer, () -> {
      StackRestore restore = new StackRestore(request, rights());
      restore.validate();
      VolumeRun run = newRun();
      return _ -> CompletableFuture.supplyAsync(() -> repositories(restore), workers)
          .thenApply(repositories -> tx -> restore.begin(repositories, run, tx));
    });
  }

  @Override
  public void planStackRestore(RestoreStackRequest request, StreamObserver<RestoreStackResponse> observer) {
    calls.read(observer, () -> {
      StackRestore restore = new StackRestore(request, rights());
      restore.validate();
      return _ -> {
        Map<String, Repository> repositories = repositories(restore);
        return trial(restore.rights(), store.view()).write(tx -> restore.begin(repositories, newRun(), tx));
      };
    });
  }

  private DryRun trial(DataRights caller, StoreView view) {
    return new DryRun(environment, view, caller.user().orElse(CallingUser.UNKNOWN), caller.rights());
  }

  /** Blocks. */
  private Map<String, Repository> repositories(StackRestore restore) {
    return restore.targets(store.view()).stream().collect(Collectors.toMap(BackupTarget::getName, this::repository));
  }

  private Repository repository(BackupTarget target) {
    return new Repository(target.getName(), lister.snapshots(target));
  }

  @Override
  public void replaceLostNodes(LostNodesRequest request, StreamObserver<ReplaceLostNodesResponse> observer) {
    calls.write(observer, () -> tx -> LostNodes.replace(request, Calls.unfiltered(tx)));
  }

  @Override
  public void restoreLostData(LostNodesRequest request, StreamObserver<RestoreLostDataResponse> observer) {
    calls.writeAsync(observer, () -> {
      DataRights caller = rights();
      VolumeRun run = newRun();
      return _ -> CompletableFuture.supplyAsync(() -> listings(request), workers).thenApply(listings -> tx ->
          new LostData(request, Calls.unfiltered(tx)).begin(listings, run, tx, trial(caller, store.view())));
    });
  }

  /** Blocks. One target that fails must not keep the data of the others from being restored. */
  private Map<String, Listing> listings(LostNodesRequest request) {
    Map<String, Listing> listings = new HashMap<>();
    for (BackupTarget target : new LostData(request, store.view()).targets()) {
      try {
        listings.put(target.getName(), new Listing(repository(target), ""));
      } catch (StatusRuntimeException failed) {
        listings.put(target.getName(),
            new Listing(new Repository(target.getName(), List.of()), String.valueOf(failed.getStatus().getDescription())));
      }
    }
    return listings;
  }
}

package io.swarmd.backups.volume;

import static io.swarmd.backups.volume.RunRequests.source;
import static io.swarmd.backups.volume.RunRequests.target;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DumpPart;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.target.BackupTargetsService;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.SnapshotHistory;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.proto.CallingUser;
import io.swarmd.restic.Restic;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Begins backups and restores of volumes, and reads their targets, on the leader. Members do so for their stacks. */
public final class VolumeBackupsService extends VolumeBackupsGrpc.VolumeBackupsImplBase {

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final Executor workers;
  private final Repositories repositories;
  private final Function<BackupTarget, Restic> restic;
  private final StoredPolicy policy = new StoredPolicy();
  /** A dump lasts as long as its reader wants, so it shares no permits with lists and restores. */
  private final Semaphore dumpPermits = new Semaphore(4, true);

  public VolumeBackupsService(ManagerContext manager, Repositories repositories, Function<BackupTarget, Restic> restic) {
    this.environment = manager.environment();
    this.calls = manager.newCalls();
    this.store = manager.store();
    this.workers = manager.workers();
    this.repositories = repositories;
    this.restic = restic;
  }

  private DataRights rights() {
    return DataRights.ofCaller(policy, store.view());
  }

  private void checkOwn(VolumeBackupRequest request) {
    rights().requireOwn(request);
  }

  @Override
  public void backUpVolume(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.write(observer, () -> backUp(request));
  }

  private Function<Transaction, VolumeRun> backUp(VolumeBackupRequest request) {
    rights().requireFiles(request);
    BackupOperation created = RunRequests.newOperation(Kind.BACKUP, environment);
    // Earlier releases stopped the tasks of a volume without labels.
    String mode = VolumeNames.isDirectory(request.getVolume()) ? BackupLabels.PAUSE : BackupLabels.STOP;
    return tx -> RunRequests.begin(created, RunRequests.backup(request, mode, Calls.unfiltered(tx)), Calls.unfiltered(tx));
  }

  private Function<Transaction, VolumeRun> restore(VolumeBackupRequest request, ListVolumeBackupsResponse list) {
    BackupOperation created = RunRequests.newOperation(Kind.RESTORE, environment);
    return tx -> RunRequests.begin(created, RestoreRequests.restore(request, created, list, tx), Calls.unfiltered(tx));
  }

  @Override
  public void restoreVolume(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.writeAsync(observer, () -> {
      rights().requireFiles(request);
      boolean isAdmin = rights().isAdmin();
      return visible -> {
        BackupTarget target = target(request, isAdmin, store.view());
        RestoreNode.of(request, store.view(), visible);
        return CompletableFuture.supplyAsync(() -> list(request, target), workers)
            .thenApply(list -> restore(request, list));
      };
    });
  }

  @Override
  public void planVolumeRun(VolumeBackupRequest request, StreamObserver<ChangePlan> observer) {
    calls.read(observer, () -> {
      Optional<User> user = CallingUser.current();
      // This also checks that the volume is the caller's.
      Function<Transaction, VolumeRun> backup = backUp(request);
      return visible -> {
        StoreView state = store.view();
        Rights rights = policy.rightsOf(user, state);
        DryRun copy = new DryRun(environment, state, user.orElse(CallingUser.UNKNOWN), rights);
        RunPlan plan = new RunPlan(request.getVolume(), visible);
        return request.getSnapshot().isEmpty() ? plan.backup(copy.write(backup))
            : planRestore(request, target(request, rights.admin(), state), copy, plan);
      };
    });
  }

  private ChangePlan planRestore(VolumeBackupRequest request, BackupTarget target, DryRun copy, RunPlan plan) {
    ListVolumeBackupsResponse list = list(request, target);
    if (list.getSnapshotsList().stream().anyMatch(one -> one.getId().equals(request.getSnapshot()) && SnapshotTags.isDump(one))) {
      throw Refusal.failedPrecondition("this backup is a dump: pipe \"swarmctl volume restore\" into the database client");
    }
    VolumeRun run = copy.write(restore(request, list));
    return plan.restore(run, RestoreRequests.snapshot(request, list, false), list.getSwarmId());
  }

  @Override
  public void undoVolumeRestore(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.write(observer, () -> {
      rights().requireFiles(request);
      BackupOperation created = RunRequests.newOperation(Kind.RESTORE, environment);
      return tx -> RunRequests.begin(created, RestoreRequests.undo(request, created, tx), Calls.unfiltered(tx));
    });
  }

  private ListVolumeBackupsResponse list(VolumeBackupRequest request, BackupTarget target) {
    SnapshotHistory history =
        new SnapshotHistory(source(request), BackedUpVolumes.swarmId(store.view()), repositories.snapshots(target));
    return RestoreRequests.list(history, target.getName(), store.view());
  }

  @Override
  public void cancelVolumeRun(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.write(observer, () -> {
      checkOwn(request);
      return tx -> RunRequests.cancel(request.getVolume(), Calls.unfiltered(tx));
    });
  }

  @Override
  public void acceptVolumeBackups(VolumeBackupRequest request, StreamObserver<VolumeBackupState> observer) {
    calls.write(observer, () -> {
      checkOwn(request);
      return tx -> {
        Transaction all = Calls.unfiltered(tx);
        BackupRecords records = new BackupRecords(all, environment.now());
        VolumeBackupState.Builder state = records.state(request.getVolume());
        if (!Reviews.accept(state)) {
          throw Refusal.failedPrecondition("the backups of volume " + request.getVolume() + " have no change to accept");
        }
        records.storeIn(all);
        return state.build();
      };
    });
  }

  @Override
  public void getVolumeBackup(VolumeBackupRequest request, StreamObserver<VolumeBackupState> observer) {
    calls.read(observer, () -> {
      checkOwn(request);
      return _ -> BackedUpVolumes.state(request.getVolume(), store.view()).orElse(VolumeBackupState.getDefaultInstance());
    });
  }

  @Override
  public void listVolumeBackups(VolumeBackupRequest request, StreamObserver<ListVolumeBackupsResponse> observer) {
    calls.read(observer, () -> {
      checkOwn(request);
      boolean isAdmin = rights().isAdmin();
      return _ -> list(request, target(request, isAdmin, store.view()));
    });
  }

  @Override
  public void readDump(VolumeBackupRequest request, StreamObserver<DumpPart> observer) {
    DumpStream reader = new DumpStream((ServerCallStreamObserver<DumpPart>) observer);
    workers.execute(Context.current().wrap(() -> {
      try {
        checkOwn(request);
        BackupTarget target = target(request, rights().isAdmin(), store.view());
        String snapshot = RestoreRequests.snapshot(request, list(request, target), true).getId();
        BackupTargetsService.withRestic(dumpPermits, () -> {
          restic.apply(target).read(reader, List.of("dump", "--quiet", snapshot, VolumeBackup.DUMP));
          return true;
        });
        observer.onCompleted();
      } catch (RuntimeException failure) {
        observer.onError(Status.fromThrowable(failure).asRuntimeException());
      }
    }));
  }
}

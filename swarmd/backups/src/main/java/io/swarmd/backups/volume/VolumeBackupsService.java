package io.swarmd.backups.volume;

import static io.swarmd.backups.volume.RunRequests.begin;
import static io.swarmd.backups.volume.RunRequests.put;
import static io.swarmd.backups.volume.RunRequests.source;
import static io.swarmd.backups.volume.RunRequests.state;
import static io.swarmd.backups.volume.RunRequests.target;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DumpPart;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.api.v1.VolumeClaim;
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
import io.swarmd.model.feature.Need;
import io.swarmd.model.release.Release;
import io.swarmd.model.sticky.HostPaths;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.restic.Restic;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.release.UpgradeGate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Begins backups and restores of volumes, and reads their targets, on the leader. Members do so for their stacks. */
public final class VolumeBackupsService extends VolumeBackupsGrpc.VolumeBackupsImplBase {

  private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);
  private static final int MAX_NAME_LENGTH = 220;

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final Executor workers;
  private final SnapshotLister lister;
  private final Restic.Directories directories;
  private final StoredPolicy policy = new StoredPolicy();
  /** A dump lasts as long as its reader wants, so it shares no permits with lists and restores. */
  private final Semaphore dumpPermits = new Semaphore(4, true);

  public VolumeBackupsService(ManagerContext manager, SnapshotLister lister, Restic.Directories directories) {
    this.environment = manager.environment();
    this.calls = manager.newCalls();
    this.store = manager.store();
    this.workers = manager.workers();
    this.lister = lister;
    this.directories = directories;
  }

  /** Checks before any lookup, so that errors do not reveal other teams' volumes. */
  private void checkOwn(VolumeBackupRequest request) {
    checkOwn("volume", request.getVolume());
    checkOwn("source_volume", source(request));
  }

  /** For the calls that read or write files on a node. Members have only the paths that they could mount. */
  private void checkFilesAreOwn(VolumeBackupRequest request) {
    checkOwn(request);
    String volume = request.getVolume();
    if (!VolumeNames.isDirectory(volume)) {
      return;
    }
    String path = VolumeNames.source(volume);
    if (HostPaths.isSystem(path) || path.matches(".*/\\.\\.?(/.*)?")) {
      throw Refusal.invalidArgument("volume: " + VisibleText.value(path) + " is not a directory with an application's data");
    }
    Optional<User> user = CallingUser.current();
    if (!policy.rightsOf(user, store.view()).mayMount(volume)) {
      throw Refusal.denied(user.orElseThrow(), "use the directory " + VisibleText.value(path) + ": it is not in allow.mounts");
    }
  }

  private void checkOwn(String field, String volume) {
    if (!VolumeNames.isValid(volume) || (!VolumeNames.isDirectory(volume) && volume.length() > MAX_NAME_LENGTH)) {
      throw Refusal.invalidArgument(field + ": '" + VisibleText.value(volume) + "' is not the name of a local volume"
          + (volume.contains("/") ? ": write a directory as STACK:PATH, as \"swarmctl backup ls\" does" : ""));
    }
    Optional<User> user = CallingUser.current();
    if (!policy.rightsOf(user, store.view()).owns(VolumeNames.owner(volume))) {
      throw Refusal.denied(user.orElseThrow(), "use the backups of volume " + volume
          + ": it does not belong to any of their teams' stacks");
    }
  }

  private boolean isAdmin() {
    return policy.rightsOf(CallingUser.current(), store.view()).admin();
  }

  @Override
  public void backUpVolume(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.write(observer, () -> backUp(request));
  }

  private Function<Transaction, VolumeRun> backUp(VolumeBackupRequest request) {
    checkFilesAreOwn(request);
    VolumeRun run = newRun().build();
    // Earlier releases stopped the tasks of a volume without labels.
    String mode = VolumeNames.isDirectory(request.getVolume()) ? BackupLabels.PAUSE : BackupLabels.STOP;
    return tx -> RunRequests.backUp(Calls.unfiltered(tx), request, mode, run);
  }

  private VolumeRun.Builder newRun() {
    return RunRequests.newRun(environment);
  }

  @Override
  public void restoreVolume(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.writeAsync(observer, () -> {
      checkFilesAreOwn(request);
      VolumeRun.Builder run = newRestore(request);
      boolean isAdmin = isAdmin();
      return visible -> {
        BackupTarget target = target(request, isAdmin, store.view());
        RestoreNode.of(request, store.view(), visible);
        return CompletableFuture.supplyAsync(() -> list(request, target), workers)
            .thenApply(list -> tx -> restore(request, run, list, tx));
      };
    });
  }

  private VolumeRun.Builder newRestore(VolumeBackupRequest request) {
    String volume = request.getVolume();
    return newRun().setStep(VolumeRun.Step.FETCH).setSourceVolume(source(request).equals(volume) ? "" : source(request))
        .setSpare(VolumeBackup.spareName(volume, STAMP.format(environment.now())));
  }

  private static VolumeRun restore(VolumeBackupRequest request, VolumeRun.Builder run, ListVolumeBackupsResponse list,
      Transaction tx) {
    String volume = request.getVolume();
    Transaction all = Calls.unfiltered(tx);
    BackupSnapshot snapshot = snapshot(request, list, false);
    long generation = list.getSnapshotsList().stream().mapToLong(SnapshotTags::generation).max().orElse(0);
    // An untagged backup is taken for one of the volume that has its name now.
    String identity = SnapshotTags.identity(snapshot).isEmpty() ? Runs.claim(volume, all).getIdentity()
        : SnapshotTags.identity(snapshot);
    stamp(run, run.getSourceVolume().isEmpty() ? identity : "", generation, state(all, volume), all);
    return begin(all, volume, run.setNodeId(RestoreNode.of(request, all, tx).getId()).setSnapshot(snapshot.getId())
        .setPlan(VolumeBackupPlan.newBuilder().setTarget(list.getTarget())).build());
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
    VolumeRun run = copy.write(tx -> restore(request, newRestore(request), list, tx));
    return plan.restore(run, snapshot(request, list, false), list.getSwarmId());
  }

  /**
   * Sets a generation above all known ones, including that of a restore whose outcome is unknown.
   *
   * @param identity empty for a new one
   */
  private static void stamp(VolumeRun.Builder run, String identity, long generation, VolumeBackupState.Builder state,
      StoreView all) {
    long highest = Collections.max(List.of(generation, Runs.claim(state.getVolume(), all).getGeneration(),
        state.getRun().getStamp().getGeneration(), state.getLastRestore().getStamp().getGeneration()));
    run.getStampBuilder().setIdentity(identity.isEmpty() ? run.getId() : identity).setGeneration(highest + 1);
  }

  private ListVolumeBackupsResponse list(VolumeBackupRequest request, BackupTarget target) {
    String source = source(request);
    return new SnapshotHistory(source, BackedUpVolumes.swarmId(store.view()), lister.snapshots(target))
        .list(Reviews.of(BackedUpVolumes.state(source, store.view()).orElse(VolumeBackupState.getDefaultInstance()),
            target.getName())).setTarget(target.getName()).build();
  }

  /** The repository may also hold the backups of other volumes, and of the swarm. */
  private static BackupSnapshot snapshot(VolumeBackupRequest request, ListVolumeBackupsResponse list, boolean dump) {
    if (request.getSnapshot().isEmpty() && list.hasNoLatest()) {
      throw Refusal.failedPrecondition(list.getNoLatest());
    }
    String id = request.getSnapshot().isEmpty() ? list.getLatest() : request.getSnapshot();
    return list.getSnapshotsList().stream().filter(each -> each.getId().equals(id) && SnapshotTags.isDump(each) == dump)
        .findFirst().orElseThrow(() -> Refusal.notFound(dump ? "dump" : "backup", VisibleText.value(id)));
  }

  @Override
  public void undoVolumeRestore(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.write(observer, () -> {
      checkFilesAreOwn(request);
      VolumeRun.Builder run = newRun().setStep(VolumeRun.Step.STOP);
      return tx -> {
        Transaction all = Calls.unfiltered(tx);
        UpgradeGate.rejection(all, Need.UNDO_RESTORE).ifPresent(why -> {
          throw Refusal.failedPrecondition(why);
        });
        VolumeBackupState.Builder state = state(all, request.getVolume());
        VolumeClaim undo = request.getSourceVolume().isEmpty() ? state.getUndo() : earlierFiles(request, state, all);
        if (request.getSourceVolume().isEmpty() && !VolumeBackup.canUndo(state.build())) {
          throw Refusal.failedPrecondition("volume " + request.getVolume()
              + " has no restore to undo: replaced files are kept for a day");
        }
        Node node = RestoreNode.of(request.toBuilder().setNodeId(undo.getNodeId()).build(), all, tx);
        if (BackedUpVolumes.isOlder(node)) {
          throw Refusal.failedPrecondition("node " + Release.nameWithVersion(node) + " cannot undo a restore: upgrade it first");
        }
        stamp(run, undo.getIdentity(), undo.getGeneration(), state, all);
        return begin(all, request.getVolume(), run.setUndo(undo).setNodeId(node.getId()).setSpare(undo.getName())
            .setSnapshot(state.getLastRestore().getSnapshot()).build());
      };
    });
  }

  /** The user has named the files, so their stamp is not checked. They continue the volume's identity. */
  private static VolumeClaim earlierFiles(VolumeBackupRequest request, VolumeBackupState.Builder state, StoreView all) {
    String name = request.getSourceVolume();
    ReplacedData files = state.getReplacedList().stream()
        .filter(data -> data.getVolume().equals(name) && !name.equals(state.getVolume()) && !data.getDisposable()).findFirst()
        .orElseThrow(() -> Refusal.failedPrecondition("no restore of volume " + state.getVolume() + " has left volume " + name
            + ": see \"swarmctl volume ls --local\""));
    return VolumeClaim.newBuilder().setName(name).setNodeId(files.getNodeId())
        .setIdentity(Runs.claim(state.getVolume(), all).getIdentity()).build();
  }

  @Override
  public void cancelVolumeRun(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.write(observer, () -> {
      checkOwn(request);
      return tx -> {
        Transaction all = Calls.unfiltered(tx);
        VolumeBackupState.Builder state = state(all, request.getVolume());
        if (!state.hasRun()) {
          throw Refusal.failedPrecondition("volume " + request.getVolume() + " has no backup or restore in progress");
        }
        state.getRunBuilder().setCancelReason(VolumeBackup.CANCELLED);
        return put(all, state).getRun();
      };
    });
  }

  @Override
  public void acceptVolumeBackups(VolumeBackupRequest request, StreamObserver<VolumeBackupState> observer) {
    calls.write(observer, () -> {
      checkOwn(request);
      return tx -> {
        Transaction all = Calls.unfiltered(tx);
        VolumeBackupState.Builder state = state(all, request.getVolume());
        if (!Reviews.accept(state)) {
          throw Refusal.failedPrecondition("the backups of volume " + request.getVolume() + " have no change to accept");
        }
        return put(all, state);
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
      boolean isAdmin = isAdmin();
      return _ -> list(request, target(request, isAdmin, store.view()));
    });
  }

  @Override
  public void readDump(VolumeBackupRequest request, StreamObserver<DumpPart> observer) {
    DumpStream reader = new DumpStream((ServerCallStreamObserver<DumpPart>) observer);
    workers.execute(Context.current().wrap(() -> {
      try {
        checkOwn(request);
        BackupTarget target = target(request, isAdmin(), store.view());
        String snapshot = snapshot(request, list(request, target), true).getId();
        BackupTargetsService.withRestic(dumpPermits, () -> {
          new Restic(target, directories).read(reader, List.of("dump", "--quiet", snapshot, VolumeBackup.DUMP));
          return true;
        });
        observer.onCompleted();
      } catch (RuntimeException failure) {
        observer.onError(Status.fromThrowable(failure).asRuntimeException());
      }
    }));
  }
}

package io.swarmd.backups.volume;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DumpPart;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.target.BackupTargetsService;
import io.swarmd.backups.target.Targets;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.home.VolumeUses;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.TeamNodes;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.sticky.VolumeHome;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.proto.CallingUser;
import io.swarmd.restic.Restic;
import io.swarmd.store.Records;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.Teams;
import io.swarmd.store.home.Homes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** Begins backups and restores of volumes, and reads their targets, on the leader. Members do so for their stacks. */
public final class VolumeBackupsService extends VolumeBackupsGrpc.VolumeBackupsImplBase {

  private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);
  /** Each uses the volume's size in disk space for a day. */
  private static final int MAX_REPLACED = 20;
  private static final int MAX_NAME_LENGTH = 220;

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final Executor workers;
  private final Restic.Directories directories;
  private final StoredPolicy policy = new StoredPolicy();
  /** A dump lasts as long as its reader wants, so it shares no permits with lists and restores. */
  private final Semaphore dumpPermits = new Semaphore(4, true);

  public VolumeBackupsService(ManagerContext manager, Restic.Directories directories) {
    this.environment = manager.environment();
    this.calls = manager.newCalls();
    this.store = manager.store();
    this.workers = manager.workers();
    this.directories = directories;
  }

  /** Checks before any lookup, so that errors do not reveal other teams' volumes. */
  private void checkOwn(String volume) {
    if (!VolumeNames.isValid(volume) || VolumeNames.isDirectory(volume) || volume.length() > MAX_NAME_LENGTH) {
      throw Refusal.invalidArgument("volume: '" + VisibleText.value(volume) + "' is not the name of a local volume");
    }
    Optional<User> user = CallingUser.current();
    if (!policy.rightsOf(user, store.view()).owns(VolumeNames.owner(volume))) {
      throw Refusal.denied(user.orElseThrow(), "use the backups of volume " + volume
          + ": it does not belong to any of their teams' stacks");
    }
  }

  private static BackupTarget target(VolumeBackupRequest request, StoreView view) {
    String volume = request.getVolume();
    String name = !request.getTarget().isEmpty() ? request.getTarget()
        : BackedUpVolumes.plan(volume, view).map(VolumeBackupPlan::getTarget).orElse("");
    return BackedUpVolumes.target(volume, name, view)
        .orElseThrow(() -> Refusal.failedPrecondition(BackedUpVolumes.noTarget(volume, name, view)));
  }

  @Override
  public void backUpVolume(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.write(observer, () -> {
      checkOwn(request.getVolume());
      VolumeRun.Builder run = newRun();
      return tx -> {
        Transaction all = Calls.unfiltered(tx);
        VolumeBackupPlan plan = BackedUpVolumes.plan(request.getVolume(), all).map(VolumeBackupPlan::toBuilder)
            .orElse(VolumeBackupPlan.newBuilder().setHow(BackupLabels.STOP)).setTarget(target(request, all).getName()).build();
        BackedUpVolumes.obstacle(request.getVolume(), plan, all).ifPresent(why -> {
          throw Refusal.failedPrecondition("cannot back up volume " + request.getVolume() + ": " + why);
        });
        return begin(all, request.getVolume(), run.setPlan(plan).build());
      };
    });
  }

  private VolumeRun.Builder newRun() {
    Timestamp now = WireTime.timestamp(environment.now());
    return VolumeRun.newBuilder().setId(ObjectId.next(environment.random())).setBegan(now).setStepBegan(now);
  }

  private static VolumeRun begin(Transaction all, String volume, VolumeRun run) {
    Optional<Resource> stored = Records.get(all, Table.RESOURCE, VolumeBackup.id(volume));
    VolumeBackupState state = stored.flatMap(VolumeBackup::of).orElse(VolumeBackupState.newBuilder().setVolume(volume).build());
    // A restore preempts a queued backup.
    if (state.hasRun() && !(VolumeBackup.isRestore(run) && state.getRun().getStep() == VolumeRun.Step.WAIT)) {
      throw Refusal.failedPrecondition("volume " + volume + " is busy: " + VolumeBackup.status(state, Instant.EPOCH));
    }
    if (VolumeBackup.isRestore(run) && state.getReplacedCount() >= MAX_REPLACED) {
      throw Refusal.failedPrecondition("volume " + volume + " was restored too often within a day");
    }
    Records.put(all, Table.RESOURCE, VolumeBackup.resource(state.toBuilder().setRun(run).build(), stored));
    return run;
  }

  @Override
  public void restoreVolume(VolumeBackupRequest request, StreamObserver<VolumeRun> observer) {
    calls.writeAsync(observer, () -> {
      checkOwn(request.getVolume());
      VolumeRun.Builder run = newRun().setStep(VolumeRun.Step.FETCH).setSnapshot(request.getSnapshot())
          .setSpare(request.getVolume() + VolumeBackup.BEFORE + STAMP.format(environment.now()));
      return visible -> {
        BackupTarget target = target(request, store.view());
        node(request, store.view(), visible);
        return CompletableFuture.runAsync(() -> requireSnapshot(request, target, false), workers).thenApply(_ -> tx -> {
          Transaction all = Calls.unfiltered(tx);
          return begin(all, request.getVolume(), run.setNodeId(node(request, all, tx).getId())
              .setPlan(VolumeBackupPlan.newBuilder().setTarget(target.getName())).build());
        });
      };
    });
  }

  /** @param visible has the services that the caller may learn of */
  private static Node node(VolumeBackupRequest request, StoreView view, StoreView visible) {
    String volume = request.getVolume();
    List<Node> able = view.all(Table.NODE).stream().filter(node -> BackedUpVolumes.withoutRestic(node).isEmpty()).toList();
    Optional<VolumeHome> home = Homes.named(volume, view).filter(its -> !its.isForgotten());
    Node node = !request.getNodeId().isEmpty()
        ? view.get(Table.NODE, request.getNodeId()).orElseThrow(() -> Refusal.notFound("node", request.getNodeId()))
        : (home.isEmpty() && able.size() == 1 ? Optional.of(able.getFirst()) : BackedUpVolumes.home(volume, view))
            .filter(found -> !NodeFitness.down(found)).orElseThrow(() -> Refusal.failedPrecondition("volume " + volume + " has "
                + home.map(its -> "lost its home " + its.nodeName()).orElse("no home") + ": choose a node with --node"));
    if (NodeFitness.down(node)) {
      throw Refusal.failedPrecondition("node " + NodeName.of(node) + " is down");
    }
    BackedUpVolumes.withoutRestic(node).ifPresent(why -> {
      throw Refusal.failedPrecondition(why);
    });
    if (Teams.policy(view).flatMap(rules -> rules.ownerOfName(volume))
        .filter(team -> !TeamNodes.constraints(team).stream().allMatch(constraint -> constraint.matches(node))).isPresent()) {
      throw Refusal.failedPrecondition("node " + NodeName.of(node) + " is not available to team " + Targets.team(volume, view));
    }
    if (home.filter(its -> its.nodeId().equals(node.getId())).isEmpty()) {
      if (NodeFitness.paused(node) || NodeFitness.drained(node)) {
        throw Refusal.failedPrecondition("node " + NodeName.of(node) + " is " + (NodeFitness.paused(node) ? "paused" : "drained")
            + ", so the tasks of volume " + volume + " could not start there: activate it, or choose another node with --node");
      }
      new VolumeUses(visible).constraintAgainst(volume, node).ifPresent(why -> {
        throw Refusal.failedPrecondition(why + ": change the constraint first, or choose another node with --node");
      });
    }
    // Without a home it is unknown which tasks must stop.
    if (Homes.named(volume, view).isEmpty() && view.all(Table.TASK).stream()
        .anyMatch(task -> TaskStates.onAgent(task) && Homes.mountedBy(task).contains(volume))) {
      throw Refusal.failedPrecondition("volume " + volume + " is in use and has no home: first run \"swarmctl volume home "
          + volume + " NODE\"");
    }
    return node;
  }

  private List<BackupSnapshot> snapshots(String volume, BackupTarget target) {
    return BackupTargetsService.withRestic(() -> new Restic(target, BackupTargetsService.RESTIC_TIMEOUT, directories)
        .snapshots("--host=" + volume, "--tag=" + VolumeBackup.TAG));
  }

  /** The repository may also hold the backups of other volumes, and of the swarm. */
  private void requireSnapshot(VolumeBackupRequest request, BackupTarget target, boolean dump) {
    if (snapshots(request.getVolume(), target).stream().noneMatch(snapshot -> snapshot.getId().equals(request.getSnapshot())
        && snapshot.getTagsList().contains(VolumeBackup.DUMP) == dump)) {
      throw Refusal.notFound(dump ? "dump" : "backup", VisibleText.value(request.getSnapshot()));
    }
  }

  @Override
  public void getVolumeBackup(VolumeBackupRequest request, StreamObserver<VolumeBackupState> observer) {
    calls.read(observer, () -> {
      checkOwn(request.getVolume());
      return _ -> BackedUpVolumes.state(request.getVolume(), store.view()).orElse(VolumeBackupState.getDefaultInstance());
    });
  }

  @Override
  public void listVolumeBackups(VolumeBackupRequest request, StreamObserver<ListVolumeBackupsResponse> observer) {
    calls.read(observer, () -> {
      checkOwn(request.getVolume());
      return _ -> {
        BackupTarget target = target(request, store.view());
        return ListVolumeBackupsResponse.newBuilder().setTarget(target.getName())
            .addAllSnapshots(snapshots(request.getVolume(), target)).build();
      };
    });
  }

  @Override
  public void readDump(VolumeBackupRequest request, StreamObserver<DumpPart> observer) {
    Reader reader = new Reader((ServerCallStreamObserver<DumpPart>) observer);
    workers.execute(Context.current().wrap(() -> {
      try {
        checkOwn(request.getVolume());
        BackupTarget target = target(request, store.view());
        requireSnapshot(request, target, true);
        BackupTargetsService.withRestic(dumpPermits, () -> {
          new Restic(target, directories)
              .run(Path.of("/"), reader, List.of("dump", "--no-lock", request.getSnapshot(), VolumeBackup.DUMP));
          return true;
        });
        observer.onCompleted();
      } catch (RuntimeException failure) {
        observer.onError(Status.fromThrowable(failure).asRuntimeException());
      }
    }));
  }

  /** Sends only as fast as the caller reads. */
  private static final class Reader extends OutputStream {

    private final ServerCallStreamObserver<DumpPart> call;
    private final Semaphore signal = new Semaphore(0);

    Reader(ServerCallStreamObserver<DumpPart> call) {
      this.call = call;
      call.setOnReadyHandler(signal::release);
      call.setOnCancelHandler(signal::release);
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      while (!call.isReady() && !call.isCancelled()) {
        signal.acquireUninterruptibly();
      }
      if (call.isCancelled()) {
        throw new IOException("the reader has gone");
      }
      call.onNext(DumpPart.newBuilder().setData(ByteString.copyFrom(bytes, offset, length)).build());
    }
  }
}

package io.swarmd.backups.target;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.AddBackupTargetRequest;
import io.swarmd.api.v1.AddBackupTargetResponse;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.BackupTargetsGrpc;
import io.swarmd.api.v1.ListBackupTargetsRequest;
import io.swarmd.api.v1.ListBackupTargetsResponse;
import io.swarmd.api.v1.RemoveBackupTargetRequest;
import io.swarmd.api.v1.RemoveBackupTargetResponse;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.DrillRules;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.restic.LockOwner;
import io.swarmd.restic.Restic;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.backup.Drill;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Adds, lists and removes the targets of backups, on the leader. Members do so for those of their teams. */
public final class BackupTargetsService extends BackupTargetsGrpc.BackupTargetsImplBase {

  /** For each restic run. A client is waiting, and calls time out after a minute. */
  public static final Duration RESTIC_TIMEOUT = Duration.ofSeconds(20);

  /** No quota counts them. */
  private static final int MAX_TARGETS_PER_TEAM = 20;
  /** Each restic takes about 100 MB, and members can start them. */
  private static final Semaphore PERMITS = new Semaphore(4, true);

  private final Calls calls;
  private final Store store;
  private final Executor workers;
  private final Restic.Directories directories;
  private final LockOwner owner;
  private final StoredPolicy policy = new StoredPolicy();

  /** Work with restic on this manager. */
  public interface ResticWork<T> {

    T run() throws IOException;
  }

  public BackupTargetsService(ManagerContext manager, Restic.Directories directories, LockOwner owner) {
    this.calls = manager.newCalls();
    this.store = manager.store();
    this.workers = manager.workers();
    this.directories = directories;
    this.owner = owner;
  }

  /** Blocks, and converts a failure to a gRPC error. */
  public static <T> T withRestic(ResticWork<T> work) {
    return withRestic(PERMITS, work);
  }

  /** @param permits limits how many run at once */
  public static <T> T withRestic(Semaphore permits, ResticWork<T> work) {
    if (!Restic.isInstalled()) {
      throw Refusal.failedPrecondition(Restic.MISSING + " on the leader: install it on all managers");
    }
    try {
      if (!permits.tryAcquire(RESTIC_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw Refusal.of(Status.RESOURCE_EXHAUSTED, "the leader is busy with other backups: try again later");
      }
      try {
        return work.run();
      } finally {
        permits.release();
      }
    } catch (IOException failure) {
      throw Refusal.failedPrecondition(String.valueOf(failure.getMessage()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw Refusal.of(Status.UNAVAILABLE, "this manager is stopping");
    }
  }

  /** Checks before any lookup, so that errors do not reveal other teams' targets. */
  private void checkOwn(String name) {
    Optional<User> user = CallingUser.current();
    Rights rights = policy.rightsOf(user, store.view());
    if (!rights.owns(TargetSecrets.owner(name))) {
      throw Refusal.denied(user.orElseThrow(), "change backup target " + VisibleText.value(name)
          + ": the names of a team's targets begin with one of its stacks and _");
    }
  }

  @Override
  public void addBackupTarget(AddBackupTargetRequest request, StreamObserver<AddBackupTargetResponse> observer) {
    calls.writeAsync(observer, () -> {
      BackupTarget requested = request.getTarget();
      TargetSecrets.validate(requested, "").ifPresent(problem -> {
        throw Refusal.invalidArgument(problem);
      });
      checkOwn(requested.getName());
      Optional<User> user = CallingUser.current();
      if (TargetSecrets.directory(requested).isPresent() && !policy.rightsOf(user, store.view()).admin()) {
        throw Refusal.denied(user.orElseThrow(), "use a directory of a node as a backup target: that is for admins");
      }
      return _ -> {
        BackupTarget target = withNode(requested, store.view());
        // Also before the repository is created, which cannot be undone.
        checkCanAdd(target, store.view());
        return CompletableFuture.supplyAsync(() -> withRestic(() -> open(target)), workers).thenApply(created -> tx -> {
          Transaction all = Calls.unfiltered(tx);
          checkCanAdd(target, all);
          all.create(Table.SECRET, TargetSecrets.secret(target));
          if (Targets.forSwarm(all).contains(target)) {
            markKeysUnsaved(all);
          }
          return AddBackupTargetResponse.newBuilder().setCreated(created).build();
        });
      };
    });
  }

  /** The keys that were shown so far lack the new target's. */
  private static void markKeysUnsaved(Transaction all) {
    Optional<Resource> stored = all.get(Table.RESOURCE, SwarmBackupRecord.ID);
    UnreadableRecordException.skipping(() -> SwarmBackupRecord.read(stored)).filter(SwarmBackupState::hasKeysShownAt)
        .ifPresent(state -> all.update(Table.RESOURCE,
            SwarmBackupRecord.with(state.toBuilder().clearKeysShownAt().build(), stored)));
  }

  /** A directory stays with the node that has the name now. Any machine that joins later could claim that name. */
  private static BackupTarget withNode(BackupTarget requested, StoreView view) {
    return TargetSecrets.directory(requested).map(directory -> BackupTarget.newBuilder().setName(requested.getName())
            .setRepository(requested.getRepository()).setPassword(requested.getPassword()).setReadOnly(requested.getReadOnly())
            .setNodeId(node(directory.node(), view).getId()))
        .orElseGet(() -> requested.toBuilder().clearNodeId()).build();
  }

  private static Node node(String name, StoreView view) {
    List<Node> named = view.get(Table.NODE, name).map(List::of)
        .orElseGet(() -> view.all(Table.NODE).stream().filter(node -> NodeName.of(node).equals(name)).toList());
    List<Node> up = named.stream().filter(node -> !NodeFitness.down(node)).toList();
    if (up.size() != 1) {
      throw named.isEmpty() ? Refusal.notFound("node", name) : Refusal.failedPrecondition(up.isEmpty()
          ? "node " + name + " is down" : "several nodes are called " + name + ": write the id of one");
    }
    if (NetworkCarrier.of(up.getFirst()) == NetworkCarrier.DOCKER_ENGINE) {
      throw Refusal.failedPrecondition("node " + name + " is a stock Docker Engine: only a node with swarmd can keep backups");
    }
    return up.getFirst();
  }

  private static void checkCanAdd(BackupTarget target, StoreView view) {
    String name = target.getName();
    if (Drill.isDrill(view) && !target.getReadOnly()) {
      // It has the original's id, and so would take that swarm's backups for its own, and prune them.
      throw Refusal.failedPrecondition(DrillRules.refusal("write to backup targets") + ": add --read-only");
    }
    if (view.get(Table.SECRET, TargetSecrets.id(name)).isPresent()) {
      throw Refusal.alreadyExists("backup target " + name + " exists");
    }
    String team = Targets.team(name, view);
    if (!team.isEmpty() && Targets.ofTeam(team, view).size() >= MAX_TARGETS_PER_TEAM) {
      throw Refusal.of(Status.PERMISSION_DENIED, "team " + team + " may not have more than " + MAX_TARGETS_PER_TEAM
          + " backup targets");
    }
  }

  private boolean open(BackupTarget target) throws IOException {
    try {
      return new Restic(target, RESTIC_TIMEOUT, directories).ownedBy(owner).openOrCreate();
    } catch (Restic.Failure failure) {
      throw failure.reason() != Restic.Reason.WRONG_PASSWORD ? failure
          : new IOException("a repository with a different password already exists: provide its password as RESTIC_PASSWORD",
              failure);
    }
  }

  @Override
  public void listBackupTargets(ListBackupTargetsRequest request, StreamObserver<ListBackupTargetsResponse> observer) {
    calls.read(observer, () -> {
      Optional<User> user = CallingUser.current();
      return _ -> {
        StoreView all = store.view();
        Rights rights = policy.rightsOf(user, all);
        ListBackupTargetsResponse.Builder response = ListBackupTargetsResponse.newBuilder();
        Targets.all(all).stream().filter(target -> rights.seesAll() || rights.owns(TargetSecrets.owner(target.getName())))
            .forEach(target -> response.addTargetsBuilder().setName(target.getName()).setRepository(target.getRepository())
                .setTeam(Targets.team(target.getName(), all)).setReadOnly(target.getReadOnly())
                .setAddedAt(all.get(Table.SECRET, TargetSecrets.id(target.getName())).orElseThrow().getMeta().getCreatedAt()));
        return response.build();
      };
    });
  }

  @Override
  public void removeBackupTarget(RemoveBackupTargetRequest request, StreamObserver<RemoveBackupTargetResponse> observer) {
    calls.write(observer, () -> {
      checkOwn(request.getName());
      return tx -> {
        Transaction all = Calls.unfiltered(tx);
        all.delete(Table.SECRET, all.get(Table.SECRET, TargetSecrets.id(request.getName()))
            .orElseThrow(() -> Refusal.notFound("backup target", VisibleText.value(request.getName()))).getId());
        return RemoveBackupTargetResponse.getDefaultInstance();
      };
    });
  }
}

package io.swarmd.backups;

import io.grpc.BindableService;
import io.swarmd.api.v1.BackupGrpc.BackupBlockingStub;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.backups.swarm.BackupKeeper;
import io.swarmd.backups.swarm.BackupKeepers;
import io.swarmd.backups.swarm.SwarmBackups;
import io.swarmd.backups.swarm.SwarmBackupsService;
import io.swarmd.backups.target.BackupTargetsService;
import io.swarmd.backups.volume.BackupLoop;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.backups.volume.Repositories;
import io.swarmd.backups.volume.RpcBackupNodes;
import io.swarmd.backups.volume.StackBackupsService;
import io.swarmd.backups.volume.TargetDirectoriesService;
import io.swarmd.backups.volume.VolumeBackupsService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.RevisionRestorer;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.restic.LockOwner;
import io.swarmd.restic.Restic;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Backups of volumes and of the swarm's state.
 *
 * @param directories reaches the targets that are directories on nodes
 * @param revisions brings the services of a restored stack
 * @param secrets generates the restore key
 * @param owner of the locks that this manager takes in repositories
 */
public record BackupsFeature(BackupNodes nodes, BackupKeepers keepers, Optional<TargetDirectoriesService> directories,
    Repositories repositories, RevisionRestorer revisions, SecureRandom secrets, LockOwner owner) implements ManagerFeature {

  /** For a swarm in memory, which cannot store backups. */
  public static BackupsFeature withoutStorage() {
    return simulated(BackupNodes.NONE, Repositories.NONE, BackupKeepers.NONE, new SecureRandom());
  }

  public static BackupsFeature simulated(BackupNodes nodes, Repositories repositories, BackupKeepers keepers,
      SecureRandom secrets) {
    return new BackupsFeature(nodes, keepers, Optional.empty(), repositories, RevisionRestorer.NONE, secrets, LockOwner.NONE);
  }

  public static BackupsFeature over(NodeRpc rpc, Store store, Function<ManagerGroup.Member, BackupBlockingStub> managers,
      LockOwner owner) {
    TargetDirectoriesService directories = new TargetDirectoriesService(store, rpc);
    return new BackupsFeature(new RpcBackupNodes(rpc), BackupKeepers.over(managers), Optional.of(directories),
        Repositories.withRestic(directories::call, owner), RevisionRestorer.NONE, new SecureRandom(), owner);
  }

  public BackupsFeature restoringWith(RevisionRestorer restorer) {
    return new BackupsFeature(nodes, keepers, directories, repositories, restorer, secrets, owner);
  }

  /** The backups of images, which need what the leader knows about their copies. */
  public ManagerFeature ofImages(ImageCopies copies) {
    return new ImageBackupsFeature(nodes, copies);
  }

  public BackupKeeper keeperIn(Path stateDirectory) {
    return new BackupKeeper(stateDirectory.resolve("backups"), this::restic);
  }

  private Restic restic(BackupTarget target) {
    return new Restic(target, directoryCalls()).ownedBy(owner);
  }

  private Restic.Directories directoryCalls() {
    return directories.<Restic.Directories>map(service -> service::call).orElse(Restic.Directories.NONE);
  }

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    BackupLoop.Parts parts = new BackupLoop.Parts(nodes, repositories, revisions, secrets);
    return List.of(new LeaderLoop(BackupLoop.NAME, environment, () -> new BackupLoop(parts)),
        new LeaderLoop("swarm-backups", environment, () -> new SwarmBackups(managers, keepers, secrets)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return Stream.<BindableService>concat(directories.stream(), Stream.of(
        new BackupTargetsService(manager, directoryCalls(), owner),
        new VolumeBackupsService(manager, repositories, this::restic),
        new StackBackupsService(manager, repositories),
        new SwarmBackupsService(manager))).toList();
  }

  @Override
  public Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    return BackupStatuses.of(visible, now);
  }
}

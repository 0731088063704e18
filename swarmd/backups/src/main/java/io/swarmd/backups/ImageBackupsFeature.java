package io.swarmd.backups;

import io.grpc.BindableService;
import io.swarmd.backups.image.ImageBackups;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import java.util.List;

/** Backs up the images that no registry has. */
record ImageBackupsFeature(BackupNodes nodes, ImageCopies copies) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop(ImageBackups.NAME, environment, () -> new ImageBackups(nodes, copies)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of();
  }
}

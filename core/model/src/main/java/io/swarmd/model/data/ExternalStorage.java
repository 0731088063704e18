package io.swarmd.model.data;

import io.swarmd.api.Driver;
import io.swarmd.api.Mount;
import io.swarmd.api.TaskSpec;

/** Volumes that another swarm could reach too: cluster volumes, and those of file servers and of plugins. Pure. */
public final class ExternalStorage {

  private ExternalStorage() {}

  public static boolean isUsedBy(TaskSpec task) {
    return task.getContainer().getMountsList().stream().anyMatch(ExternalStorage::isExternal);
  }

  private static boolean isExternal(Mount mount) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return mount.getType() == Mount.Type.CLUSTER || !VolumeNames.isLocal(driver.getName(), driver.getOptionsMap());
  }
}

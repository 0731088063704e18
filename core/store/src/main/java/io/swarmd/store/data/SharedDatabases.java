package io.swarmd.store.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.store.StoreView;

/** A database on storage that all nodes reach has no home to keep a second server from starting on its files. Pure. */
public final class SharedDatabases {

  private SharedDatabases() {}

  /** What happens to a task of the service when its node is lost: by default, such a database waits. */
  public static NodeLoss policy(Task task, Service service, StoreView view) {
    ServiceSpec spec = service.getSpec();
    boolean waits = !spec.getAnnotations().containsLabels(NodeLoss.LABEL) && !VolumeWriter.mounts(spec).isEmpty()
        && VolumeWriter.of(spec).stream().anyMatch(writer -> writer.isServerWithFiles() && isShared(writer, task, view));
    return waits ? NodeLoss.WAIT : NodeLoss.of(spec.getAnnotations());
  }

  private static boolean isShared(VolumeWriter writer, Task task, StoreView view) {
    Mount mount = writer.mount();
    boolean mayBeShared = !writer.isLocal() || (mount.getType() == Mount.Type.BIND && !ServiceMode.of(writer.spec()).everyNode());
    return mount.getType() != Mount.Type.CLUSTER && !writer.allowsSharing() && Homes.of(task, mount, view).isEmpty()
        && (mayBeShared || VolumeNames.holdsData(mount, writer.spec()));
  }
}

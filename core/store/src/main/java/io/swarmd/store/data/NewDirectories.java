package io.swarmd.store.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.ContainerSetting.MountChoice;
import io.swarmd.model.data.Home;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Has nodes create the directories of new homes (docs/reference/orchestration/host-directories.md). Pure. */
public final class NewDirectories {

  private NewDirectories() {}

  /** The homes on the task's node that no task has used yet. */
  public static List<Home> of(Task task, StoreView view) {
    return task.getSpec().getContainer().getMountsList().stream().flatMap(mount -> of(task, mount, view).stream()).toList();
  }

  private static Optional<Home> of(Task task, Mount mount, StoreView view) {
    return mount.getType() != Mount.Type.BIND ? Optional.empty()
        : Homes.of(task, mount, view).filter(home -> home.toCreate() && home.nodeId().equals(task.getNodeId()));
  }

  /**
   * The task as its node gets it. Stored specs do not change, so nothing restarts once the directory exists. A choice in the
   * service's own label takes precedence.
   */
  public static Task createdBy(Task task, StoreView view) {
    if (task.getSpec().getContainer().getMountsCount() == 0 || of(task, view).isEmpty()) {
      return task;
    }
    MountChoice own = ContainerSetting.CREATE_HOST_PATH.in(task.getServiceAnnotations()).orElse(new MountChoice(Map.of()));
    Map<String, String> choices = new LinkedHashMap<>(own.byTarget());
    boolean isStockEngine = view.get(Table.NODE, task.getNodeId())
        .filter(node -> NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE).isPresent();
    Task.Builder sent = task.toBuilder();
    for (Mount.Builder mount : sent.getSpecBuilder().getContainerBuilder().getMountsBuilderList()) {
      if (of(task, mount.build(), view).isPresent() && own.of(mount.getTarget()).isEmpty()) {
        // Only the label works with Engines before API 1.42, but it cannot hold every target.
        if (isStockEngine || !mount.getTarget().matches("/[^,{]*")) {
          mount.getBindOptionsBuilder().setCreatemountpoint(true);
        } else {
          choices.put(mount.getTarget(), "true");
          sent.getServiceAnnotationsBuilder().putLabels(ContainerSetting.CREATE_HOST_PATH.label(), MountChoice.text(choices));
        }
      }
    }
    return sent.build();
  }
}

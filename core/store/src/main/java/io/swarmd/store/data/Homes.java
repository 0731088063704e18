package io.swarmd.store.data;

import io.swarmd.api.Driver;
import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.data.DataHome;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the homes of a task's data. Pure, and looks up by key only. */
public final class Homes {

  private Homes() {}

  public static Optional<Home> named(String name, StoreView view) {
    return view.get(Table.RESOURCE, Home.id(name)).flatMap(Home::of);
  }

  public static List<Home> all(StoreView view) {
    return view.find(Index.RESOURCE_BY_KIND, Index.kindKey(Home.KIND)).stream()
        .flatMap(resource -> Home.of(resource).stream()).toList();
  }

  /** The home that applies to one mount of a task. */
  public static Optional<Home> of(Task task, Mount mount, StoreView view) {
    return VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot())
        .flatMap(name -> named(name, view).or(() -> ofAddedSlot(name, task, mount, view)))
        .filter(_ -> VolumeNames.followsHome(mount, view.get(Table.SERVICE, task.getServiceId()).map(Service::getSpec)
            .orElse(ServiceSpec.getDefaultInstance())));
  }

  /** A replica that was added after the deploy gets a home if the first one has one. The scheduler stores it. */
  private static Optional<Home> ofAddedSlot(String name, Task task, Mount mount, StoreView view) {
    return task.getSlot() < 2 || task.hasJobIteration() || !VolumeNames.isPerSlot(mount) || !VolumeNames.isValid(name)
        ? Optional.empty()
        : VolumeNames.mounted(mount, task.getServiceAnnotations(), 1).flatMap(first -> named(first, view))
            .map(_ -> Home.undecided(name).withToCreate(true));
  }

  /** The homes of a task's volumes and directories, in the order of its mounts. */
  public static List<Home> of(Task task, StoreView view) {
    List<Mount> mounts = task.getSpec().getContainer().getMountsList();
    return mounts.isEmpty() ? List.of() : mounts.stream().flatMap(mount -> of(task, mount, view).stream()).distinct().toList();
  }

  /** Whether a mount is a local volume for which only the home of a sticky slot would stand. */
  public static boolean isSlotOnly(Task task, Mount mount, StoreView view) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return mount.getType() == Mount.Type.VOLUME && VolumeNames.isLocal(driver.getName(), driver.getOptionsMap())
        && !VolumeNames.hasOptedOut(mount) && of(task, mount, view).isEmpty();
  }

  /** The tasks on a home's node that use its data and have not ended. */
  public static List<Task> tasksOn(DataHome home, StoreView view) {
    if (home.isForgotten()) {
      return List.of();
    }
    return switch (home) {
      case Home volume -> view.find(Index.TASK_BY_NODE, home.nodeId()).stream()
          .filter(task -> TaskStates.onAgent(task) && mountedBy(task).contains(volume.name())).toList();
      case SlotHome slot -> view.find(Index.TASK_BY_SLOT, Index.slotKey(slot.serviceId(), slot.slot(), "")).stream()
          .filter(task -> TaskStates.onAgent(task) && task.getNodeId().equals(home.nodeId())).toList();
    };
  }

  /** The names of all that a task mounts, with or without a home. */
  public static List<String> mountedBy(Task task) {
    List<Mount> mounts = task.getSpec().getContainer().getMountsList();
    return mounts.isEmpty() ? List.of() : mounts.stream()
        .flatMap(mount -> VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot()).stream()).toList();
  }

  /** Whether the next task has to know when this one has really ended, as both would write the same data. */
  public static boolean keepsData(Task task, StoreView view) {
    return Sticky.isOn(view.get(Table.SERVICE, task.getServiceId())) || !of(task, view).isEmpty()
        || NodeLoss.of(task) == NodeLoss.AT_MOST_ONE;
  }

  /** Whether a home of the task's data was moved to another node, or removed, so that the task's copy is outdated. */
  public static boolean hasLostItsData(Task task, StoreView view) {
    return of(task, view).stream().anyMatch(home -> !home.nodeId().equals(task.getNodeId()))
        || Sticky.isOn(view.get(Table.SERVICE, task.getServiceId()))
            && slotsNode(task, view).filter(task.getNodeId()::equals).isEmpty();
  }

  /** Whether the task's node is the home of its slot or of one of its volumes. */
  public static boolean isAtHome(Task task, StoreView view) {
    return slotsNode(task, view).filter(task.getNodeId()::equals).isPresent()
        || of(task, view).stream().anyMatch(home -> home.nodeId().equals(task.getNodeId()));
  }

  /** The id of the node that is stored as the home of the task's slot. */
  public static Optional<String> slotsNode(Task task, StoreView view) {
    return SlotHome.nodeWithData(view.get(Table.RESOURCE, SlotHome.id(task.getServiceId(), task.getSlot())));
  }

  /**
   * The id of the data that a task copies for a mount. Empty if its copy no longer counts: the home has changed, or another task
   * may have written to the volume since.
   */
  public static Optional<String> copiedData(Task task, Mount mount, StoreView view) {
    Optional<Home> volume = of(task, mount, view);
    if (volume.isPresent()) {
      return volume.filter(home -> home.nodeId().equals(task.getCopyFromNodeId()) && home.carrier().equals(task.getId()))
          .flatMap(home -> view.get(Table.RESOURCE, home.id())).map(Home::dataId);
    }
    return slotsNode(task, view).filter(task.getCopyFromNodeId()::equals)
        .flatMap(_ -> view.get(Table.RESOURCE, SlotHome.id(task.getServiceId(), task.getSlot()))).map(SlotHome::dataId);
  }

  /** The outermost other directory that is to move, and whose copy will contain this one. */
  public static Optional<Home> movingAround(Home home, StoreView view) {
    String name = home.name();
    if (!VolumeNames.isDirectory(name) || home.movesTo().isEmpty()) {
      return Optional.empty();
    }
    // The name of a directory may end with a slash.
    return IntStream.range(name.indexOf(':') + 2, name.length()).filter(at -> name.charAt(at) == '/')
        .flatMap(at -> IntStream.of(at, at + 1)).filter(end -> end < name.length())
        .mapToObj(end -> named(name.substring(0, end), view)).flatMap(Optional::stream)
        .filter(outer -> outer.nodeId().equals(home.nodeId()) && outer.movesTo().equals(home.movesTo())).findFirst();
  }

  /** The task that copies a volume now. */
  public static Optional<Task> carrier(Home home, StoreView view) {
    return view.get(Table.TASK, home.carrier())
        .filter(task -> !task.getCopyFromNodeId().isEmpty() && TaskStates.onAgent(task) && TaskStates.wanted(task));
  }
}

package io.swarmd.store.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.model.data.DataHome;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HomeData;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A local volume with the home that knows its identity: its own, or else that of its sticky slot. Pure. */
public record PinnedVolume(String name, DataHome home, Resource stored) {
  /** Empty for directories, and for homes without a node. */
  public static Optional<PinnedVolume> find(String name, String homeId, StoreView view) {
    return view.get(Table.RESOURCE, homeId).flatMap(stored -> DataHome.of(stored)
        .filter(home -> !home.isForgotten() && !VolumeNames.isDirectory(name)).map(home -> new PinnedVolume(name, home, stored)));
  }

  /** @param position of the mount */
  public static Optional<PinnedVolume> of(Task task, int position, StoreView view) {
    Mount mount = task.getSpec().getContainer().getMounts(position);
    if (!Sticky.isOn(view.get(Table.SERVICE, task.getServiceId())) || !Homes.isSlotOnly(task, mount, view)) {
      return Homes.of(task, mount, view).flatMap(home -> find(home.name(), home.id(), view));
    }
    Mount named = SlotVolumes.named(task).getSpec().getContainer().getMounts(position);
    return VolumeNames.mounted(named, task.getServiceAnnotations(), task.getSlot()).filter(VolumeNames::isValid)
        .flatMap(name -> find(name, SlotHome.id(task.getServiceId(), task.getSlot()), view));
  }

  public static List<PinnedVolume> of(Task task, StoreView view) {
    int mounts = task.getSpec().getContainer().getMountsCount();
    return mounts == 0 ? List.of()
        : IntStream.range(0, mounts).mapToObj(position -> of(task, position, view)).flatMap(Optional::stream).distinct().toList();
  }

  /** Those of a home; none for another resource. */
  public static List<PinnedVolume> in(Resource resource, StoreView view) {
    return DataHome.of(resource).stream().flatMap(home -> home instanceof Home own ? Stream.of(own.name())
        : Stream.concat(HomeData.ofSlot(resource).keySet().stream().filter(name -> Homes.named(name, view).isEmpty()),
            Homes.tasksOn(home, view).stream().flatMap(task -> ofSlot(task, view)).map(PinnedVolume::name)))
        .distinct().flatMap(name -> find(name, resource.getId(), view).stream()).toList();
  }

  public static List<PinnedVolume> all(StoreView view) {
    return Stream.of(Home.KIND, SlotHome.KIND)
        .flatMap(kind -> view.find(Index.RESOURCE_BY_KIND, Index.kindKey(kind)).stream())
        .flatMap(resource -> in(resource, view).stream()).toList();
  }

  private static Stream<PinnedVolume> ofSlot(Task task, StoreView view) {
    return of(task, view).stream().filter(volume -> volume.home() instanceof SlotHome);
  }

  /** Puts the changed data of the task's volumes into the next version of its slot's home. */
  public static Resource changeInSlot(Task task, Resource next, UnaryOperator<HomeData> change, StoreView view) {
    Resource changed = next;
    for (PinnedVolume volume : ofSlot(task, view).filter(each -> !each.data().equals(HomeData.NEW)).toList()) {
      changed = change.apply(volume.data()).inSlot(changed, volume.name());
    }
    return changed;
  }

  /** The task with the claims that its node has to check. Those of volumes that it still copies are checked by their source. */
  public static Task withClaims(Task task, StoreView view) {
    List<PinnedVolume> volumes = of(task, view);
    if (volumes.isEmpty() || view.get(Table.NODE, task.getNodeId()).filter(VolumeChecks::areMadeBy).isEmpty()) {
      return task;
    }
    return task.toBuilder().addAllVolumeClaims(volumes.stream()
        .filter(volume -> task.getCopyFromNodeId().isEmpty() || volume.home().nodeId().equals(task.getNodeId()))
        .map(volume -> volume.claim(view)).toList()).build();
  }

  public HomeData data() {
    return home instanceof Home own ? own.data() : HomeData.ofSlot(stored, name);
  }

  public boolean isIn(VolumeClaim.State state) {
    return data().state() == state;
  }

  /** The resource to store. */
  public Resource with(HomeData data) {
    return home instanceof Home own ? own.with(data).resource(Optional.of(stored)) : data.inSlot(stored, name);
  }

  public VolumeClaim claim(StoreView view) {
    VolumeClaim.Builder claim = data().claim().setName(name).setNodeId(home.nodeId()).setNodeName(home.nodeName());
    if (home instanceof SlotHome slot) {
      claim.setSlot(view.get(Table.SERVICE, slot.serviceId()).map(service -> service.getSpec().getAnnotations().getName())
          .orElse(slot.serviceId()) + "." + slot.slot());
    }
    return claim.build();
  }

  /** Whether a task may be copying it. */
  public boolean isCarried(StoreView view) {
    return switch (home) {
      case Home own -> !own.carrier().isEmpty();
      case SlotHome slot -> view.find(Index.TASK_BY_SLOT, Index.slotKey(slot.serviceId(), slot.slot(), "")).stream()
          .anyMatch(task -> !task.getCopyFromNodeId().isEmpty() && TaskStates.wanted(task) && TaskStates.onAgent(task));
    };
  }
}

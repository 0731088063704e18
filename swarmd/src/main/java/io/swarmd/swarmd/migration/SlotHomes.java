package io.swarmd.swarmd.migration;

import com.google.common.primitives.Longs;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HomeData;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.release.Release;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MissingHome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Turns the records of sticky slots into homes, and stops the tasks that were copying data: the leader moves it now. The records
 * stay as long as a manager of 0.7 may lead again, and what it changes in them counts.
 */
final class SlotHomes implements StoreMigration {

  private static final String STATE = "data-state";

  @Override
  public String name() {
    return "slot-homes";
  }

  @Override
  public Release release() {
    return new Release(8);
  }

  @Override
  public List<Unit> units(StoreView view) {
    List<Unit> conversions = interimUnits(view);
    if (!conversions.isEmpty()) {
      return conversions;
    }
    if (!slots("", view).isEmpty()) {
      return slots("", view).stream().map(Resource::getId).map(id -> new Unit(id, Records.deleting(view, Table.RESOURCE, id)))
          .toList();
    }
    return view.get(Table.EXTENSION, Home.FORMER_SLOT_KIND).stream()
        .map(kind -> new Unit(kind.getId(), Records.deleting(view, Table.EXTENSION, kind.getId()))).toList();
  }

  private static Collection<Resource> slots(String prefix, StoreView view) {
    return view.byIdPrefix(Table.RESOURCE, Home.FORMER_SLOT_KIND + "." + prefix);
  }

  @Override
  public List<Unit> interimUnits(StoreView view) {
    Collection<Resource> slots = slots("", view);
    if (!slots.isEmpty() && view.get(Table.EXTENSION, Home.KIND).isEmpty()) {
      return List.of(Unit.of(Home.KIND, new Unit.Create<>(Table.EXTENSION, Home.EXTENSION)));
    }
    List<Unit> units = new ArrayList<>();
    for (Task task : view.all(Table.TASK)) {
      if (!task.getCopyFromNodeId().isEmpty() && TaskStates.wanted(task)) {
        units.add(Unit.of(task.getId(), new Unit.Update<>(Table.TASK, TaskStates.desire(task, TaskState.SHUTDOWN))));
      }
    }
    Map<String, Home> changed = new TreeMap<>();
    for (Home home : Homes.all(view)) {
      if (!home.moveId().isEmpty() && !home.moveId().startsWith(Home.MOVE_PREFIX)) {
        changed.put(home.id(), home.movingTo(home.movesTo()));
      }
    }
    for (Resource slot : slots) {
      homesOf(slot, view).stream().filter(home -> isNews(home, slot, view)).forEach(home -> changed.putIfAbsent(home.id(), home));
    }
    changed.forEach((id, home) -> units.add(new Unit(id, Homes.putting(home, view))));
    return units;
  }

  private static boolean isNews(Home converted, Resource slot, StoreView view) {
    Optional<Resource> stored = view.get(Table.RESOURCE, converted.id());
    return stored.isEmpty() || (stored.get().getMeta().getVersion().getIndex() < slot.getMeta().getVersion().getIndex()
        && stored.flatMap(Home::of).filter(home -> !home.nodeId().equals(converted.nodeId())).isPresent());
  }

  private static List<Home> homesOf(Resource slot, StoreView view) {
    Map<String, String> labels = slot.getAnnotations().getLabelsMap();
    Optional<Service> service = view.get(Table.SERVICE, labels.getOrDefault("service", ""));
    Long number = Longs.tryParse(labels.getOrDefault("slot", ""));
    if (!Sticky.isOn(service) || number == null) {
      return List.of();
    }
    ServiceSpec spec = service.get().getSpec();
    Task task = Task.newBuilder().setServiceId(service.get().getId()).setSlot(number).setServiceAnnotations(spec.getAnnotations())
        .setSpec(spec.getTask()).build();
    String dataId = WireTime.instant(slot.getMeta().getCreatedAt()) + "/" + labels.getOrDefault("forgotten-at", "");
    List<Home> homes = new ArrayList<>();
    // A service that was scaled down still has the records of its other slots.
    boolean hasOthers = number > 1 || slots(task.getServiceId() + ".", view).size() > 1;
    for (MissingHome missing : MissingHome.of(task, view)) {
      boolean isOwn = missing.name().isEmpty() || !missing.target().isEmpty() || VolumeNames.isPerReplica(missing.mount(), spec)
          || (hasOthers && !VolumeNames.isPerSlot(missing.mount()))
          || view.find(Index.SERVICE_BY_MOUNT, VolumeNames.source(missing.name())).size() > 1;
      homes.add(Home.undecided(isOwn ? Replica.of(task).home(missing.name()) : missing.name())
          .mountedAt(missing.target(), service.get()));
    }
    return Stream.concat(homes.stream(), Homes.of(task, view).stream().filter(home -> isOfSlot(home, task, view)))
        .map(home -> home.on(labels.getOrDefault("node", ""), labels.getOrDefault("node-name", "")).withDataId(dataId)
            .with(claim(labels, home.localName()))).toList();
  }

  /** A home that other services follow is not the slot's to change. */
  private static boolean isOfSlot(Home home, Task task, StoreView view) {
    return Homes.usesOf(home, view).stream()
        .allMatch(use -> use.service().getId().equals(task.getServiceId()) && use.slot() == task.getSlot());
  }

  /** The labels of a volume have its name as their suffix. Those without one say whether the swarm was restored. */
  private static HomeData claim(Map<String, String> labels, String volume) {
    Map<String, String> own = new HashMap<>();
    HomeData.NEW.labels().keySet().stream().filter(key -> labels.containsKey(key + "." + volume))
        .forEach(key -> own.put(key, labels.get(key + "." + volume)));
    HomeData data = HomeData.of(own).orElse(HomeData.NEW);
    boolean isRestored = VolumeClaim.State.UNVERIFIED.name().equals(labels.get(STATE));
    return isRestored && !volume.isEmpty() && !VolumeNames.isDirectory(volume) ? data.unverified() : data;
  }
}

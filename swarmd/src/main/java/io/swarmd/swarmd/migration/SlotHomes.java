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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the records of sticky slots into homes, and stops the tasks that were copying data: the leader moves it now. A manager of
 * 0.7 that leads again creates such records anew, so this also runs once none is left.
 */
record SlotHomes(String name, Release release) implements StoreMigration {

  private static final String STATE = "data-state";

  @Override
  public List<Unit> units(StoreView view) {
    List<Unit> units = new ArrayList<>();
    for (Task task : view.all(Table.TASK)) {
      if (!task.getCopyFromNodeId().isEmpty() && TaskStates.wanted(task)) {
        units.add(Unit.of(task.getId(), new Unit.Update<>(Table.TASK, TaskStates.desire(task, TaskState.SHUTDOWN))));
      }
    }
    for (Home home : Homes.all(view)) {
      if (!home.moveId().isEmpty() && !home.moveId().startsWith(Home.MOVE_PREFIX)) {
        units.add(new Unit(home.id(), Homes.putting(home.movingTo(home.movesTo()), view)));
      }
    }
    List<Resource> slots = List.copyOf(view.byIdPrefix(Table.RESOURCE, Home.FORMER_SLOT_KIND + "."));
    if (!slots.isEmpty() && view.get(Table.EXTENSION, Home.KIND).isEmpty()) {
      return List.of(Unit.of(Home.KIND, new Unit.Create<>(Table.EXTENSION, Home.EXTENSION)));
    }
    Set<String> created = new HashSet<>();
    for (Resource slot : slots) {
      Stream<Unit.Write> homes = homesOf(slot, view).stream().filter(home -> created.add(home.name()))
          .filter(home -> Homes.named(home.name(), view).isEmpty()).flatMap(home -> Homes.putting(home, view).stream());
      units.add(new Unit(slot.getId(),
          Stream.concat(homes, Records.deleting(view, Table.RESOURCE, slot.getId()).stream()).toList()));
    }
    if (slots.isEmpty() && view.get(Table.EXTENSION, Home.FORMER_SLOT_KIND).isPresent()) {
      units.add(new Unit(Home.FORMER_SLOT_KIND, Records.deleting(view, Table.EXTENSION, Home.FORMER_SLOT_KIND)));
    }
    return units;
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
    for (MissingHome missing : MissingHome.of(task, view)) {
      boolean isOwn = missing.name().isEmpty() || !missing.target().isEmpty() || VolumeNames.isPerReplica(missing.mount(), spec)
          || view.find(Index.SERVICE_BY_MOUNT, VolumeNames.source(missing.name())).size() > 1;
      homes.add(Home.undecided(isOwn ? Replica.of(task).home(missing.name()) : missing.name()).mountedAt(missing.target())
          .on(labels.getOrDefault("node", ""), labels.getOrDefault("node-name", "")).withDataId(dataId)
          .with(claim(labels, missing.name())));
    }
    return homes;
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

package io.swarmd.simulation.machine;

import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.model.sticky.SlotHome;
import io.swarmd.model.sticky.SlotVolumes;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.home.Homes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The data of sticky slots and the named volumes on one machine. Each is a count of writes: a task's start and its end. */
public final class SlotData {

  /** The value of an incomplete copy. No task can increment it to a valid value. */
  private static final long TORN = Long.MIN_VALUE / 2;

  private final Map<String, Long> writes = new HashMap<>();
  private final String nodeId;
  private final Observer observer;
  private Function<String, CompletableFuture<Map<String, Long>>> remoteReader = node -> new CompletableFuture<>();

  SlotData(String nodeId, Observer observer) {
    this.nodeId = nodeId;
    this.observer = observer;
  }

  /** @param reader reads all data of the node with the given id; may fail or never complete */
  public void setRemoteReader(Function<String, CompletableFuture<Map<String, Long>>> reader) {
    remoteReader = reader;
  }

  /** The write count of the task's slot on this machine. */
  public long of(Task task) {
    return writes.getOrDefault(slot(task), 0L);
  }

  /** The writes of each slot and volume. */
  public Map<String, Long> all() {
    return Map.copyOf(writes);
  }

  void write(Task task, boolean starts) {
    for (String volume : Homes.mountedBy(task)) {
      observer.volumeWritten(task, volume, nodeId, writes.merge(volume, 1L, Long::sum) - 1, starts);
    }
    if (Sticky.of(task.getServiceAnnotations()) != Sticky.OFF) {
      long found = of(task);
      writes.put(slot(task), found + 1);
      observer.taskWrites(task, nodeId, found, starts);
    }
  }

  /** Discards the local data immediately. Returns the source's data at the time of the request. */
  CompletableFuture<Map<String, Long>> beginCopy(Task task) {
    copied(task).forEach(name -> writes.put(name, TORN));
    return remoteReader.apply(task.getCopyFromNodeId());
  }

  void endCopy(Task task, Map<String, Long> source) {
    copied(task).forEach(name -> writes.put(name, source.getOrDefault(name, 0L)));
  }

  private static Stream<String> copied(Task task) {
    List<Mount> mounts = task.getSpec().getContainer().getMountsList();
    return Stream.concat(Stream.of(slot(task)), IntStream.range(0, mounts.size()).filter(at -> SlotVolumes.copies(task, at))
        .mapToObj(at -> VolumeNames.mounted(mounts.get(at), task.getServiceAnnotations(), task.getSlot()))
        .flatMap(Optional::stream));
  }

  private static String slot(Task task) {
    return SlotHome.id(task.getServiceId(), task.getSlot());
  }
}

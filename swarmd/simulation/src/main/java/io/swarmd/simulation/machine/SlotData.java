package io.swarmd.simulation.machine;

import io.swarmd.agent.data.VolumeGuard;
import io.swarmd.agent.data.VolumeStamps;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.data.Homes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The data of sticky slots and the named volumes on one machine. Each is a count of writes: a task's start and its end. */
public final class SlotData implements VolumeStamps {
  /** The value of an incomplete copy. No task can increment it to a valid value. */
  private static final long TORN = Long.MIN_VALUE / 2;

  /** What a source sends. */
  public record Contents(Map<String, Long> writes, Map<String, VolumeStamp> stamps) {}

  private final Map<String, Long> writes = new TreeMap<>();
  private final Map<String, VolumeStamp> stamps = new HashMap<>();
  private final String nodeId;
  private final Observer observer;
  private VolumeGuard guard;
  private Function<Task, CompletableFuture<Contents>> remoteReader = _ -> new CompletableFuture<>();
  private int identities;

  SlotData(String nodeId, Observer observer) {
    this.nodeId = nodeId;
    this.observer = observer;
    this.guard = newGuard();
  }

  private VolumeGuard newGuard() {
    return new VolumeGuard(this, () -> nodeId + "-" + ++identities);
  }

  void agentStarted() {
    guard = newGuard();
  }

  /** @param reader reads the data that a task copies; may fail or never complete */
  public void setRemoteReader(Function<Task, CompletableFuture<Contents>> reader) {
    remoteReader = reader;
  }

  public VolumeGuard guard() {
    return guard;
  }

  /** The write count of the task's slot on this machine. */
  public long of(Task task) {
    return writes.getOrDefault(slot(task), 0L);
  }

  /** The writes of each slot and volume. */
  public Map<String, Long> all() {
    return new TreeMap<>(writes);
  }

  /** Replaces a volume's files, or creates it. */
  public void put(String volume, long content) {
    writes.put(volume, content);
  }

  public void remove(String volume) {
    writes.remove(volume);
    stamps.remove(volume);
  }

  @Override
  public boolean exists(String volume) {
    return writes.getOrDefault(volume, TORN) != TORN;
  }

  @Override
  public Optional<VolumeStamp> read(String volume) {
    return Optional.ofNullable(stamps.get(volume));
  }

  @Override
  public void write(String volume, VolumeStamp stamp) {
    stamps.put(volume, stamp);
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

  /** Creates missing volumes, as an Engine does for a container. */
  void create(Task task) {
    guard.beforeCreation(task);
    task.getVolumeClaimsList().stream().map(VolumeClaim::getName).filter(name -> !exists(name)).forEach(name -> put(name, 0));
  }

  /** @param inUse whether a task runs with a volume */
  NodeVolumes list(LocalVolumesCall call, Predicate<String> inUse) throws IOException {
    NodeVolumes.Builder response = NodeVolumes.newBuilder();
    for (String name : call.getNamesList()) {
      if (call.getAdoptGeneration() > 0) {
        guard.adopt(name, call.getAdoptGeneration());
      }
      guard.find(name).ifPresent(copy -> response.addVolumes(copy.toBuilder().setInUse(inUse.test(name))));
    }
    return response.build();
  }

  /** @param calls for the copied volumes that have a home */
  public CompletableFuture<Contents> send(List<VolumeCall> calls) {
    try {
      for (VolumeCall call : calls) {
        guard.require(call.getClaim());
        guard.markSent(call);
      }
      return CompletableFuture.completedFuture(new Contents(all(), Map.copyOf(stamps)));
    } catch (IOException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  /** Discards local data without a stamp immediately. Returns the source's data at the time of the request. */
  CompletableFuture<Contents> beginCopy(Task task) {
    if (hasOtherData(task)) {
      return CompletableFuture.failedFuture(new IOException("this node has other data under that name"));
    }
    copied(task).filter(name -> !stamps.containsKey(name)).forEach(name -> writes.put(name, TORN));
    return remoteReader.apply(task);
  }

  boolean hasOtherData(Task task) {
    return copied(task).flatMap(name -> read(name).stream()).anyMatch(stamp -> stamp.getState() == VolumeStamp.State.ACTIVE);
  }

  void endCopy(Task task, Contents source) {
    for (String name : copied(task).toList()) {
      remove(name);
      put(name, source.writes().getOrDefault(name, 0L));
      if (source.stamps().containsKey(name)) {
        write(name, VolumeGuard.received(source.stamps().get(name)));
      }
    }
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

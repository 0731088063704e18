package io.swarmd.simulation.machine;

import io.swarmd.agent.data.VolumeGuard;
import io.swarmd.agent.data.VolumeStamps;
import io.swarmd.api.Task;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.IncomingMove;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.MoveProgress;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.data.Homes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The volumes and directories on one machine. Each is a count of writes: a task's start and its end. */
public final class SlotData implements VolumeStamps {
  /** What a source sends. */
  public record Contents(long writes, Optional<VolumeStamp> stamp) {}

  private final Map<String, Long> writes = new TreeMap<>();
  private final Map<String, VolumeStamp> stamps = new HashMap<>();
  private final String nodeId;
  private final Observer observer;
  private VolumeGuard guard;
  private Function<IncomingMove, CompletableFuture<Contents>> remoteReader = _ -> new CompletableFuture<>();
  /** By the name of the data. */
  private final Map<String, Incoming> incoming = new HashMap<>();
  private Function<Task, Optional<String>> imageVolumes = _ -> Optional.empty();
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
    incoming.clear();
  }

  /** @param reader reads the data that moves here; may fail or never complete */
  public void setRemoteReader(Function<IncomingMove, CompletableFuture<Contents>> reader) {
    remoteReader = reader;
  }

  public VolumeGuard guard() {
    return guard;
  }

  /** The writes of each volume and directory. */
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
    return writes.containsKey(volume);
  }

  @Override
  public Optional<VolumeStamp> read(String volume) {
    return Optional.ofNullable(stamps.get(volume));
  }

  @Override
  public void write(String volume, VolumeStamp stamp) {
    stamps.put(volume, stamp);
  }

  /** @param paths the {@code VOLUME} of a task's image */
  public void setImageVolumes(Function<Task, Optional<String>> paths) {
    imageVolumes = paths;
  }

  /** The one that this machine keeps for the task's slot, unless the task names another. */
  Optional<AnonymousVolume> anonymousVolume(Task task) {
    return imageVolumes.apply(task).filter(path -> task.getSpec().getContainer().getMountsList().stream()
            .noneMatch(mount -> mount.getTarget().equals(path) && !mount.getSource().isEmpty()))
        .map(path -> new AnonymousVolume(Sha256.hex(nodeId + task.getServiceId() + task.getSlot()), path));
  }

  List<String> volumesOf(Task task) {
    return Stream.concat(Homes.mountedBy(task).stream(), anonymousVolume(task).map(AnonymousVolume::name).stream()).toList();
  }

  void write(Task task, boolean starts) {
    for (String volume : volumesOf(task)) {
      if (onlyReads(task, volume)) {
        writes.putIfAbsent(volume, 0L);
      } else {
        observer.volumeWritten(task, volume, nodeId, writes.merge(volume, 1L, Long::sum) - 1, starts);
      }
    }
    if (Sticky.of(task.getServiceAnnotations()) != Sticky.OFF) {
      observer.stickyTaskRuns(task, nodeId, starts);
    }
  }

  private static boolean onlyReads(Task task, String volume) {
    return task.getSpec().getContainer().getMountsList().stream()
        .anyMatch(mount -> mount.getReadonly() && mount.getSource().equals(volume));
  }

  /** Creates missing volumes, as an Engine does for a container. */
  void create(Task task) {
    guard.beforeCreation(task);
    task.getVolumeClaimsList().stream().map(VolumeClaim::getName).filter(name -> !exists(name)).forEach(name -> put(name, 0));
  }

  /** @param inUse whether a task runs with a volume */
  NodeVolumes list(LocalVolumesCall call, Predicate<String> inUse) throws IOException {
    NodeVolumes.Builder response = NodeVolumes.newBuilder();
    if (call.hasReceive()) {
      return response.setMove(receive(call.getReceive(), inUse)).build();
    }
    for (String name : call.getNamesList()) {
      if (call.getAdoptGeneration() > 0) {
        guard.adopt(name, call.getAdoptGeneration());
      }
      guard.find(name).ifPresent(copy -> response.addVolumes(
          copy.toBuilder().setDriver("local").setInUse(inUse.test(name)).setEmpty(writes.get(name) == 0)));
    }
    call.getPathsList().forEach(name -> response.addPathsBuilder().setName(name)
        .setState(writes.getOrDefault(name, 0L) > 0 ? HostPath.State.CONTENT : HostPath.State.EMPTY));
    return response.build();
  }

  public CompletableFuture<Contents> send(VolumeCall call) {
    String name = call.getVolume().getName();
    try {
      guard.require(call.getClaim());
      guard.markSent(call);
      return CompletableFuture.completedFuture(new Contents(writes.getOrDefault(name, 0L), read(name)));
    } catch (IOException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private record Incoming(String moveId, CompletableFuture<Contents> contents) {}

  /** A copy that has not ended by the next request begins again, as one does after a failure. */
  private MoveProgress receive(IncomingMove move, Predicate<String> inUse) {
    String name = VolumeNames.local(move.getHome());
    if (inUse.test(name) || read(name).filter(stamp -> stamp.getState() == VolumeStamp.State.ACTIVE).isPresent()) {
      return MoveProgress.newBuilder().setError("this node has other data under that name").build();
    }
    Incoming copy = incoming.remove(name);
    if (copy == null || !copy.moveId().equals(move.getMoveId()) || copy.contents().state() != Future.State.SUCCESS) {
      incoming.put(name, new Incoming(move.getMoveId(), remoteReader.apply(move)));
      return MoveProgress.getDefaultInstance();
    }
    remove(name);
    put(name, copy.contents().resultNow().writes());
    copy.contents().resultNow().stamp().map(VolumeGuard::received).ifPresent(stamp -> write(name, stamp));
    return MoveProgress.newBuilder().setDone(true).build();
  }
}

package io.swarmd.agent.docker.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.FileUpdate;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.Stack;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the Engine's volumes for a manager, and deletes those that a user removes. Calls block and are thread-safe. */
public final class LocalVolumeCalls {

  /** Shared by all volumes of one response. The manager's timeout is ten seconds. */
  private static final Duration MEASURE_TIMEOUT = Duration.ofSeconds(5);

  private final Engine engine;
  private final VolumeMoves moves;

  public LocalVolumeCalls(Engine engine, VolumeMoves moves) {
    this.engine = engine;
    this.moves = moves;
  }

  public NodeVolumes handle(LocalVolumesCall call) throws IOException {
    if (call.hasReceive()) {
      return NodeVolumes.newBuilder().setMove(moves.incoming().receive(call.getReceive())).build();
    }
    if (call.getUpdatesCount() > 0) {
      return conflicts(call.getUpdatesList());
    }
    Set<String> names = Set.copyOf(call.getNamesList());
    List<JsonNode> volumes = find(names);
    NodeVolumes.Builder answer = NodeVolumes.newBuilder();
    if (call.getRemove()) {
      for (String name : volumes.stream().map(volume -> volume.path("Name").asText()).filter(names::contains).toList()) {
        moves.exclusively(name, () -> moves.volumes().remove(name, EngineVolumes.User::isTask, "the volume"));
        if (moves.isOpen()) {
          Files.deleteIfExists(moves.sentRecord(name));
          moves.backups().deleteCopyOf(name);
        }
        answer.addVolumesBuilder().setName(name);
      }
      return answer.build();
    }
    Map<Boolean, List<JsonNode>> byIsTask = engine.json("/containers/json").valueStream()
        .collect(Collectors.partitioningBy(container -> container.path("Labels").has("com.docker.swarm.task.id")));
    List<JsonNode> others = byIsTask.get(false);
    long end = System.nanoTime() + MEASURE_TIMEOUT.toNanos();
    for (int at = 0; at < volumes.size(); at++) {
      JsonNode volume = volumes.get(at);
      VolumeCopy.Builder copy = withWriters(volume.path("Name").asText(), others).setDriver(volume.path("Driver").asText());
      volume.path("Options").properties().forEach(option -> copy.putOptions(option.getKey(), option.getValue().asText()));
      if (call.getAdoptGeneration() > 0 && names.contains(copy.getName())) {
        moves.guard().adopt(copy.getName(), call.getAdoptGeneration());
      }
      moves.stamps().read(copy.getName()).ifPresent(copy::setStamp);
      copy.setIrreplaceable(moves.isOpen() && moves.records().find(copy.getName()).isEmpty());
      copy.setStack(volume.path("Labels").path(Stack.LABEL).asText()).setEmpty(isEmpty(volume, copy.getOptionsMap()));
      moves.anonymous().ifPresent(kept -> kept.describe(copy));
      copy.setInUse(withWriters(copy.getName(), byIsTask.get(true)).getContainersCount() > 0);
      if (call.getMeasure() && engine.isOnThisMachine() && VolumeNames.isLocal(copy.getDriver(), copy.getOptionsMap())) {
        // A huge volume leaves time for the others.
        long share = (end - System.nanoTime()) / (at == volumes.size() - 1 && call.getPathsCount() == 0 ? 1 : 2);
        measure(Path.of(VolumeNames.boundDirectory(copy.getOptionsMap()).orElse(volume.path("Mountpoint").asText())),
            System.nanoTime() + share, copy);
      }
      answer.addVolumes(copy);
    }
    addDirectories(call, others, end, answer);
    return answer.build();
  }

  private NodeVolumes conflicts(List<FileUpdate> updates) throws IOException {
    NodeVolumes.Builder answer = NodeVolumes.newBuilder();
    for (FileUpdate update : updates) {
      boolean exists = moves.stamps().exists(update.getName());
      answer.addVolumesBuilder().setName(update.getName())
          .addAllConflicts(exists ? moves.sentFiles(update.getName()).conflicts(update) : List.of());
    }
    return answer.build();
  }

  /** False where the files cannot be seen, as before a volume with options is mounted. */
  private boolean isEmpty(JsonNode volume, Map<String, String> options) {
    Path data = Path.of(volume.path("Mountpoint").asText());
    try {
      return engine.isOnThisMachine() && !options.containsKey("device") && data.endsWith(EngineVolumes.DATA)
          && Files.isDirectory(data) && !HostPathProbe.hasFiles(data);
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Without names, all that are not disposable. Managers ask about each new volume alone, and a list costs as much as all. */
  private List<JsonNode> find(Set<String> names) {
    Stream<JsonNode> found = names.size() == 1 ? moves.volumes().inspect(names.iterator().next()).stream()
        : engine.json("/volumes").path("Volumes").valueStream();
    return found.filter(volume -> names.isEmpty()
        ? isListed(volume.path("Name").asText()) : names.contains(volume.path("Name").asText())).toList();
  }

  private boolean isListed(String name) {
    return !AnonymousVolume.isName(name) || moves.anonymous().filter(kept -> kept.isKept(name)).isPresent();
  }

  private void addDirectories(LocalVolumesCall call, List<JsonNode> containers, long endNanos, NodeVolumes.Builder answer)
      throws IOException {
    Map<String, VolumeCopy.Builder> copies = new TreeMap<>();
    call.getNamesList().stream().filter(VolumeNames::isDirectory).map(directory -> withWriters(directory, containers))
        .filter(copy -> copy.getContainersCount() > 0).forEach(copy -> copies.put(copy.getName(), copy));
    if (call.getPathsCount() > 0 && seesFilesOfEngine()) {
      answer.addAllPaths(call.getPathsList().stream().map(HostPathProbe.ofThisMachine()::inspect).toList());
    }
    for (HostPath path : answer.getPathsList()) {
      if (path.getState() == HostPath.State.CONTENT) {
        VolumeCopy.Builder copy = copies.computeIfAbsent(path.getName(), name -> VolumeCopy.newBuilder().setName(name));
        if (call.getCheckReplaceable()) {
          copy.setIrreplaceable(!moves.hostPaths().copies().isReplaceable(Path.of(VolumeNames.source(path.getName()))));
        }
        if (call.getMeasure()) {
          measure(Path.of(VolumeNames.source(path.getName())), endNanos - (endNanos - System.nanoTime()) / 2, copy);
        }
      }
    }
    addStamps(call, copies);
    copies.values().forEach(answer::addVolumes);
  }

  /** A directory whose path was inspected is listed only if it has files. */
  private void addStamps(LocalVolumesCall call, Map<String, VolumeCopy.Builder> copies) throws IOException {
    for (String name : Sets.union(Set.copyOf(call.getNamesList()), Set.copyOf(copies.keySet()))) {
      if (VolumeNames.isDirectory(name) && (copies.containsKey(name) || !call.getPathsList().contains(name))) {
        if (call.getAdoptGeneration() > 0) {
          moves.guard().adopt(name, call.getAdoptGeneration());
        }
        moves.stamps().read(name).ifPresent(stamp ->
            copies.computeIfAbsent(name, _ -> VolumeCopy.newBuilder().setName(name)).setStamp(stamp));
      }
    }
  }

  /** The socket may lead out of a container or into a virtual machine, where every path would seem to be missing. */
  private boolean seesFilesOfEngine() {
    return engine.isOnThisMachine() && Files.isDirectory(Path.of(engine.json("/info").path("DockerRootDir").asText()));
  }

  private static VolumeCopy.Builder withWriters(String name, List<JsonNode> containers) {
    VolumeCopy.Builder copy = VolumeCopy.newBuilder().setName(name);
    String field = VolumeNames.isDirectory(name) ? "Source" : "Name";
    for (JsonNode container : containers) {
      if (container.path("Mounts").valueStream()
          .anyMatch(mount -> mount.path(field).asText().equals(VolumeNames.source(name)) && mount.path("RW").asBoolean(true))) {
        copy.addContainers(container.path("Names").path(0).asText().replaceFirst("^/", ""))
            .setComposeProject(container.path("Labels").path("com.docker.compose.project").asText(copy.getComposeProject()));
      }
    }
    return copy;
  }

  /** Sets nothing unless all files were seen in time. Links within the directory are not followed. */
  private static void measure(Path directory, long endNanos, VolumeCopy.Builder copy) {
    FileSum sum = new FileSum(directory, endNanos);
    try {
      Files.walkFileTree(directory.toRealPath(), sum);
    } catch (IOException unreadable) {
      return;
    }
    copy.setMeasured(true).setSize(sum.bytes).setChangedSeconds(sum.changedSeconds);
  }

  private static final class FileSum extends SimpleFileVisitor<Path> {

    private final Path root;
    private final long endNanos;
    private long bytes;
    private long changedSeconds;

    FileSum(Path root, long endNanos) {
      this.root = root;
      this.endNanos = endNanos;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
      return visitFile(directory, attributes);
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      if (System.nanoTime() - endNanos > 0) {
        throw new IOException("too many files");
      }
      bytes += attributes.isRegularFile() ? attributes.size() : 0;
      changedSeconds = Math.max(changedSeconds, attributes.lastModifiedTime().toInstant().getEpochSecond());
      return FileVisitResult.CONTINUE;
    }

    /** A task may delete files meanwhile. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
      if (failure instanceof NoSuchFileException && !file.equals(root)) {
        return FileVisitResult.CONTINUE;
      }
      throw failure;
    }
  }
}

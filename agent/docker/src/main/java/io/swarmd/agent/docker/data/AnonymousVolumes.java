package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.EngineVolumes.User;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.service.Stack;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the anonymous volumes of a task to the next one of its slot, and deletes those that no task has used for a week
 * (docs/reference/orchestration/homes.md). Each has a file that names its slot, and whose time is that of its last use. Calls
 * block and are thread-safe.
 */
public final class AnonymousVolumes {

  private static final Logger log = LoggerFactory.getLogger(AnonymousVolumes.class);
  private static final Duration RETENTION = Duration.ofDays(7);
  private static final String PREFIX = "slot-volume-";

  /** @param slot the service's id and the slot's number */
  private record Kept(String slot, String replica, String stack, AnonymousVolume volume) {}

  private final VolumeMoves moves;
  private final Path directory;
  /** By the name of the volume. */
  private final Map<String, Kept> kept = new ConcurrentHashMap<>();

  AnonymousVolumes(VolumeMoves moves, Path directory) {
    this.moves = moves;
    this.directory = directory;
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
        for (Path file : files) {
          String name = file.getFileName().toString().substring(PREFIX.length());
          List<String> lines = Files.readAllLines(file);
          if (AnonymousVolume.isName(name) && lines.size() == 4) {
            kept.put(name, new Kept(lines.get(0), lines.get(1), lines.get(2), new AnonymousVolume(name, lines.get(3))));
          }
        }
      } catch (IOException failure) {
        throw new UncheckedIOException("cannot read " + directory, failure);
      }
    }
  }

  private Path file(String name) {
    return directory.resolve(PREFIX + name);
  }

  private static String slotOf(Task task) {
    return task.getServiceId() + " " + task.getSlot();
  }

  private static Optional<Mount> mount(AnonymousVolume volume, Task task) {
    return volume.mountIn(task.getSpec(), ServiceSpec.newBuilder().setAnnotations(task.getServiceAnnotations()).build());
  }

  /**
   * Records the volumes of a container that has run, and returns those that its slot keeps.
   *
   * @param mounted the container's volumes with an Engine's name
   */
  public List<AnonymousVolume> keep(Task task, List<AnonymousVolume> mounted) {
    if (task.hasJobIteration() || OneOff.is(task)) {
      return List.of();
    }
    List<AnonymousVolume> own = new ArrayList<>();
    for (AnonymousVolume volume : mounted) {
      try {
        if (AnonymousVolume.holdsData(volume.target()) && mount(volume, task).isPresent()) {
          own.add(volume);
          record(new Kept(slotOf(task), Replica.of(task).toString(), Stack.of(task.getServiceAnnotations()), volume));
        } else {
          // A spec or a home names it now.
          forget(volume.name());
        }
      } catch (IOException unwritten) {
        log.warn("the anonymous volume {} is not recorded: {}", volume.name(), unwritten.getMessage());
      }
    }
    return own;
  }

  private synchronized void record(Kept volume) throws IOException {
    Path file = file(volume.volume().name());
    if (volume.equals(kept.put(volume.volume().name(), volume)) && Files.exists(file)) {
      touch(file);
    } else {
      Files.createDirectories(directory);
      String text = String.join("\n", volume.slot(), volume.replica(), volume.stack(), volume.volume().target());
      DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
    }
  }

  private static void touch(Path file) throws IOException {
    Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
  }

  private void forget(String name) throws IOException {
    if (kept.remove(name) != null) {
      Files.deleteIfExists(file(name));
    }
  }

  /**
   * The task with the volumes of its slot's earlier tasks.
   *
   * @param imagePaths the {@code VOLUME} paths of its image; only asked for if the slot has any volume
   */
  public Task handOver(Task task, Supplier<Set<String>> imagePaths) {
    List<AnonymousVolume> earlier = kept.values().stream().filter(each -> each.slot().equals(slotOf(task))).map(Kept::volume)
        .sorted(Comparator.comparing(volume -> file(volume.name()).toFile().lastModified())).toList();
    if (earlier.isEmpty()) {
      return task;
    }
    Set<String> paths = Stream.concat(imagePaths.get().stream(),
        task.getSpec().getContainer().getMountsList().stream().map(Mount::getTarget)).map(SlotVolumes::plainPath)
        .collect(Collectors.toSet());
    return AnonymousVolume.mountedBy(task, earlier.stream().filter(volume -> paths.contains(volume.target()))
        .flatMap(volume -> mount(volume, task).stream()).toList());
  }

  /** Fails while another container runs with the volume. */
  public void requireUnused(AnonymousVolume volume) {
    moves.volumes().users(volume.name()).stream().filter(User::isRunning).findFirst().ifPresent(user -> {
      throw new IllegalStateException("container " + user.name() + " still runs with the database at " + volume.target()
          + ": update the service stop-first");
    });
  }

  /** Whether a volume must outlive its container. */
  public boolean isKept(String name) {
    try {
      return kept.containsKey(name) || moves.stamps().read(name).isPresent();
    } catch (IOException unreadableStamp) {
      return true;
    }
  }

  /** Adds whose data it is, if it is kept. */
  void describe(VolumeCopy.Builder copy) {
    Optional.ofNullable(kept.get(copy.getName())).ifPresent(found -> copy.setSlot(found.replica()).setStack(found.stack()));
  }

  void deleteUnused(Instant now) {
    for (String name : kept.keySet()) {
      try {
        moves.exclusively(name, () -> deleteIfUnused(name, now));
      } catch (IOException | RuntimeException failure) {
        log.warn("cannot remove the anonymous volume {} yet: {}", name, failure.getMessage());
      }
    }
  }

  private void deleteIfUnused(String name, Instant now) throws IOException {
    if (moves.volumes().find(name).isEmpty()) {
      forget(name);
    } else if (moves.stamps().read(name).isPresent() || moves.volumes().users(name).stream().anyMatch(User::isRunning)) {
      touch(file(name));
    } else if (Files.getLastModifiedTime(file(name)).toInstant().plus(RETENTION).isBefore(now)) {
      moves.volumes().remove(name, User::isTask, "the volume");
      forget(name);
      log.info("removed the anonymous volume {}, which no task has used for a week", name);
    }
  }
}

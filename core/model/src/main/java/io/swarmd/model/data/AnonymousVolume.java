package io.swarmd.model.data;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A volume that no spec names: a {@code VOLUME} of the image, or a mount without a source. Pure. */
public record AnonymousVolume(String name, String target) {

  private static final Pattern ENGINES_NAME = Pattern.compile("[0-9a-f]{64}");
  /** Programs expect to lose data in these paths, and pinning them would prevent failover. */
  private static final List<String> TEMPORARY = List.of("/tmp/", "/run/", "/var/tmp/", "/var/run/", "/var/cache/", "/var/log/");

  /** Whether an Engine has chosen this name. */
  public static boolean isName(String name) {
    return ENGINES_NAME.matcher(name).matches();
  }

  public static boolean holdsData(String path) {
    return path.matches("/\\P{Cc}+") && !path.contains("{{") && TEMPORARY.stream().noneMatch((path + "/")::startsWith);
  }

  /** Those that the task's node has reported. Only an Engine's names count, so that a node cannot claim another volume. */
  public static List<AnonymousVolume> of(Task task) {
    return task.getStatus().getContainer().getAnonymousVolumesList().stream().map(text -> text.split(":", 2))
        .filter(parts -> parts.length == 2 && isName(parts[0]) && holdsData(parts[1]))
        .map(parts -> new AnonymousVolume(parts[0], parts[1])).toList();
  }

  /** The mount for a task of this spec. Empty if the spec has something else at its path, or says that it is disposable. */
  public Optional<Mount> mountIn(TaskSpec task, ServiceSpec service) {
    Mount declared = task.getContainer().getMountsList().stream()
        .filter(mount -> SlotVolumes.plainPath(mount.getTarget()).equals(target)).findFirst()
        .orElse(Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget(target).build());
    Mount named = declared.toBuilder().setSource(name).build();
    boolean isKept = SlotVolumes.isAnonymous(declared) && SlotVolumes.moves(named) && !VolumeNames.hasOptedOut(named, service);
    return isKept ? Optional.of(named) : Optional.empty();
  }

  /** The task with these mounts of anonymous volumes. */
  public static Task mountedBy(Task task, List<Mount> named) {
    if (named.isEmpty()) {
      return task;
    }
    Map<String, Mount> byTarget = new LinkedHashMap<>();
    Stream.concat(task.getSpec().getContainer().getMountsList().stream(), named.stream())
        .forEach(mount -> byTarget.put(SlotVolumes.plainPath(mount.getTarget()), mount));
    Task.Builder changed = task.toBuilder();
    changed.getSpecBuilder().getContainerBuilder().clearMounts().addAllMounts(byTarget.values());
    return changed.build();
  }

  /** As in {@code ContainerStatus}. */
  @Override
  public String toString() {
    return name + ":" + target;
  }
}

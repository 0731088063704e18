package io.swarmd.agent.usage;

import io.swarmd.api.v1.TaskCounters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the counters of one running container (docs/reference/dispatch/resource-usage.md, 14.1). The Engine may see different
 * pids and cgroup paths than this process. So only a cgroup that is named after the container is trusted, and only a process in
 * such a cgroup.
 */
public final class ContainerMeter {

  /** Deep enough for a rootless Engine: user.slice/user-N.slice/user@N.service/user.slice/docker-ID.scope. */
  private static final int SEARCH_DEPTH = 6;
  private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern NAME_SEPARATOR = Pattern.compile("[/\n]");

  private final KernelFiles files;
  private final String containerId;
  private final boolean ownNetwork;
  private long pid;
  private boolean searched;
  private Optional<ControlGroup> group = Optional.empty();

  /**
   * Reads nothing yet.
   *
   * @param pid of the container's first process, as the Engine sees it
   * @param ownNetwork false if the traffic of its network is not the container's alone
   */
  public ContainerMeter(KernelFiles files, String containerId, long pid, boolean ownNetwork) {
    this.files = files;
    this.containerId = containerId;
    this.pid = pid;
    this.ownNetwork = ownNetwork;
  }

  /** Empty if the container has ended, or its group cannot be seen from here. */
  public synchronized Optional<TaskCounters> read() {
    if (!searched) {
      searched = true;
      String groups = files.ofProcess(pid, "cgroup");
      group = ControlGroup.find(files, (root, controller) -> listed(groups, root, controller).or(() -> search(root)));
    }
    return group.flatMap(ControlGroup::read).map(counters -> {
      if (ownNetwork && findProcess()) {
        files.addNetwork(pid, counters);
      }
      return counters.build();
    });
  }

  private boolean findProcess() {
    if (isInside(pid)) {
      return true;
    }
    Optional<Long> other = ControlGroup.members(files, group.orElseThrow().cpu()).stream().filter(this::isInside).findFirst();
    other.ifPresent(found -> pid = found);
    return other.isPresent();
  }

  private boolean isInside(long process) {
    return NAME_SEPARATOR.splitAsStream(files.ofProcess(process, "cgroup")).anyMatch(this::isOwnName);
  }

  /** Docker's {@code ID} and {@code docker-ID.scope}, Podman's {@code libpod-ID}; not the group of Podman's monitor. */
  private boolean isOwnName(String name) {
    return name.contains(containerId) && !name.contains("conmon");
  }

  /** Finds the cgroup in lines such as {@code 4:cpu,cpuacct:/docker/ID}. Child cgroups count towards it. */
  private Optional<Path> listed(String groups, Path root, String controller) {
    for (String line : groups.lines().toList()) {
      String[] parts = line.split(":", 3);
      if (parts.length == 3 && List.of(parts[1].split(",", -1)).contains(controller) && !parts[2].contains("/..")) {
        Path place = root;
        for (String name : parts[2].split("/", -1)) {
          place = place.resolve(name);
          if (isOwnName(name)) {
            return Optional.of(place).filter(Files::isDirectory);
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Searches breadth-first, skipping other containers. */
  private Optional<Path> search(Path root) {
    List<Path> level = List.of(root);
    for (int depth = 0; depth < SEARCH_DEPTH; depth++) {
      List<Path> next = new ArrayList<>();
      for (Path parent : level) {
        for (String name : KernelFiles.names(parent).toList()) {
          if (isOwnName(name) && !name.endsWith(".mount")) {
            return Optional.of(parent.resolve(name));
          }
          if (!CONTAINER_ID.matcher(name).find() && Files.isDirectory(parent.resolve(name))) {
            next.add(parent.resolve(name));
          }
        }
      }
      level = next;
    }
    return Optional.empty();
  }
}

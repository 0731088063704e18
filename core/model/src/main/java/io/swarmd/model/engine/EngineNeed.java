package io.swarmd.model.engine;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Privileges;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.node.NetworkCarrier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Features of containers that a plain process does not have: tasks that use them need a container engine. */
public enum EngineNeed {
  MOUNTS("mounts", spec -> spec.getMountsList().stream().anyMatch(mount -> mount.getType() != Mount.Type.CLUSTER)),
  TERMINAL("a terminal", ContainerSpec::getTty),
  INPUT("an open standard input", ContainerSpec::getOpenStdin),
  READ_ONLY("a read-only root", ContainerSpec::getReadOnly),
  PRIVILEGES("privileges", spec -> !spec.getPrivileges().equals(Privileges.getDefaultInstance())),
  GROUPS("groups", spec -> spec.getGroupsCount() > 0),
  CAPABILITIES("capabilities", spec -> spec.getCapabilityAddCount() + spec.getCapabilityDropCount() > 0),
  ULIMITS("ulimits", spec -> spec.getUlimitsCount() > 0),
  SYSCTLS("sysctls", spec -> spec.getSysctlsCount() > 0),
  OOM_SCORE("an OOM score", spec -> spec.getOomScoreAdj() != 0);

  /** Image names that mean the machine's own file system. */
  private static final List<String> HOST_IMAGES = List.of("host", "host:latest");

  private final String text;
  private final Predicate<ContainerSpec> requested;

  EngineNeed(String text, Predicate<ContainerSpec> requested) {
    this.text = text;
    this.requested = requested;
  }

  /** The names of the container options that a spec uses, besides its image. */
  public static List<String> options(ContainerSpec spec) {
    return Arrays.stream(values()).filter(need -> need.requested.test(spec)).map(need -> need.text).toList();
  }

  /** Why a task needs an engine, as the start of a sentence; empty when a process is enough. */
  public static Optional<String> of(TaskSpec task) {
    if (task.hasGeneric()) {
      return Optional.of("runtime type " + task.getGeneric().getKind());
    }
    String image = task.getContainer().getImage();
    if (!task.hasContainer() || image.isEmpty()) {
      return Optional.empty();
    }
    return !HOST_IMAGES.contains(image) ? Optional.of("image " + image)
        : Optional.of(options(task.getContainer()).stream().collect(Collectors.joining(", ")))
            .filter(options -> !options.isEmpty());
  }

  /** Whether a node has an engine, or runs such tasks without one. */
  public static boolean isMetBy(NodeDescription node) {
    return !NetworkCarrier.runsProcesses(node);
  }
}

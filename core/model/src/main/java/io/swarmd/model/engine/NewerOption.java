package io.swarmd.model.engine;

import com.google.protobuf.Duration;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.Mount;
import io.swarmd.api.Privileges;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Task options that Docker's API has since a version after 1.30. An older Engine silently ignores them. Options not listed here
 * existed before, or an older Engine does the same anyway ({@code bind-recursive=writable}) or rejects them itself (a directory
 * to create).
 */
public enum NewerOption {
  SYSCTL("sysctl", 0, 40, container(spec -> spec.getSysctlsCount() > 0)),
  INIT("init", 0, 37, container(ContainerSpec::hasInit)),
  CAPABILITIES("cap-add and cap-drop", 0, 41,
      container(spec -> spec.getCapabilityAddCount() + spec.getCapabilityDropCount() > 0)),
  ULIMIT("ulimit", 0, 41, container(spec -> spec.getUlimitsCount() > 0)),
  PIDS("limit-pids", 0, 41, container(spec -> spec.getPidsLimit() > 0)),
  NON_RECURSIVE("bind-recursive=disabled", 40, 41, mount(spec -> spec.getBindOptions().getNonrecursive())),
  READ_ONLY_RECURSIVE("bind-recursive=readonly", 44, 44, mount(spec -> spec.getBindOptions().getReadonlyforcerecursive())),
  START_INTERVAL("health-start-interval", 44, 44,
      health(check -> !check.getStartInterval().equals(Duration.getDefaultInstance()))),
  SECCOMP("seccomp", 0, 44, privileges(spec -> spec.getSeccomp().getModeValue() != 0)),
  APPARMOR("apparmor", 0, 44, privileges(spec -> spec.getApparmor().getModeValue() != 0)),
  NO_NEW_PRIVILEGES("no-new-privileges", 0, 44, privileges(Privileges::getNoNewPrivileges)),
  SUBPATH("volume-subpath", 45, 46, mount(spec -> !spec.getVolumeOptions().getSubpath().isEmpty())),
  TMPFS_OPTIONS("tmpfs options", 0, 46, mount(spec -> hasOptions(spec.getTmpfsOptions()))),
  OOM_SCORE("oom-score-adj", 0, 46, container(spec -> spec.getOomScoreAdj() != 0)),
  SWAP("memory-swap", 0, 52, resources(ResourceRequirements::hasSwapBytes)),
  SWAPPINESS("memory-swappiness", 0, 52, resources(ResourceRequirements::hasMemorySwappiness));

  private final String text;
  private final int inContainers;
  private final int inServices;
  private final Predicate<TaskSpec> isUsed;

  /**
   * @param text as docker's users type it
   * @param inContainers the API version since which containers can be created with it
   * @param inServices the API version since which Engines that joined the swarm pass it to their tasks
   */
  NewerOption(String text, int inContainers, int inServices, Predicate<TaskSpec> isUsed) {
    this.text = text;
    this.inContainers = inContainers;
    this.inServices = inServices;
    this.isUsed = isUsed;
  }

  private static Predicate<TaskSpec> container(Predicate<ContainerSpec> isUsed) {
    return task -> isUsed.test(task.getContainer());
  }

  private static Predicate<TaskSpec> mount(Predicate<Mount> isUsed) {
    return task -> task.getContainer().getMountsList().stream().anyMatch(isUsed);
  }

  private static boolean hasOptions(Mount.TmpfsOptions tmpfs) {
    return !Set.of("", "null", "[]").contains(tmpfs.getOptions());
  }

  private static Predicate<TaskSpec> health(Predicate<HealthConfig> isUsed) {
    return task -> isUsed.test(task.getContainer().getHealthcheck());
  }

  private static Predicate<TaskSpec> privileges(Predicate<Privileges> isUsed) {
    return task -> isUsed.test(task.getContainer().getPrivileges());
  }

  private static Predicate<TaskSpec> resources(Predicate<ResourceRequirements> isUsed) {
    return task -> isUsed.test(task.getResources());
  }

  /** The options in this list that a task uses. */
  public static List<NewerOption> of(TaskSpec task) {
    return Stream.of(values()).filter(option -> option.isUsed.test(task)).toList();
  }

  /**
   * The first option that an Engine would ignore, as {@code volume-subpath needs API 1.45}; empty when it supports all.
   *
   * @param joined whether the Engine itself is the node; otherwise swarmd creates the containers through its API
   */
  public static Optional<String> missing(List<NewerOption> requested, EngineApi engine, boolean joined) {
    return requested.stream().filter(option -> engine.minor() < option.since(joined)).findFirst()
        .map(option -> option.text + " needs API " + new EngineApi(option.since(joined)));
  }

  private int since(boolean joined) {
    return joined ? inServices : inContainers;
  }
}

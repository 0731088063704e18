package io.swarmd.agent.docker.request;

import static io.swarmd.agent.docker.engine.RequestJson.list;
import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.model.container.BlockIoLimit;
import io.swarmd.model.container.BlockIoLimit.Kind;
import io.swarmd.model.container.ContainerSetting;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the settings from a service's labels to the request that creates a container (docs/reference/labels.md). */
final class LabelSettings {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Fields of {@code HostConfig} that have the value of the label. */
  private static final Map<ContainerSetting<?>, String> FIELDS = Map.ofEntries(
      entry(ContainerSetting.PRIVILEGED, "Privileged"),
      entry(ContainerSetting.DEVICE_CGROUP_RULES, "DeviceCgroupRules"),
      entry(ContainerSetting.RUNTIME, "Runtime"),
      entry(ContainerSetting.SHM_SIZE, "ShmSize"),
      entry(ContainerSetting.IPC, "IpcMode"),
      entry(ContainerSetting.PID, "PidMode"),
      entry(ContainerSetting.USERNS_MODE, "UsernsMode"),
      entry(ContainerSetting.UTS, "UTSMode"),
      entry(ContainerSetting.NETWORK_MODE, "NetworkMode"),
      entry(ContainerSetting.CGROUP, "CgroupnsMode"),
      entry(ContainerSetting.CGROUP_PARENT, "CgroupParent"),
      entry(ContainerSetting.STORAGE_OPT, "StorageOpt"),
      entry(ContainerSetting.ANNOTATIONS, "Annotations"),
      entry(ContainerSetting.OOM_KILL_DISABLE, "OomKillDisable"),
      entry(ContainerSetting.CPUSET, "CpusetCpus"),
      entry(ContainerSetting.CPU_SHARES, "CpuShares"),
      entry(ContainerSetting.CPU_PERIOD, "CpuPeriod"),
      entry(ContainerSetting.CPU_QUOTA, "CpuQuota"),
      entry(ContainerSetting.CPU_RT_PERIOD, "CpuRealtimePeriod"),
      entry(ContainerSetting.CPU_RT_RUNTIME, "CpuRealtimeRuntime"),
      entry(ContainerSetting.CPU_COUNT, "CpuCount"),
      entry(ContainerSetting.CPU_PERCENT, "CpuPercent"));

  private static final Map<Kind, String> BLOCK_IO = Map.of(
      Kind.WEIGHT_DEVICE, "BlkioWeightDevice",
      Kind.DEVICE_READ_BPS, "BlkioDeviceReadBps",
      Kind.DEVICE_READ_IOPS, "BlkioDeviceReadIOps",
      Kind.DEVICE_WRITE_BPS, "BlkioDeviceWriteBps",
      Kind.DEVICE_WRITE_IOPS, "BlkioDeviceWriteIOps");

  private LabelSettings() {}

  /** @throws IllegalArgumentException naming a mount that cannot have what its label asks for */
  static void check(Task task) {
    task.getSpec().getContainer().getMountsList().forEach(mount -> bind(mount, task.getServiceAnnotations()));
  }

  static void addTo(ObjectNode request, Task task) {
    Annotations service = task.getServiceAnnotations();
    ObjectNode host = (ObjectNode) request.get("HostConfig");
    FIELDS.forEach((setting, field) -> setting.in(service).ifPresent(value -> host.set(field, JSON.valueToTree(value))));
    ContainerSetting.DOMAINNAME.in(service).ifPresent(name -> request.put("Domainname", name));
    ContainerSetting.BLKIO_CONFIG.in(service).ifPresent(limits -> limits.forEach(limit -> blockIo(limit, host)));
    task.getSpec().getContainer().getMountsList().forEach(mount -> mount(mount, service, host));
  }

  private static void blockIo(BlockIoLimit limit, ObjectNode host) {
    if (limit.kind() == Kind.WEIGHT) {
      host.put("BlkioWeight", limit.amount());
    } else {
      list(host, BLOCK_IO.get(limit.kind())).addObject().put("Path", limit.device())
          .put(limit.kind() == Kind.WEIGHT_DEVICE ? "Weight" : "Rate", limit.amount());
    }
  }

  private static void mount(Mount spec, Annotations service, ObjectNode host) {
    Optional<String> bind = bind(spec, service);
    for (Iterator<JsonNode> mounts = host.path("Mounts").elements(); mounts.hasNext(); ) {
      if (mounts.next() instanceof ObjectNode mount && mount.path("Target").asText().equals(spec.getTarget())) {
        if (bind.isPresent()) {
          mounts.remove();
        } else if (shouldCreateSource(spec, service)) {
          mount.withObject("/BindOptions").put("CreateMountpoint", true);
        }
      }
    }
    bind.ifPresent(text -> list(host, "Binds").add(text));
  }

  private static boolean shouldCreateSource(Mount spec, Annotations service) {
    return spec.getType() == Mount.Type.BIND
        && ContainerSetting.CREATE_HOST_PATH.in(service).flatMap(choice -> choice.of(spec.getTarget())).filter("true"::equals)
            .isPresent();
  }

  /**
   * The mount in {@code docker run --volume} syntax, if a label requires it. Only this form lets Engines set SELinux labels and,
   * before API 1.42, create directories.
   */
  private static Optional<String> bind(Mount spec, Annotations service) {
    Optional<String> selinux = spec.getType() != Mount.Type.BIND ? Optional.empty()
        : ContainerSetting.SELINUX.in(service).flatMap(choice -> choice.of(spec.getTarget()));
    Mount.BindOptions options = spec.getBindOptions();
    boolean fits = !spec.getSource().contains(":") && !spec.getTarget().contains(":") && !options.getNonrecursive()
        && !options.getReadonlynonrecursive() && !options.getReadonlyforcerecursive();
    if (selinux.isPresent() && !fits) {
      throw new IllegalArgumentException("label " + ContainerSetting.SELINUX + " cannot be applied to the mount at "
          + spec.getTarget() + ": its path has a colon, or it has the option bind-recursive");
    }
    return selinux.isEmpty() && !(fits && shouldCreateSource(spec, service)) ? Optional.empty()
        : Optional.of(Stream.of(Optional.of(spec.getReadonly() ? "ro" : "rw"), selinux,
                Optional.of(options.getPropagation().name().toLowerCase(Locale.ROOT)).filter(word -> !word.equals("rprivate")))
            .flatMap(Optional::stream).collect(Collectors.joining(",", spec.getSource() + ":" + spec.getTarget() + ":", "")));
  }
}

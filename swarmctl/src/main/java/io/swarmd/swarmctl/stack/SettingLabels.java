package io.swarmd.swarmctl.stack;

import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Resources.BlockIo;
import io.swarmd.compose.project.Resources.DeviceRequest;
import io.swarmd.compose.project.Resources.Rate;
import io.swarmd.compose.project.Service;
import io.swarmd.compose.project.Storage;
import io.swarmd.model.container.BlockIoLimit;
import io.swarmd.model.container.BlockIoLimit.Kind;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.ContainerSetting.MountChoice;
import io.swarmd.model.container.GpuRequest;
import io.swarmd.model.container.HostDevice;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.text.CommaSeparated;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The labels for attributes that Docker's API has no field for (docs/reference/labels.md). */
final class SettingLabels {

  private static final String GPU = "gpu";
  /** No machine has more. */
  private static final int MAX_SHARED_GPUS = 64;

  /**
   * Maps one Compose attribute to its label.
   *
   * @param value the text of the label; empty for none
   */
  private record Row(String attribute, ContainerSetting<?> setting, Function<Service, String> value) {}

  private static final List<Row> ROWS = List.of(
      new Row("privileged", ContainerSetting.PRIVILEGED, service -> flag(service.isolation().privileged())),
      new Row("devices", ContainerSetting.DEVICES, service -> CommaSeparated.text(service.storage().devices().stream()
          .map(device -> new HostDevice(device.source(), device.target(), device.permissions().orElse("rwm")).toString())
          .toList())),
      new Row("device_cgroup_rules", ContainerSetting.DEVICE_CGROUP_RULES,
          service -> CommaSeparated.text(service.storage().deviceCgroupRules())),
      new Row("gpus", ContainerSetting.GPUS,
          service -> GpuRequest.text(service.resources().gpus().stream().map(SettingLabels::gpus).toList())),
      new Row("runtime", ContainerSetting.RUNTIME, service -> service.isolation().runtime().orElse("")),
      new Row("shm_size", ContainerSetting.SHM_SIZE, service -> service.resources().shmSize().map(Amounts::compactBytes)
          .orElse("")),
      new Row("ipc", ContainerSetting.IPC, service -> ownNamespace(service.isolation().ipc())),
      new Row("pid", ContainerSetting.PID, service -> ownNamespace(service.isolation().pid())),
      new Row("userns_mode", ContainerSetting.USERNS_MODE, service -> service.isolation().usernsMode().orElse("")),
      new Row("uts", ContainerSetting.UTS, service -> service.isolation().uts().orElse("")),
      // A shared network also gets "none". Earlier releases ignore the sharing, and then give a one-off command no network.
      new Row("network_mode", ContainerSetting.NETWORK_MODE, service -> service.networking().networkMode()
          .filter(mode -> mode.equals("none") || GroupLabels.isShared(mode)).isPresent() ? "none" : ""),
      new Row("cgroup", ContainerSetting.CGROUP, service -> service.isolation().cgroup().orElse("")),
      new Row("cgroup_parent", ContainerSetting.CGROUP_PARENT, service -> service.isolation().cgroupParent().orElse("")),
      new Row("domainname", ContainerSetting.DOMAINNAME, service -> service.container().domainname().orElse("")),
      new Row("storage_opt", ContainerSetting.STORAGE_OPT, service -> pairs(service.storage().storageOpt())),
      new Row("annotations", ContainerSetting.ANNOTATIONS, service -> pairs(service.container().annotations())),
      new Row("blkio_config", ContainerSetting.BLKIO_CONFIG,
          service -> service.resources().blkioConfig().map(SettingLabels::blockIo).orElse("")),
      new Row("oom_kill_disable", ContainerSetting.OOM_KILL_DISABLE, service -> flag(service.resources().oomKillDisable())),
      new Row("cpuset", ContainerSetting.CPUSET, service -> service.resources().cpu().set().orElse("")),
      new Row("cpu_shares", ContainerSetting.CPU_SHARES, service -> number(service.resources().cpu().shares())),
      new Row("cpu_period", ContainerSetting.CPU_PERIOD, service -> number(service.resources().cpu().period())),
      new Row("cpu_quota", ContainerSetting.CPU_QUOTA, service -> number(service.resources().cpu().quota())),
      new Row("cpu_rt_period", ContainerSetting.CPU_RT_PERIOD, service -> number(service.resources().cpu().rtPeriod())),
      new Row("cpu_rt_runtime", ContainerSetting.CPU_RT_RUNTIME, service -> number(service.resources().cpu().rtRuntime())),
      new Row("cpu_count", ContainerSetting.CPU_COUNT, service -> number(service.resources().cpu().count())),
      new Row("cpu_percent", ContainerSetting.CPU_PERCENT,
          service -> number(service.resources().cpu().percent().map(Math::round))),
      new Row("volumes", ContainerSetting.SELINUX, service -> MountChoice.text(service.storage().volumes().stream()
          .filter(mount -> mount.bind().flatMap(Storage.Bind::selinux).isPresent())
          .collect(Collectors.toMap(Storage.Mount::target, mount -> mount.bind().flatMap(Storage.Bind::selinux).orElseThrow(),
              (_, later) -> later, LinkedHashMap::new)))));

  /** The attributes that become labels. */
  static final Set<String> ATTRIBUTES = ROWS.stream().map(Row::attribute).collect(Collectors.toUnmodifiableSet());

  private SettingLabels() {}

  /**
   * The labels of a service, by name.
   *
   * @param problems collects unsupported settings
   */
  static Map<String, String> of(Project project, Service service, List<Problem> problems) {
    Map<String, String> labels = new LinkedHashMap<>();
    for (Row row : ROWS) {
      String value = row.value().apply(service);
      row.setting().validate(value).ifPresentOrElse(
          fault -> problems.add(
              project.problem("has an invalid value: " + fault, "services", service.name(), row.attribute())),
          () -> labels.put(row.setting().label(), value));
    }
    if (project.services().values().stream().filter(other -> !other.resources().gpus().isEmpty()).count() > 1) {
      labels.computeIfPresent(ContainerSetting.GPUS.label(), (label, own) ->
          GpuRequest.text(service.resources().gpus().stream().map(SettingLabels::gpus).map(SettingLabels::shared).toList()));
    }
    service.resources().gpus().stream().map(DeviceRequest::capabilities)
        .filter(capabilities -> !capabilities.isEmpty() && !capabilities.contains(GPU)).findFirst()
        .ifPresent(other -> problems.add(project.problem("asks for " + String.join(", ", other)
            + ", but a cluster only supports the device capability gpu: use the service's devices attribute",
            "services", service.name(), "deploy", "resources", "reservations", "devices")));
    labels.put(ContainerSetting.CREATE_HOST_PATH.label(), createHostPathLabel(project, service));
    labels.values().removeIf(String::isEmpty);
    return labels;
  }

  /**
   * Nodes create the directories that {@code docker compose up} would create next to the file. Paths that exist here should have
   * content there too. Other directories are created with their homes, unless the file forbids it.
   */
  private static String createHostPathLabel(Project project, Service service) {
    Stream<String> forbidden = service.storage().volumes().stream()
        .filter(mount -> mount.bind().filter(bind -> !bind.createHostPath()).isPresent())
        .filter(mount -> mount.source().filter(source -> !Path.of(source).startsWith(project.directory())).isPresent())
        .map(mount -> mount.target() + ":false");
    Stream<String> missing = service.storage().volumes().stream()
        .filter(mount -> mount.type().equals("bind") && mount.bind().filter(Storage.Bind::createHostPath).isPresent())
        .filter(mount -> mount.source().map(Path::of)
            .filter(source -> source.startsWith(project.directory()) && Files.notExists(source)).isPresent())
        .map(Storage.Mount::target);
    return Stream.concat(missing, forbidden).collect(Collectors.joining(","));
  }

  private static String ownNamespace(Optional<String> mode) {
    return mode.filter(value -> !GroupLabels.isShared(value)).orElse("");
  }

  private static String flag(boolean isOn) {
    return isOn ? "true" : "";
  }

  private static String number(Optional<Long> value) {
    return value.map(Object::toString).orElse("");
  }

  private static String pairs(Map<String, String> pairs) {
    return CommaSeparated.text(pairs.entrySet().stream().sorted(Map.Entry.comparingByKey())
        .map(pair -> pair.getKey() + "=" + pair.getValue()).toList());
  }

  private static GpuRequest gpus(DeviceRequest request) {
    return new GpuRequest(request.count().orElse(0L), request.deviceIds(), request.driver().orElse(""),
        request.capabilities().stream().filter(capability -> !capability.equals(GPU)).toList(), request.options());
  }

  /**
   * With {@code docker compose up} all services get the first GPUs of the machine. If each had its own, a file that runs on one
   * GPU would wait for more.
   */
  private static GpuRequest shared(GpuRequest request) {
    if (!request.isCounted() || request.count() > MAX_SHARED_GPUS) {
      return request;
    }
    List<String> ids = request.count() == GpuRequest.ALL ? List.of("all")
        : LongStream.range(0, request.count()).mapToObj(Long::toString).toList();
    return new GpuRequest(0, ids, request.driver(), request.capabilities(), request.options());
  }

  private static String blockIo(BlockIo config) {
    List<BlockIoLimit> limits = new ArrayList<>();
    config.weight().ifPresent(weight -> limits.add(new BlockIoLimit(Kind.WEIGHT, "", weight)));
    Stream.of(Map.entry(Kind.WEIGHT_DEVICE, config.weightDevice()), Map.entry(Kind.DEVICE_READ_BPS, config.deviceReadBps()),
        Map.entry(Kind.DEVICE_READ_IOPS, config.deviceReadIops()), Map.entry(Kind.DEVICE_WRITE_BPS, config.deviceWriteBps()),
        Map.entry(Kind.DEVICE_WRITE_IOPS, config.deviceWriteIops())).forEach(rates -> {
          for (Rate rate : rates.getValue()) {
            limits.add(new BlockIoLimit(rates.getKey(), rate.path(), rate.rate()));
          }
        });
    return CommaSeparated.text(limits.stream().map(BlockIoLimit::toString).toList());
  }
}

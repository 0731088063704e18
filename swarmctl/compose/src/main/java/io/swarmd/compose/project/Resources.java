package io.swarmd.compose.project;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The resource limits and reservations of a container. A service attribute and its equivalent under {@code deploy} are merged
 * into one value.
 *
 * @param memswapLimit memory and swap together; -1 is without limit
 * @param gpus also the devices below {@code deploy}
 */
public record Resources(
    Optional<Double> cpus,
    Optional<Long> memory,
    Optional<Long> pids,
    Optional<Double> reservedCpus,
    Optional<Long> reservedMemory,
    List<GenericResource> genericResources,
    List<DeviceRequest> gpus,
    Optional<Long> memswapLimit,
    Optional<Long> memSwappiness,
    Optional<Long> shmSize,
    boolean oomKillDisable,
    Optional<Long> oomScoreAdj,
    Cpu cpu,
    Optional<BlockIo> blkioConfig,
    Map<String, Ulimit> ulimits) {

  /** @param count -1 is all; absent if there are ids */
  public record DeviceRequest(List<String> capabilities, Optional<String> driver, Optional<Long> count, List<String> deviceIds,
      Map<String, String> options) {

    static DeviceRequest read(Attributes request) {
      return new DeviceRequest(request.texts("capabilities"), request.text("driver"), request.number("count"),
          request.texts("device_ids"), request.map("options"));
    }
  }

  public record GenericResource(String kind, long value) {}

  /** Attributes that begin with {@code cpu}. */
  public record Cpu(Optional<Long> count, Optional<Double> percent, Optional<Long> period, Optional<Long> quota,
      Optional<Long> rtPeriod, Optional<Long> rtRuntime, Optional<String> set, Optional<Long> shares) {}

  public record BlockIo(Optional<Long> weight, List<Rate> weightDevice, List<Rate> deviceReadBps, List<Rate> deviceReadIops,
      List<Rate> deviceWriteBps, List<Rate> deviceWriteIops) {}

  /** @param rate for {@code weight_device} the weight */
  public record Rate(String path, long rate) {}

  public record Ulimit(long soft, long hard) {}

  static Resources read(Attributes service) {
    Attributes limits = service.nested("deploy").nested("resources").nested("limits");
    Attributes reservations = service.nested("deploy").nested("resources").nested("reservations");
    List<DeviceRequest> gpus = new ArrayList<>(service.objects("gpus", DeviceRequest::read));
    gpus.addAll(reservations.objects("devices", DeviceRequest::read));
    return new Resources(
        service.decimal("cpus").or(() -> limits.decimal("cpus")),
        service.bytes("mem_limit").or(() -> limits.bytes("memory")),
        service.number("pids_limit").or(() -> limits.number("pids")),
        reservations.decimal("cpus"),
        service.bytes("mem_reservation").or(() -> reservations.bytes("memory")),
        reservations.objects("generic_resources", Resources::generic),
        List.copyOf(gpus),
        service.bytes("memswap_limit"),
        service.bytes("mem_swappiness"),
        service.bytes("shm_size"),
        service.flag("oom_kill_disable"),
        service.number("oom_score_adj"),
        new Cpu(service.number("cpu_count"), service.decimal("cpu_percent"), service.number("cpu_period"),
            service.number("cpu_quota"), service.number("cpu_rt_period"), service.number("cpu_rt_runtime"),
            service.text("cpuset"), service.number("cpu_shares")),
        service.object("blkio_config", Resources::blockIo),
        ulimits(service));
  }

  private static GenericResource generic(Attributes resource) {
    Attributes spec = resource.nested("discrete_resource_spec");
    return new GenericResource(spec.text("kind").orElse(""), spec.number("value").orElse(0L));
  }

  private static BlockIo blockIo(Attributes config) {
    return new BlockIo(config.number("weight"),
        config.objects("weight_device", device -> new Rate(device.text("path").orElse(""), device.number("weight").orElse(0L))),
        rates(config, "device_read_bps"), rates(config, "device_read_iops"),
        rates(config, "device_write_bps"), rates(config, "device_write_iops"));
  }

  private static List<Rate> rates(Attributes config, String name) {
    return config.objects(name, device -> new Rate(device.text("path").orElse(""), device.bytes("rate").orElse(0L)));
  }

  private static Map<String, Ulimit> ulimits(Attributes service) {
    Attributes all = service.nested("ulimits");
    return service.named("ulimits", (name, limit) -> {
      Optional<Long> both = all.number(name);
      return new Ulimit(both.or(() -> limit.number("soft")).orElse(0L), both.or(() -> limit.number("hard")).orElse(0L));
    });
  }
}

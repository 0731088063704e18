package io.swarmd.model.container;

import io.swarmd.api.Annotations;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.node.NetworkCarrier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The capabilities that a node needs for a service with {@link ContainerSetting}s.
 *
 * @param text the labels as the user wrote them
 * @param settings never empty
 * @param containerOnly the first that a task without a container does not have
 * @param gpus how many the node needs at least
 */
public record NodeRequirement(String text, List<ContainerSetting<?>> settings, Optional<ContainerSetting<?>> containerOnly,
    long gpus, Optional<String> runtime, List<HostDevice> devices) {

  /** The engine label with which a node reports the runtimes of its Engine. Nodes without it ignore the settings. */
  public static final String RUNTIMES = "swarmd.engine.runtimes";
  /** The engine label with which a node reports how many GPUs it has. */
  public static final String GPUS = "swarmd.gpus";

  private static final int CDI_API = 44;

  /** Empty for a service without settings. */
  public static Optional<NodeRequirement> of(Annotations service) {
    // The directories may exist on a node that cannot create them.
    List<ContainerSetting<?>> settings = ContainerSetting.of(service).stream()
        .filter(setting -> setting != ContainerSetting.CREATE_HOST_PATH).toList();
    return settings.isEmpty() ? Optional.empty() : Optional.of(new NodeRequirement(
        settings.stream().map(setting -> setting + "=" + service.getLabelsOrThrow(setting.label()))
            .collect(Collectors.joining(", ")),
        settings,
        settings.stream().filter(setting -> !setting.isMetByProcesses(service)).findFirst(),
        ContainerSetting.GPUS.in(service).orElse(List.of()).stream().mapToLong(GpuRequest::minCount).sum(),
        ContainerSetting.RUNTIME.in(service),
        ContainerSetting.DEVICES.in(service).orElse(List.of())));
  }

  /** What the node lacks, in a few words; empty if nothing. */
  public Optional<String> missingOn(NodeDescription node) {
    if (NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE) {
      return Optional.of("no swarmd");
    }
    if (NetworkCarrier.runsProcesses(node)) {
      return containerOnly.map(setting -> "no Docker Engine for " + setting).or(() -> missingGpus(node))
          .or(() -> missingDevice(node));
    }
    return missingOnEngine(node).or(() -> missingDevice(node));
  }

  private Optional<String> missingDevice(NodeDescription node) {
    NodeDevices present = devices.isEmpty() ? NodeDevices.UNKNOWN : NodeDevices.of(node);
    return devices.stream().flatMap(device -> present.missing(device).stream()).findFirst();
  }

  private Optional<String> missingGpus(NodeDescription node) {
    if (gpus == 0) {
      return Optional.empty();
    }
    long named = TaskGpus.ids(node.getResources().getGenericList()).size();
    long present = named > 0 ? named
        : Long.parseLong(node.getEngine().getLabelsOrDefault(GPUS, "0").replaceFirst("^(?![0-9]{1,9}$).*", "0"));
    return gpus <= present ? Optional.empty()
        : Optional.of(present == 0 ? "no GPU" : "only " + present + " of " + gpus + " GPUs");
  }

  private Optional<String> missingOnEngine(NodeDescription node) {
    String runtimes = node.getEngine().getLabelsMap().get(RUNTIMES);
    if (runtimes == null) {
      return Optional.of("swarmd is too old for " + settings.getFirst());
    }
    // Names of containerd's runtimes have dots, and need no registration.
    return missingGpus(node)
        .or(() -> runtime.filter(name -> !name.matches(".*[./].*") && Stream.of(runtimes.split(",")).noneMatch(name::equals))
            .map(name -> "no runtime " + name))
        .or(() -> EngineApi.of(node.getEngine()).flatMap(api -> tooNew(api, node))
            .map(tooNew -> "Docker Engine too old for " + tooNew));
  }

  private Optional<ContainerSetting<?>> tooNew(EngineApi engine, NodeDescription node) {
    // A node that lists CDI devices can give them, whatever its API: Podman's is older.
    boolean needsCdiApi = devices.stream().anyMatch(HostDevice::isCdi) && NodeDevices.of(node).cdi().isEmpty();
    return settings.stream().filter(setting -> engine.minor()
        < (setting == ContainerSetting.DEVICES && needsCdiApi ? CDI_API : setting.api())).findFirst();
  }
}

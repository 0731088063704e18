package io.swarmd.agent.docker.device;

import static io.swarmd.agent.docker.engine.RequestJson.list;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.exec.DeviceFiles;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.container.NodeDevices.Gpu;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.engine.EngineApi;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The devices that an Engine or Podman can give to containers (docs/reference/dispatch/agent.md, 5.10). Thread-safe. */
public final class EngineDevices {

  private static final Logger log = LoggerFactory.getLogger(EngineDevices.class);
  /** From this version of the API on, an Engine lists its CDI devices. */
  private static final int MIN_DEVICE_LIST_API = 50;

  private final Path dev;
  private final List<Path> podmanDirectories;
  private final boolean seesHost;
  private final CdiSpecs specs = new CdiSpecs();
  private volatile NodeDevices found = NodeDevices.UNKNOWN;
  /** Present for a Podman whose API ignores requests for CDI devices. */
  private volatile Optional<Map<String, CdiSpecs.Device>> appliedHere = Optional.empty();
  private List<String> withHooks = List.of();

  public EngineDevices() {
    this(DeviceFiles.DEV, List.of(Path.of("/etc/cdi"), Path.of("/var/run/cdi")), DeviceFiles.isHostDev());
  }

  /** @param seesHost false inside a container, where the Engine may see files that this process cannot */
  EngineDevices(Path dev, List<Path> podmanDirectories, boolean seesHost) {
    this.dev = dev;
    this.podmanDirectories = podmanDirectories;
    this.seesHost = seesHost;
  }

  /** The result of the last discovery. */
  public NodeDevices found() {
    return found;
  }

  /**
   * Discovers devices and adds them to the description.
   *
   * @param info the Engine's {@code /info} response
   * @param podman the Podman version; empty for other Engines
   * @param isLocal whether the Engine is on this machine
   */
  public synchronized NodeDescription addTo(NodeDescription node, JsonNode info, String podman, boolean isLocal) {
    List<String> files = isLocal ? DeviceFiles.in(dev) : List.of();
    boolean isSure = isLocal && seesHost;
    boolean isOff = podman.isEmpty() && info.path("CDISpecDirs").isEmpty();
    Optional<List<String>> cdi;
    if (isOff) {
      cdi = Optional.of(List.of());
    } else if (podman.isEmpty() && EngineApi.of(node.getEngine()).filter(api -> api.minor() >= MIN_DEVICE_LIST_API).isPresent()) {
      cdi = Optional.of(info.path("DiscoveredDevices").valueStream()
          .filter(device -> device.path("Source").asText().equals("cdi")).map(device -> device.path("ID").asText()).toList());
    } else {
      cdi = Optional.of(isLocal ? inDirectories(info, podman) : List.<String>of()).filter(names -> isSure || !names.isEmpty());
    }
    // NVIDIA's hook creates a GPU's device files when a container requests it.
    List<String> gpuFiles = !isLocal ? files : Stream.concat(DeviceFiles.withoutOtherGraphics(files, dev.getParent()).stream(),
        DeviceFiles.ofNvidiaDriver(dev.getParent()).stream()).distinct().toList();
    List<Gpu> gpus = gpus(cdi.orElse(List.of()), gpuFiles, !podman.isEmpty());
    // An Engine's own label is for GPUs that are not found here. The Engine then chooses them itself.
    String declared = node.getEngine().getLabelsOrDefault(NodeRequirement.GPUS, Integer.toString(gpus.size()));
    found = new NodeDevices(Optional.of(files).filter(_ -> isSure), cdi, isOff,
        declared.equals(Integer.toString(gpus.size())) ? gpus : List.of());
    NodeDescription.Builder described = node.toBuilder();
    found.addTo(described);
    return described.build();
  }

  /** Uses device files for vendors without CDI names. Podman supports NVIDIA GPUs only through CDI. */
  private static List<Gpu> gpus(List<String> cdi, List<String> files, boolean isPodman) {
    List<Gpu> named = NodeDevices.gpusAmong(cdi);
    return Stream.concat(named.stream(), NodeDevices.gpusOfDrivers(files).stream()
        .filter(gpu -> !(isPodman && gpu.vendor().equals(Gpu.NVIDIA)))
        .filter(gpu -> named.stream().noneMatch(other -> other.vendor().equals(gpu.vendor()) || other.id().equals(gpu.id()))))
        .toList();
  }

  private List<String> inDirectories(JsonNode info, String podman) {
    Map<String, CdiSpecs.Device> devices = new TreeMap<>(specs.scan(!podman.isEmpty() ? podmanDirectories
        : info.path("CDISpecDirs").valueStream().map(directory -> Path.of(directory.asText())).toList()));
    boolean ignoresRequests = podman.matches("([0-4]\\.|5\\.[0-3]\\.).*");
    if (ignoresRequests) {
      List<String> leftOut = devices.keySet().stream().filter(name -> devices.get(name).hasHooks()).toList();
      if (!leftOut.isEmpty() && !leftOut.equals(withHooks)) {
        log.warn("CDI devices with hooks need Podman 5.4, and this is {}: no task gets {}", podman, String.join(", ", leftOut));
      }
      withHooks = leftOut;
      leftOut.forEach(devices::remove);
    }
    appliedHere = Optional.of(devices).filter(_ -> ignoresRequests);
    return List.copyOf(devices.keySet());
  }

  /**
   * Replaces requests for CDI devices by their variables, files and mounts, for a Podman that would ignore them.
   *
   * @throws IllegalArgumentException if a device is gone
   */
  public void applyCdi(ObjectNode request) {
    appliedHere.ifPresent(devices -> {
      List<JsonNode> edits = new ArrayList<>();
      for (Iterator<JsonNode> asked = request.at("/HostConfig/DeviceRequests").elements(); asked.hasNext(); ) {
        JsonNode one = asked.next();
        if (one.path("Driver").asText().equals("cdi")) {
          one.path("DeviceIDs").forEach(name -> edits.addAll(Optional.ofNullable(devices.get(name.asText()))
              .orElseThrow(() -> new IllegalArgumentException("this node has no device " + name.asText())).edits()));
          asked.remove();
        }
      }
      edits.stream().distinct().forEach(edit -> apply(edit, request));
    });
  }

  private static void apply(JsonNode edit, ObjectNode request) {
    ObjectNode host = (ObjectNode) request.get("HostConfig");
    edit.path("env").forEach(variable -> list(request, "Env").add(variable.asText()));
    edit.path("additionalGids").forEach(group -> list(host, "GroupAdd").add(group.asText()));
    edit.path("deviceNodes").forEach(file -> addOnce(list(host, "Devices"), host.objectNode()
        .put("PathOnHost", file.path("hostPath").asText(file.path("path").asText()))
        .put("PathInContainer", file.path("path").asText()).put("CgroupPermissions", file.path("permissions").asText("rwm"))));
    edit.path("mounts").forEach(mount -> addOnce(list(host, "Binds"), host.textNode(
        Stream.of(mount.path("hostPath").asText(), mount.path("containerPath").asText(),
            mount.path("options").valueStream().anyMatch(option -> option.asText().equals("ro")) ? "ro" : "rw")
            .collect(Collectors.joining(":")))));
  }

  private static void addOnce(ArrayNode list, JsonNode value) {
    if (list.valueStream().noneMatch(value::equals)) {
      list.add(value);
    }
  }
}

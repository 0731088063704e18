package io.swarmd.agent.docker.request;

import static io.swarmd.agent.docker.engine.RequestJson.list;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.Task;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.GpuRequest;
import io.swarmd.model.container.HostDevice;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.container.NodeDevices.Gpu;
import io.swarmd.model.container.TaskGpus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Requests the devices from a task's labels and its assigned GPUs (docs/reference/dispatch/agent.md, 5.10). */
final class DeviceRequests {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ALL = "all";
  private static final GpuRequest PLAIN = new GpuRequest(0, List.of(), "", List.of(), Map.of());

  private final NodeDevices node;
  private final Set<HostDevice> devices = new LinkedHashSet<>();
  private final List<GpuRequest> driverRequests = new ArrayList<>();

  private DeviceRequests(NodeDevices node) {
    this.node = node;
  }

  static void addTo(ObjectNode host, Task task, NodeDevices node) {
    DeviceRequests requests = new DeviceRequests(node);
    ContainerSetting.DEVICES.in(task.getServiceAnnotations()).ifPresent(requests.devices::addAll);
    List<GpuRequest> labelled = ContainerSetting.GPUS.in(task.getServiceAnnotations()).orElse(List.of());
    List<String> assigned = TaskGpus.asDevices(task, () -> node);
    labelled.stream().filter(request -> assigned.isEmpty() || !request.isCounted()).forEach(requests::addAsWritten);
    requests.addAssigned(assigned, labelled.stream().filter(GpuRequest::isCounted).toList());
    requests.writeTo(host);
  }

  private void addAsWritten(GpuRequest request) {
    if (request.ids().isEmpty() || !request.hasKnownDriver()) {
      driverRequests.add(request);
      return;
    }
    List<String> ids = request.ids().contains(ALL) && node.gpus().stream().anyMatch(request::fits)
        ? node.gpus().stream().filter(request::fits).map(Gpu::id).toList() : request.ids();
    addDriverRequest(request, request.driver(), addDirectly(ids, request));
  }

  private void addAssigned(List<String> ids, List<GpuRequest> counted) {
    GpuRequest asked = counted.stream().filter(request -> !request.driver().equals(Gpu.AMD)).findFirst().orElse(PLAIN);
    addDriverRequest(asked, Gpu.NVIDIA, addDirectly(ids, PLAIN));
  }

  /** Adds the GPUs that CDI knows and those of AMD, and returns the others. */
  private List<String> addDirectly(List<String> ids, GpuRequest request) {
    List<String> left = new ArrayList<>();
    for (String id : ids) {
      Optional<Gpu> gpu = node.gpu(id).filter(request::fits).filter(found -> found.isCdi() || found.vendor().equals(Gpu.AMD));
      gpu.ifPresentOrElse(found -> (found.isCdi() ? Stream.of(found.source()) : Stream.of("/dev/kfd", found.source()))
          .forEach(name -> devices.add(new HostDevice(name, name, "rwm"))), () -> left.add(id));
    }
    return left;
  }

  private void addDriverRequest(GpuRequest template, String driver, List<String> ids) {
    if (!ids.isEmpty()) {
      driverRequests.add(new GpuRequest(0, ids, driver, template.capabilities(), template.options()));
    }
  }

  private void writeTo(ObjectNode host) {
    devices.stream().filter(device -> !device.isCdi()).forEach(device -> list(host, "Devices").addObject()
        .put("PathOnHost", device.source()).put("PathInContainer", device.target())
        .put("CgroupPermissions", device.permissions()));
    List<String> named = devices.stream().filter(HostDevice::isCdi).map(HostDevice::source).toList();
    if (!named.isEmpty()) {
      list(host, "DeviceRequests").addObject().put("Driver", "cdi").set("DeviceIDs", JSON.valueToTree(named));
    }
    for (GpuRequest gpus : driverRequests) {
      ObjectNode request = list(host, "DeviceRequests").addObject().put("Driver", gpus.driver()).put("Count", gpus.count());
      request.set("DeviceIDs", JSON.valueToTree(gpus.ids()));
      request.putArray("Capabilities").add(JSON.<JsonNode>valueToTree(
          Stream.concat(Stream.of("gpu"), gpus.capabilities().stream()).distinct().toList()));
      request.set("Options", JSON.valueToTree(gpus.options()));
    }
  }
}

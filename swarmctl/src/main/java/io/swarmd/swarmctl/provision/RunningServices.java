package io.swarmd.swarmctl.provision;

import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** How many tasks each service runs, except jobs. Shows whether the restart of a node has cost any. */
record RunningServices(Map<String, Count> byName) {

  record Count(long running, long desired, boolean isGlobal) {}

  static RunningServices read(Invocation in) {
    Map<String, Service> services = in.control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .filter(service -> !ServiceMode.of(service).job() && !EffectiveService.isScheduled(service))
        .collect(Collectors.toMap(Service::getId, service -> service));
    Map<String, Count> counts = new TreeMap<>();
    for (ServiceStatus status : in.control().listServiceStatuses(
        ListServiceStatusesRequest.newBuilder().addAllServices(services.keySet()).build()).getStatusesList()) {
      ServiceSpec spec = services.get(status.getServiceId()).getSpec();
      counts.put(spec.getAnnotations().getName(),
          new Count(status.getRunningTasks(), status.getDesiredTasks(), spec.hasGlobal()));
    }
    return new RunningServices(counts);
  }

  List<String> incomplete() {
    return byName.keySet().stream().filter(name -> byName.get(name).running < byName.get(name).desired).toList();
  }

  /** The task count of each service that lacks none. */
  Map<String, Long> complete() {
    return byName.entrySet().stream().filter(service -> service.getValue().running >= service.getValue().desired)
        .collect(Collectors.toMap(Map.Entry::getKey, service -> service.getValue().desired));
  }

  /** A global service desires no task on a node that is away, so only its earlier count tells. */
  List<String> worseThan(Map<String, Long> before) {
    return byName.keySet().stream().filter(name -> {
      Count now = byName.get(name);
      return now.running < before.getOrDefault(name, 0L) && (now.isGlobal || now.running < now.desired);
    }).toList();
  }
}

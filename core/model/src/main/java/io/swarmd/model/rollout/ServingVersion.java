package io.swarmd.model.rollout;

import io.swarmd.api.Endpoint;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import java.util.List;
import java.util.stream.Stream;

/** Which version's ports and routes apply during a stack's deploy (docs/reference/orchestration/rollouts.md, 23.2). Pure. */
public final class ServingVersion {

  private ServingVersion() {}

  /** Whether a deploy runs both the spec and the previous spec, so that either may serve next. */
  public static boolean overlaps(Service service) {
    return service.getRollout().getOfDeploy() && (service.getRollout().hasTrial() || service.getRollout().hasKept());
  }

  /** The specs that need their ports, routes and networks, the newest first. */
  public static List<ServiceSpec> specs(Service service) {
    return overlaps(service) ? List.of(service.getSpec(), service.getPreviousSpec()) : List.of(service.getSpec());
  }

  public static boolean isPrevious(Service service) {
    return service.getRollout().getOfDeploy() && service.getRollout().hasTrial();
  }

  /** The service with the serving version as its spec, and the other as its previous spec. Never store the result. */
  public static Service of(Service service) {
    return withOwnEndpoint(isPrevious(service) ? swapped(service) : service);
  }

  /** As {@link #of}, for the version that a task runs. */
  public static Service ofTask(Service service, Task task) {
    TaskRole ofPrevious = isPrevious(service) ? TaskRole.SERVING : TaskRole.KEPT;
    return withOwnEndpoint(overlaps(service) && TaskRole.of(service, task) == ofPrevious ? swapped(service) : service);
  }

  /** The stored allocation that fits a spec best. After a swap back, the allocator exchanges the two only a moment later. */
  public static Endpoint endpoint(Service service, ServiceSpec spec) {
    return service.hasPreviousEndpoint() && service.getPreviousEndpoint().getSpec().equals(spec.getEndpoint())
        ? service.getPreviousEndpoint() : service.getEndpoint();
  }

  /** The allocated ports of both versions. */
  public static List<PortConfig> allocatedPorts(Service service) {
    return !service.hasPreviousEndpoint() ? service.getEndpoint().getPortsList()
        : Stream.of(service.getEndpoint(), service.getPreviousEndpoint()).flatMap(each -> each.getPortsList().stream()).toList();
  }

  /** The virtual IPs of both versions. */
  public static List<Endpoint.VirtualIP> virtualIps(Service service) {
    return Stream.of(service.getEndpoint(), service.getPreviousEndpoint()).flatMap(each -> each.getVirtualIpsList().stream())
        .distinct().toList();
  }

  private static Service withOwnEndpoint(Service service) {
    return service.hasPreviousEndpoint()
        ? service.toBuilder().setEndpoint(endpoint(service, service.getSpec())).build() : service;
  }

  private static Service swapped(Service service) {
    return service.toBuilder().setSpec(service.getPreviousSpec()).setSpecVersion(service.getPreviousSpecVersion())
        .setPreviousSpec(service.getSpec()).setPreviousSpecVersion(service.getSpecVersion()).build();
  }
}
